//! Read-only properties that JSCalendar lacks. They are shown only on request.

use super::show::subject;
use super::{Viewer, participants, times};
use protocols_ical::links::{self, Link};
use protocols_ical::object::Object;
use protocols_ical::recurrence::edit::Times;
use protocols_ical::recurrence::{self, Budget, Occurrence};
use protocols_ical::zone::Zones;
use serde_json::{Map, Value, json};

const WEB_LINKS: &str = "webLinks";
const OWN_STATUS: &str = "ownStatus";
const FIRST_OCCURRENCE: &str = "firstOccurrence";

pub const EXTENSIONS: &[&str] = &[WEB_LINKS, OWN_STATUS, FIRST_OCCURRENCE];

/// The `wanted` ones of [`EXTENSIONS`], of what [`super::show`] shows.
pub fn show_extensions(
    object: &Object,
    zones: &Zones,
    occurrence: Option<&Occurrence<'_>>,
    viewer: &Viewer<'_>,
    wanted: &dyn Fn(&str) -> bool,
    budget: &mut Budget,
) -> Map<String, Value> {
    let mut shown = Map::new();
    let Some((event, _)) = subject(object, zones, occurrence) else { return shown };

    if wanted(WEB_LINKS) {
        let show = |Link { url, title, is_call }| json!({ "url": url, "title": title, "isCall": is_call });
        shown.insert(WEB_LINKS.to_owned(), links::of(event).into_iter().map(show).collect());
    }
    if wanted(OWN_STATUS) {
        shown.insert(OWN_STATUS.to_owned(), json!(participants::own_status(object, event, viewer)));
    }
    if wanted(FIRST_OCCURRENCE) {
        let first = occurrence.is_none().then(|| first_occurrence(object, zones, budget)).flatten();
        shown.insert(FIRST_OCCURRENCE.to_owned(), json!(first));
    }
    shown
}

/// `None` unless the object is a series whose first occurrence can be found.
fn first_occurrence(object: &Object, zones: &Zones, budget: &mut Budget) -> Option<Value> {
    let first = recurrence::first(object, zones, budget).ok()?.filter(|first| first.recurrence_id.is_some())?;
    let own = Times::of_occurrence(&first, zones)?;
    Some(json!({
        "start": times::local_text(&times::shown(&own.start, zones)),
        "duration": own.length.text(),
        "utcStart": times::utc_text(first.start),
        "utcEnd": times::utc_text(first.end),
    }))
}
