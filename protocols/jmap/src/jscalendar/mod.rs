//! Stored iCalendar events as JSCalendar (RFC 8984), and patches as edits of their lines. JSCalendar is never stored,
//! and an edit keeps every line that it does not name. It knows no accounts, rights or storage, and sends no message.

pub(crate) mod alerts;
mod change;
mod edit;
mod extensions;
mod fields;
mod participants;
mod rules;
mod show;
#[cfg(test)]
mod tests;
mod times;

pub use edit::{create, destroy, update};
pub use extensions::{EXTENSIONS, show_extensions};
pub use show::{PROPERTIES, find, matches_text, occurrence_key, show};

use crate::error::SetError;

/// The user whose calendar holds the event.
#[derive(Clone, Copy)]
pub struct Viewer<'a> {
    /// Gets a bare address in lower case.
    pub is_own: &'a dyn Fn(&str) -> bool,
    pub address: &'a str,
    pub name: &'a str,
}

/// What an edit applies to. The texts are results of [`occurrence_key`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope<'a> {
    Whole,
    This(&'a str),
    Following(&'a str),
    All(&'a str),
}

pub struct Editor<'a> {
    pub viewer: Viewer<'a>,
    /// UTC seconds.
    pub now: i64,
    /// For the second part of a series, and for a new event without a `uid`.
    pub fresh_uid: &'a str,
}

/// iCalendar texts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edited {
    /// `None` if nothing is left of the resource.
    pub kept: Option<String>,
    /// The new series, with the editor's `fresh_uid`.
    pub split: Option<String>,
}

fn invalid(property: &str, reason: &str) -> SetError {
    SetError::invalid_properties([property], format!("{property} {reason}"))
}

/// An id for an entry of a map.
fn short_id(content: &str) -> String {
    blake3::hash(content.as_bytes()).to_hex().chars().take(16).collect()
}
