//! Events in the manner of the common programs, and the calls that the tests share.

mod extensions;
mod generated;
mod properties;
mod samples;
mod series;

use super::{Edited, Editor, Scope, Viewer, create, destroy, find, show, update};
use crate::error::SetError;
use protocols_ical::object::Object;
use protocols_ical::recurrence::{Budget, Occurrence, occurrences};
use protocols_ical::time::Range;
use protocols_ical::zone::Zones;
use serde_json::{Value, json};

fn is_own(address: &str) -> bool {
    address == "ann@example.org" || address == "alias@example.org"
}

/// At 2027-01-15T08:00:00Z.
fn editor() -> Editor<'static> {
    let viewer = Viewer { is_own: &is_own, address: "ann@example.org", name: "Ann Lee" };
    Editor { viewer, now: 1_800_000_000, fresh_uid: "fresh" }
}

fn object(text: &str) -> Object {
    Object::parse(text.as_bytes()).unwrap()
}

/// With the lines of each VEVENT but its UID.
fn events(events: &[&str]) -> String {
    let events: String = events.iter().map(|lines| format!("BEGIN:VEVENT\nUID:a\n{lines}\nEND:VEVENT\n")).collect();
    format!("BEGIN:VCALENDAR\nVERSION:2.0\n{events}END:VCALENDAR\n")
}

fn shown(text: &str, key: Option<&str>) -> Value {
    let object = object(text);
    let zones = Zones::of(&object.calendar);
    let occurrence = key.map(|key| find(&object, &zones, key, &mut Budget::default()).unwrap().unwrap());
    Value::Object(show(&object, &zones, occurrence.as_ref(), &editor().viewer, &|_| true))
}

fn created(event: Value) -> Result<String, SetError> {
    create(event.as_object().unwrap(), &editor())
}

fn edited(text: &str, scope: Scope<'_>, patch: Value) -> Result<Edited, SetError> {
    update(&object(text), scope, patch.as_object().unwrap(), &editor())
}

fn updated(text: &str, scope: Scope<'_>, patch: Value) -> String {
    let Edited { kept, split } = edited(text, scope, patch).unwrap();
    assert_eq!(split, None);
    kept.unwrap()
}

fn destroyed(text: &str, scope: Scope<'_>) -> Option<String> {
    destroy(&object(text), scope, &editor()).unwrap().kept
}

fn expanded<'a>(object: &'a Object, zones: &Zones) -> Vec<Occurrence<'a>> {
    occurrences(object, zones, Range::ALL, &mut Budget::default()).unwrap()
}

/// One property of each occurrence of a series that ends.
fn each(text: &str, name: &str) -> Value {
    let object = object(text);
    let zones = Zones::of(&object.calendar);
    let value = |it: &Occurrence<'_>| json!(show(&object, &zones, Some(it), &editor().viewer, &|_| true).get(name));
    expanded(&object, &zones).iter().map(value).collect()
}

fn lines(text: &str) -> Vec<String> {
    text.replace('\r', "").replace("\n ", "").lines().map(str::to_owned).collect()
}

#[track_caller]
fn assert_has(text: &str, wanted: &[&str]) {
    for line in wanted {
        assert!(lines(text).iter().any(|other| other == line), "{line} is not in {text}");
    }
}

/// The names of the lines of `old` that `new` lacks.
fn lost(old: &str, new: &str) -> Vec<String> {
    let new = lines(new);
    let lost = lines(old).into_iter().filter(|line| !new.contains(line));
    lost.map(|line| line.split([';', ':']).next().unwrap().to_owned()).collect()
}
