//! Invitations to an attendee in each shard. Every acknowledged meeting is in the organiser's calendar, and each
//! attendee's has exactly the same meetings, once each: an event and its mail are committed together (I7).

use super::resources::{CALENDAR, OWNER, any_padding, draw, event, numbers, pause, put};
use crate::sessions::dav_client::Call;
use crate::world::World;
use crate::world::application::{SCHEDULING, owner};
use model::AccountId;
use std::sync::Arc;

const ATTENDEES: [AccountId; 2] = [SCHEDULING[1], SCHEDULING[2]];

pub async fn run(world: Arc<World>, steps: u64) {
    let mut random = world.random.lock().fork();
    let mut parties = format!("ORGANIZER:mailto:{}\r\n", owner(OWNER).address);
    for attendee in ATTENDEES {
        parties += &format!("ATTENDEE;PARTSTAT=NEEDS-ACTION:mailto:{}\r\n", owner(attendee).address);
    }
    for _ in 0..steps {
        pause(&mut random).await;
        let number = draw(&world);
        let text = event(&format!("meeting-{number}-"), &format!("{parties}{}", any_padding(&mut random)));
        let call = put(&format!("{CALENDAR}meeting-{number}.ics"), None, text);
        if call.send(&world, &[201]).await.is_some() {
            world.book.lock().dav.meetings.insert(number);
            world.happened("invitation");
        }
    }
}

pub async fn compare(world: &Arc<World>) -> Result<(), String> {
    let organised = meetings(world, OWNER).await?;
    let acknowledged = world.book.lock().dav.meetings.clone();
    if !acknowledged.iter().all(|number| organised.contains(number)) {
        return Err(format!("the organiser has the meetings {organised:?} of {acknowledged:?}"));
    }
    for attendee in ATTENDEES {
        let invited = meetings(world, attendee).await?;
        if invited != organised {
            return Err(format!("attendee {} has the meetings {invited:?} of {organised:?}", attendee.0));
        }
    }
    Ok(())
}

/// Downloads the default calendar as one file.
async fn meetings(world: &Arc<World>, account: AccountId) -> Result<Vec<u64>, String> {
    let path = format!("/dav/calendars/{}/calendar/", owner(account).address);
    let call = Call::new(account, "GET", &path);
    let file = call.send(world, &[200]).await.ok_or_else(|| format!("{path} cannot be downloaded"))?;
    Ok(numbers(&file.body, "UID:meeting-"))
}
