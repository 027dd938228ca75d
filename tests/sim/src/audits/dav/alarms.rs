//! Events whose alarms ask for mail, at times among the faults. The owner gets one reminder for each that was
//! acknowledged, and never a second, whichever node leads when it is due (I7).

use super::resources::{CALENDAR, OWNER, draw, numbers, pause, put};
use crate::sessions::dav_client::PATIENCE;
use crate::sessions::jmap_client::JmapClient;
use crate::world::World;
use protocols_ical::time::format_utc;
use serde_json::json;
use std::sync::Arc;

/// Below the hourly limit.
const EVENTS: u64 = 8;
/// The simulated world begins then, in UTC seconds.
const BEGINNING: i64 = 1_800_000_000;
/// The alarms are due so many seconds after that at most.
const SPREAD_SECONDS: u64 = 30;

pub async fn run(world: Arc<World>) {
    let mut random = world.random.lock().fork();
    for _ in 0..EVENTS {
        pause(&mut random).await;
        let (number, start) = (draw(&world), format_utc(BEGINNING + random.range(0, SPREAD_SECONDS) as i64));
        let text = format!(
            "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:sim\r\nBEGIN:VEVENT\r\nUID:alarm{number}\r\n\
             DTSTAMP:20270101T000000Z\r\nDTSTART:{start}\r\nSUMMARY:alarm-{number}-\r\n\
             BEGIN:VALARM\r\nACTION:EMAIL\r\nTRIGGER:PT0S\r\nEND:VALARM\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
        );
        if put(&format!("{CALENDAR}alarm{number}.ics"), None, text).send(&world, &[201]).await.is_some() {
            world.book.lock().dav.alarms.insert(number);
        }
    }
}

pub async fn compare(world: &Arc<World>) -> Result<(), String> {
    let client = JmapClient { world: world.clone(), machine: world.any_machine(), account: OWNER };
    let call = async |method, arguments| {
        client.call(method, arguments, PATIENCE).await.and_then(Result::ok).ok_or("the reminders cannot be read")
    };
    let found = call("Email/query", json!({})).await?;
    let emails = call("Email/get", json!({ "ids": found["ids"], "properties": ["subject"] })).await?;
    let reminded = numbers(&emails.to_string(), "Reminder: alarm-");

    let acknowledged = world.book.lock().dav.alarms.clone();
    if !reminded.is_sorted_by(|one, next| one < next) || !acknowledged.iter().all(|number| reminded.contains(number)) {
        return Err(format!("the owner has the reminders {reminded:?} for {acknowledged:?}"));
    }
    if !reminded.is_empty() {
        world.happened("alarm mailed");
    }
    Ok(())
}
