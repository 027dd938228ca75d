//! Makes an edited event ready to store: its UID, SEQUENCE and time stamps, its zones, and its text.

use super::{Editor, participants};
use crate::jmap::error::SetError;
use protocols_ical::ical::content::{Component, Invalid, Property, as_text};
use protocols_ical::ical::object::Object;
use protocols_ical::ical::time::format_utc;
use protocols_ical::ical::{itip, recurrence};
use std::collections::BTreeMap;

/// A change of these raises SEQUENCE (RFC 5546 section 2.1.4).
const SIGNIFICANT: [&str; 7] = ["DTSTART", "DTEND", "DURATION", "RRULE", "RDATE", "EXDATE", "STATUS"];

/// Stamps the instances that differ from `old`. The copy of another organiser's event keeps that one's SEQUENCE and
/// DTSTAMP, with which their later messages are compared.
pub fn revised(old: &Object, mut new: Object, editor: &Editor<'_>) -> Result<String, SetError> {
    let id = |instance: &Component| instance.value("RECURRENCE-ID").map(str::to_owned);
    let mut before: BTreeMap<Option<String>, Vec<&Component>> = BTreeMap::new();
    for instance in old.instances() {
        before.entry(id(instance)).or_default().push(instance);
    }
    let (is_origin, now) = (participants::is_origin(old, &editor.viewer), format_utc(editor.now));
    for instance in new.instances_mut() {
        let before = before.get(&id(instance)).map(Vec::as_slice).unwrap_or_default();
        if before.contains(&&*instance) {
            continue;
        }
        let is_alike = |old: &&Component| SIGNIFICANT.iter().all(|name| old.all(name).eq(instance.all(name)));
        if is_origin && !before.iter().any(is_alike) {
            let sequence = instance.value("SEQUENCE").and_then(|text| text.trim().parse::<u32>().ok());
            instance.set(Property::new("SEQUENCE", &sequence.unwrap_or(0).saturating_add(1).to_string()));
        }
        if is_origin {
            instance.set(Property::new("DTSTAMP", &now));
        }
        instance.set(Property::new("LAST-MODIFIED", &now));
    }
    text(new)
}

/// As the first version of an event with this UID.
pub fn first(mut object: Object, uid: &str, editor: &Editor<'_>) -> Result<String, SetError> {
    let now = format_utc(editor.now);
    for instance in object.instances_mut() {
        instance.set(Property::text("UID", uid));
        instance.set(Property::new("SEQUENCE", "0"));
        for name in ["DTSTAMP", "CREATED", "LAST-MODIFIED"] {
            instance.set(Property::new(name, &now));
        }
    }
    text(object)
}

pub fn unchanged(object: &Object) -> String {
    as_text(&object.write()).into_owned()
}

/// Checked as a PUT checks it.
fn text(mut object: Object) -> Result<String, SetError> {
    itip::add_zones(&mut object);
    let text = unchanged(&object);
    match Object::parse(text.as_bytes()).and_then(|read| recurrence::check(&read)) {
        Ok(()) => Ok(text),
        Err(Invalid::TooLarge(reason)) => Err(SetError::new("tooLarge", reason)),
        Err(Invalid::Syntax(reason) | Invalid::Object(reason)) => Err(SetError::new("invalidProperties", reason)),
    }
}
