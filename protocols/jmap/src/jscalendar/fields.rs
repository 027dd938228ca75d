//! The properties that are one line of text each, and `locations`.

use super::invalid;
use crate::error::SetError;
use crate::limits::jscalendar::COLOR_BYTES_MAX;
use protocols_ical::content::{Component, Property};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

pub const LOCATIONS: &str = "locations";

pub struct Field {
    pub name: &'static str,
    line: &'static str,
    /// The words of JSCalendar and iCalendar; empty for free text. The first is the default.
    words: &'static [(&'static str, &'static str)],
}

pub static FIELDS: [Field; 6] = [
    Field { name: "title", line: "SUMMARY", words: &[] },
    Field { name: "description", line: "DESCRIPTION", words: &[] },
    Field { name: "color", line: "COLOR", words: &[] },
    Field {
        name: "status",
        line: "STATUS",
        words: &[("confirmed", "CONFIRMED"), ("tentative", "TENTATIVE"), ("cancelled", "CANCELLED")],
    },
    Field {
        name: "privacy",
        line: "CLASS",
        words: &[("public", "PUBLIC"), ("private", "PRIVATE"), ("secret", "CONFIDENTIAL")],
    },
    Field { name: "freeBusyStatus", line: "TRANSP", words: &[("busy", "OPAQUE"), ("free", "TRANSPARENT")] },
];

impl Field {
    /// Empty for a text that is missing.
    pub fn of(&self, event: &Component) -> String {
        let text = event.property(self.line).map(Property::text_value).unwrap_or_default();
        let Some((default, _)) = self.words.first() else { return text };
        let word = match self.words.iter().find(|word| word.1.eq_ignore_ascii_case(text.trim())) {
            Some((word, _)) => *word,
            // RFC 5545 section 3.8.1.3.
            None if self.line == "CLASS" && !text.trim().is_empty() => "private",
            None => *default,
        };
        word.to_owned()
    }

    /// In the form that [`Field::of`] gives.
    pub fn read(&self, value: &Value) -> Result<String, SetError> {
        let is_color = |text: &str| {
            let name = text.strip_prefix('#').unwrap_or(text);
            text.len() <= COLOR_BYTES_MAX && name.bytes().all(|byte| byte.is_ascii_alphanumeric())
        };
        match value {
            Value::Null => Ok(self.words.first().map_or("", |word| word.0).to_owned()),
            Value::String(text) if self.line == "COLOR" && !is_color(text) => Err(invalid(self.name, "is no colour")),
            Value::String(text) if self.words.is_empty() || self.words.iter().any(|word| word.0 == text.as_str()) => {
                Ok(text.clone())
            }
            _ => Err(invalid(self.name, "cannot have this value")),
        }
    }

    pub fn write(&self, event: &mut Component, value: &str) {
        if self.of(event) == value {
            return;
        }
        // Outlook's HTML would hide the new text.
        if self.line == "DESCRIPTION" {
            event.remove("X-ALT-DESC");
        }
        let text = self.words.iter().find(|word| word.0 == value).map_or(value, |word| word.1);
        match event.property_mut(self.line) {
            Some(line) if !text.is_empty() => set_text(line, text),
            None if !text.is_empty() => event.set(Property::text(self.line, text)),
            _ => event.remove(self.line),
        }
    }
}

/// ALTREP is the old text in another form, which Thunderbird shows instead.
fn set_text(line: &mut Property, text: &str) {
    if line.text_value() != text {
        line.set_value(Property::text("X", text).value());
        line.set_parameter("ALTREP", None);
    }
}

fn is_location(line: &Property) -> bool {
    line.is("LOCATION") && !line.value().is_empty()
}

/// With the ids 1, 2 and so on.
pub fn locations(event: &Component) -> Vec<(String, String)> {
    let names = event.properties.iter().filter(|line| is_location(line)).map(Property::text_value);
    names.zip(1_usize..).map(|(name, id)| (id.to_string(), name)).collect()
}

pub fn show_locations(event: &Component) -> Map<String, Value> {
    locations(event).into_iter().map(|(id, name)| (id, json!({ "@type": "Location", "name": name }))).collect()
}

/// Ids and names. An event has one LOCATION (RFC 5545 section 3.6.1), unless it has `stored` more already.
pub fn read_locations(locations: &Value, stored: usize) -> Result<Vec<(String, String)>, SetError> {
    let refused = || invalid(LOCATIONS, "must be at most one location, with a name");
    let mut read = Vec::new();
    if locations.is_null() {
        return Ok(read);
    }
    for (id, location) in locations.as_object().ok_or_else(refused)? {
        match location.as_object().ok_or_else(refused)?.get("name") {
            None | Some(Value::Null) => {}
            Some(Value::String(name)) => read.extend((!name.is_empty()).then(|| (id.clone(), name.clone()))),
            Some(_) => return Err(refused()),
        }
    }
    if read.len() > stored.max(1) { Err(refused()) } else { Ok(read) }
}

pub fn write_locations(event: &mut Component, locations: &[(String, String)]) {
    let mut left: BTreeMap<&str, &str> = locations.iter().map(|(id, name)| (id.as_str(), name.as_str())).collect();
    let mut number = 0_usize;
    event.properties.retain_mut(|line| {
        if !is_location(line) {
            return true;
        }
        number += 1;
        let Some(name) = left.remove(number.to_string().as_str()) else { return false };
        set_text(line, name);
        true
    });
    if !left.is_empty() {
        event.properties.retain(|line| is_location(line) || !line.is("LOCATION"));
        event.properties.extend(left.into_values().map(|name| Property::text("LOCATION", name)));
    }
}
