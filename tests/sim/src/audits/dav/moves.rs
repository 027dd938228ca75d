//! One client creates, moves and deletes events, and each ends at exactly the path of its last change. After an unknown
//! outcome the client leaves the event alone, which then ends as before or as after that change.

use super::replica::list;
use super::resources::{CALENDAR, OTHER_CALENDAR, OWNER, any_padding, draw, event, numbers, pause, put};
use crate::random::Random;
use crate::sessions::dav_client::Call;
use crate::world::{LOOK, World};
use cluster::runtime::sleep;
use std::sync::Arc;

pub async fn run(world: Arc<World>, steps: u64) {
    let mut random = world.random.lock().fork();
    let (mut has_other, mut known) = (false, Vec::<(u64, Option<String>)>::new());
    for step in 0..steps {
        pause(&mut random).await;
        if !has_other {
            let call = Call::new(OWNER, "MKCALENDAR", OTHER_CALENDAR);
            has_other = call.send(&world, &[201, 405]).await.is_some();
        }
        let old = if random.chance(60) { known.pop() } else { None };
        let (number, from) = old.unwrap_or_else(|| (draw(&world), None));
        let path = path_in(if has_other && random.chance(50) { OTHER_CALENDAR } else { CALENDAR }, number, step);
        let (call, to, what) = match &from {
            None => (create(&path, &mut random), Some(path), "event created"),
            Some(from) if random.chance(35) => (Call::new(OWNER, "DELETE", from), None, "event deleted"),
            Some(from) => (Call::new(OWNER, "MOVE", from).with("destination", &path), Some(path), "event moved"),
        };
        let is_done = call.send(&world, &[201, 204]).await.is_some();
        world.book.lock().dav.places.insert(number, [if is_done { to.clone() } else { from }, to.clone()]);
        if is_done {
            world.happened(what);
            known.extend(to.is_some().then_some((number, to)));
        }
    }
}

/// Creates an event, however often it must be tried.
pub async fn store(world: &Arc<World>) {
    let mut random = world.random.lock().fork();
    let number = draw(world);
    let path = path_in(CALENDAR, number, 0);
    let call = create(&path, &mut random);
    while call.send(world, &[201, 412]).await.is_none() {
        sleep(LOOK).await;
    }
    world.book.lock().dav.places.insert(number, [Some(path.clone()), Some(path)]);
}

pub async fn compare(world: &Arc<World>) -> Result<(), String> {
    let mut listed = list(world, CALENDAR).await?;
    listed.extend(list(world, OTHER_CALENDAR).await?);
    let places = world.book.lock().dav.places.clone();
    for (number, allowed) in places {
        let found = Vec::from_iter(listed.keys().filter(|path| numbers(path, "/event-") == [number]).cloned());
        if !allowed.iter().any(|path| found == path.as_slice()) {
            return Err(format!("event {number} is at {found:?} instead of one of {allowed:?}"));
        }
    }
    Ok(())
}

/// No path is used twice, so a late request meets no other event.
fn path_in(collection: &str, number: u64, step: u64) -> String {
    format!("{collection}event-{number}-{step}.ics")
}

fn create(path: &str, random: &mut Random) -> Call {
    put(path, None, event(path, &any_padding(random)))
}
