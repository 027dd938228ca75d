//! The servers of subscribed calendars. A feed's URL says which events it has.

use cluster::runtime::sleep;
use futures::future::BoxFuture;
use mail_flow::dav::subscriptions::{FeedClient, Fetched};
use protocols_dav::subscription::{Failure, FeedUrl, Validators};
use std::time::Duration;

/// Followed by the number of the feed's first event, and a hyphen.
pub const URL: &str = "https://feed.example/first-";
/// In each feed.
pub const EVENTS: u64 = 5;
const FETCH_TIME: Duration = Duration::from_millis(200);

/// Each response has new UIDs.
pub struct Feeds;

impl FeedClient for Feeds {
    fn fetch<'a>(&'a self, url: &'a FeedUrl, known: &'a Validators) -> BoxFuture<'a, Result<Fetched, Failure>> {
        Box::pin(async move {
            sleep(FETCH_TIME).await;
            let validators = Validators { etag: Some(url.to_http()), last_modified: None };
            if *known == validators {
                return Ok(Fetched::Unchanged);
            }
            let events = wanted(&url.to_http()).into_iter().map(event);
            Ok(Fetched::Changed(String::from_iter(events).into(), validators))
        })
    }
}

/// The numbers of a feed's events.
pub fn wanted(url: &str) -> Vec<u64> {
    let first = url.strip_prefix(URL).and_then(|rest| rest.strip_suffix('-')?.parse::<u64>().ok());
    first.into_iter().flat_map(|first| first..first + EVENTS).collect()
}

fn event(number: u64) -> String {
    let uid = model::hex::encode(&mail_core::ids::random::<8>());
    format!(
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:sim\r\nBEGIN:VEVENT\r\nUID:{uid}\r\nDTSTAMP:20270101T000000Z\r\n\
         DTSTART:20500104T100000Z\r\nLOCATION:room-{number}-\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
    )
}
