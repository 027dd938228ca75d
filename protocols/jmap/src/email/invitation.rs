//! The extension property `invitation`: the event in a message's calendar part.

use crate::invitation;
use crate::limits::parts::CALENDAR_BYTES_MAX;
use protocols_base::mime::{ReadAt, Structure, calendar_text, scheduling_part};
use serde_json::Value;
use std::io;

pub fn property(structure: &Structure, source: &mut dyn ReadAt) -> io::Result<Value> {
    Ok(text(structure, source)?.and_then(|text| invitation::read(&text)).unwrap_or_default())
}

/// Of the part that delivery has read, unless that is too large.
pub fn text(structure: &Structure, source: &mut dyn ReadAt) -> io::Result<Option<String>> {
    scheduling_part(structure).map_or(Ok(None), |part| calendar_text(part, source, CALENDAR_BYTES_MAX))
}
