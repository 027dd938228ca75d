//! Signs that a message has swallowed the next one, or was cut at an attached mbox file. Sound mail can look the same,
//! so they are reported and do not change the split.

use super::entry::{Cause, Entry};
use super::header::is_field;
use super::separator::{FROM, FromLine, without_bom};
use serde::{Deserialize, Serialize};

/// Follows the lines of one message.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Seams {
    last: Line,
    /// The first line that ends in a separator and has a header field below it.
    joined: Option<u64>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
enum Line {
    #[default]
    Text,
    EndsInSeparator,
    Boundary,
    PartHeader,
    EndOfPartHeader,
}

impl Seams {
    pub fn add(&mut self, line: &[u8], number: u64) {
        // In a diff or a quotation, a mark precedes the field too.
        if self.last == Line::EndsInSeparator && is_field(line) && line[0].is_ascii_alphabetic() {
            self.joined.get_or_insert(number.saturating_sub(1));
        }
        self.last = match (self.last, line) {
            _ if ends_in_separator(line) => Line::EndsInSeparator,
            (_, [b'-', b'-', ..]) => Line::Boundary,
            (Line::Boundary, _) if line.starts_with(b"Content-") => Line::PartHeader,
            (Line::PartHeader, b"\n" | b"\r\n") => Line::EndOfPartHeader,
            (Line::PartHeader, _) if is_field(line) || matches!(line, [b' ' | b'\t', ..]) => Line::PartHeader,
            _ => Line::Text,
        };
    }

    /// For a message that ends above the line `end`.
    pub fn report(&self, entry: &mut Entry, end: u64) {
        if let Some(line) = self.joined {
            entry.report_at(line, Cause::Joined, "");
        }
        if self.last == Line::EndOfPartHeader {
            entry.report_at(end, Cause::CutAtPart, "");
        }
    }
}

/// Whether a dated separator directly follows other text, as after an interrupted write.
fn ends_in_separator(line: &[u8]) -> bool {
    let line = without_bom(line).trim_ascii_end();
    // Spares most lines the search.
    let may_end_in_date = matches!(line, [.., b'0'..=b'9', b'0'..=b'9'] | [.., b'G', b'M', b'T']);
    may_end_in_date
        && memchr::memmem::rfind(line, FROM).is_some_and(|at| {
            line[..at].iter().rfind(|byte| **byte != b'>').is_some_and(|byte| !byte.is_ascii_whitespace())
                && matches!(FromLine::parse(&line[at..]), Some(FromLine::Dated { .. }))
        })
}
