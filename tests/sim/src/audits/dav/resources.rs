//! The collections that the clients share, and the texts that they store.

use crate::random::Random;
use crate::sessions::dav_client::Call;
use crate::world::World;
use crate::world::application::SCHEDULING;
use cluster::runtime::sleep;
use model::AccountId;
use model::limits::INLINE_BODY_BYTES_MAX;
use std::time::Duration;

pub const OWNER: AccountId = SCHEDULING[0];
pub const CALENDAR: &str = "/dav/calendars/w5010@example.org/calendar/";
/// A client makes it.
pub const OTHER_CALENDAR: &str = "/dav/calendars/w5010@example.org/other/";
pub const BOOK: &str = "/dav/addressbooks/w5010@example.org/contacts/";
/// Resources that are stored as files.
const LARGE_PERCENT: u64 = 25;

/// A number that no other edit or event has.
pub fn draw(world: &World) -> u64 {
    let mut book = world.book.lock();
    book.dav.drawn += 1;
    book.dav.drawn
}

/// Each number between `prefix` and a hyphen, sorted.
pub fn numbers(text: &str, prefix: &str) -> Vec<u64> {
    let found = text.split(prefix).skip(1).filter_map(|rest| rest.split_once('-')?.0.parse::<u64>().ok());
    let mut found = Vec::from_iter(found);
    found.sort_unstable();
    found
}

/// It is in the future by every simulated clock, so its attendees are invited.
pub fn event(uid: &str, lines: &str) -> String {
    format!(
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:sim\r\nBEGIN:VEVENT\r\nUID:{uid}\r\nDTSTAMP:20270101T000000Z\r\n\
         DTSTART:20500104T100000Z\r\nDURATION:PT1H\r\nSUMMARY:Planning\r\n{lines}END:VEVENT\r\nEND:VCALENDAR\r\n"
    )
}

/// A property that is too large to travel in an entry.
pub fn padding() -> String {
    format!("X-PADDING:{}\r\n", "x".repeat(INLINE_BODY_BYTES_MAX))
}

/// [`padding`] for some resources, and nothing for the others.
pub fn any_padding(random: &mut Random) -> String {
    if random.chance(LARGE_PERCENT) { padding() } else { String::new() }
}

/// Replaces the version with this ETag, or creates the resource.
pub fn put(path: &str, etag: Option<&str>, text: String) -> Call {
    let (name, value) = etag.map_or(("if-none-match", "*"), |etag| ("if-match", etag));
    Call::new(OWNER, "PUT", path).with(name, value).with_body(text)
}

pub async fn pause(random: &mut Random) {
    sleep(Duration::from_millis(random.range(1, 600))).await;
}
