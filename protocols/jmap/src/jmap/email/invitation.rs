//! The extension property `invitation`: the event in a message's calendar part.

use crate::invitation;
use crate::limits::parts::CALENDAR_BYTES_MAX;
use crate::unpack::own_parts;
use protocols_base::mime::{Part, ReadAt, Structure, part_text};
use serde_json::Value;
use std::io;

pub fn property(structure: &Structure, source: &mut dyn ReadAt) -> io::Result<Value> {
    Ok(text(structure, source)?.and_then(|text| invitation::read(&text)).unwrap_or_default())
}

/// Of the first calendar part, unless that is too large.
pub fn text(structure: &Structure, source: &mut dyn ReadAt) -> io::Result<Option<String>> {
    let is_calendar = |part: &Part| {
        matches!(&*part.subtype, "calendar" | "ics")
            || part.file_name().is_some_and(|name| name.to_ascii_lowercase().ends_with(".ics"))
    };
    let Some((_, part)) = own_parts(structure).find(|(_, part)| is_calendar(part)) else { return Ok(None) };
    let calendar = part_text(part, source, CALENDAR_BYTES_MAX)?;
    Ok((!calendar.is_cut).then_some(calendar.text))
}
