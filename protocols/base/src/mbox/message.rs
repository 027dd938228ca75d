//! The message that the scanner is in: decides which line ends it, and how it is quoted. Each message is judged by
//! itself, because several programs may have appended to one file.
//!
//! [`Seams`] are signs that a message has swallowed the next one, or was cut at an attached mbox file. Sound mail can
//! look the same, so they are reported and do not change the split.

use super::entry::{Cause, Dialect, Entry, Position};
use super::header::{Header, Writer, is_field};
use super::separator::{FROM, FromLine, without_bom};
use crate::limits::mbox::GAP_BYTES_MAX;
use serde::{Deserialize, Serialize};

/// See the module.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Message {
    pub entry: Entry,
    /// The offset at which Content-Length ends it.
    pub declared_end: Option<u64>,
    /// Whether a separator follows that offset, once the scanner has checked.
    pub is_length_right: Option<bool>,
    pub seams: Seams,
    writer: Writer,
    has_separator: bool,
    is_patch: bool,
    /// The offset of the part after the last state field.
    rest: u64,
    /// Bytes of the lines that were added, with CRLF and without `mboxrd` quoting.
    decoded_bytes: u64,
    /// Bytes of the last line if it was empty, otherwise 0.
    empty_line_bytes: u64,
    /// Bytes of CR and LF since the last other byte.
    gap_bytes: u64,
    /// The first lines that start with `From `, with `>From `, and with more `>` before it.
    from_lines: [Option<u64>; 3],
}

impl Message {
    /// Text that is not mail.
    pub fn skipped(start: Position, cause: Cause) -> Message {
        let mut entry = Entry { start, ..Entry::default() };
        entry.skip(cause);
        Message { entry, rest: start.offset, ..Message::default() }
    }

    /// A message whose header is at `offset`.
    pub fn new(start: Position, separator: Option<FromLine>, header: &Header<'_>, offset: u64) -> Message {
        let mut entry = Entry { start, ..Entry::default() };
        (entry.date, entry.is_local_time) = match separator {
            // Converters write a date of 1965 or 1970 when they have none.
            Some(FromLine::Dated { utc_seconds, has_zone })
                if utc_seconds > 0 || matches!(header.writer, Writer::Mailnode | Writer::Dovecot) =>
            {
                (Some(utc_seconds), !has_zone && header.writer == Writer::Dovecot)
            }
            _ => (header.date(), false),
        };
        if !header.has_fields() {
            entry.report(Cause::NoHeader);
        } else if entry.date.is_none() && separator.is_some() {
            entry.report(Cause::NoDate);
        }
        header.read_state(&mut entry);
        let mut rest = offset;
        for field in header.state_ranges().filter(|_| separator.is_some()) {
            entry.parts.extend(Some(rest..offset + field.start as u64).filter(|part| !part.is_empty()));
            rest = offset + field.end as u64;
        }
        let (has_separator, is_patch) = (separator.is_some(), separator == Some(FromLine::Patch));
        Message { entry, writer: header.writer, has_separator, is_patch, rest, ..Message::default() }
    }

    /// Adds a line, or a piece of a long one. `line` is its number if the piece starts it.
    pub fn add(&mut self, piece: &[u8], line: Option<u64>) {
        let gap = piece.iter().rev().take_while(|byte| matches!(byte, b'\r' | b'\n')).count();
        self.gap_bytes = (gap as u64).saturating_add(if gap == piece.len() { self.gap_bytes } else { 0 });
        self.empty_line_bytes = if line.is_some() && matches!(piece, b"\n" | b"\r\n") { gap as u64 } else { 0 };
        let quotes = piece.iter().take_while(|byte| **byte == b'>').count();
        let line = line.filter(|_| piece[quotes..].starts_with(FROM));
        let bytes = piece.len() + usize::from(piece.ends_with(b"\n") && !piece.ends_with(b"\r\n"));
        self.decoded_bytes = self.decoded_bytes.saturating_add(bytes as u64 - u64::from(line.is_some()));
        if let Some(line) = line {
            self.from_lines[quotes.min(2)].get_or_insert(line);
        }
    }

    /// Whether the line is worth a decision. Our export quotes `From `, but not its damaged forms, so these
    /// count only beyond the recorded size.
    pub fn may_end_at(&self, from: FromLine, line: &[u8]) -> bool {
        (from != FromLine::Sentence || self.follows_empty_line())
            && (line.starts_with(FROM) || self.entry.encoding.size.is_none_or(|size| self.decoded_bytes >= size))
    }

    fn follows_empty_line(&self) -> bool {
        self.empty_line_bytes > 0
    }

    /// The declared end, if only line ends lie between it and `offset`.
    fn confirmed_end(&self, offset: u64) -> Option<u64> {
        let gap = offset.checked_sub(self.declared_end?)?;
        let is_near = gap <= self.gap_bytes.min(GAP_BYTES_MAX as u64);
        // In a file that was converted to CRLF, a length is too small and may point into a line end.
        let cuts_line_end = self.empty_line_bytes == 2 && gap > 2;
        self.declared_end.filter(|_| is_near && !cuts_line_end)
    }

    /// Whether this line, above `next`, starts another message. Reports a decision that may be wrong.
    pub fn ends_at(&mut self, at: Position, line: FromLine, next: &Header<'_>, dialect: Option<Dialect>) -> bool {
        let is_covered = self.is_length_right == Some(true) && self.declared_end.is_some_and(|end| at.offset < end);
        let (is_convincing, is_apart) = (next.is_convincing(), self.follows_empty_line());
        let is_dated = matches!(line, FromLine::Dated { .. });
        let (ends, doubt) = match line {
            _ if is_covered => {
                let is_certain = dialect.is_some() || self.writer == Writer::Dovecot || line == FromLine::Patch;
                (false, (is_convincing && !is_certain).then_some(Cause::Covered))
            }
            _ if is_convincing && next.writer != Writer::Unknown => (true, None),
            FromLine::Sentence => (false, is_convincing.then_some(Cause::HeaderWithoutSeparator)),
            _ if self.confirmed_end(at.offset).is_some() => (true, None),
            FromLine::Patch if self.is_patch || dialect.is_some() => (true, None),
            FromLine::Patch => (false, Some(Cause::Patch)),
            _ if is_convincing => (true, (!is_apart).then_some(Cause::NoEmptyLine)),
            _ if is_dated && is_apart && (next.has_fields() || next.is_empty() || dialect.is_some()) => (true, None),
            _ => (false, (is_dated && (is_apart || next.has_fields())).then_some(Cause::SeparatorWithoutHeader)),
        };
        if let Some(cause) = doubt.filter(|_| !(ends && self.entry.is_skipped)) {
            self.entry.report_at(at.line, cause, "");
        }
        if ends && !self.has_separator && !self.entry.is_skipped {
            self.entry.report(Cause::NoSeparator);
            self.has_separator = true;
        }
        ends
    }

    /// Ends the message before `at`, which is a separator or the end of the file.
    pub fn finish(mut self, at: Position, dialect: Option<Dialect>, is_mid_line: bool) -> Entry {
        let is_mbox = self.has_separator && dialect != Some(Dialect::Eml);
        let confirmed = self.confirmed_end(at.offset);
        let end =
            if is_mbox { confirmed.unwrap_or(at.offset.saturating_sub(self.empty_line_bytes)) } else { at.offset };
        self.entry.parts.extend(Some(self.rest..end).filter(|part| !part.is_empty()));
        if self.entry.parts.is_empty() && !self.entry.is_skipped {
            self.entry.skip(Cause::Empty);
        }
        if is_mbox && confirmed.is_none() && self.writer != Writer::Mailnode {
            self.seams.report(&mut self.entry, at.line);
        }
        if self.entry.is_skipped || !is_mbox {
            return self.entry;
        }
        match self.declared_end {
            _ if confirmed.is_some() => {}
            _ if is_mid_line => self.entry.report_at(at.line, Cause::Truncated, ""),
            Some(declared) if declared > end && self.writer == Writer::Dovecot => self.entry.report(Cause::Short),
            Some(_) => self.entry.report(Cause::WrongLength),
            None => {}
        }
        self.entry.encoding.dialect = dialect.unwrap_or_else(|| self.infer_dialect(confirmed.is_some()));
        self.entry
    }

    fn infer_dialect(&mut self, has_length: bool) -> Dialect {
        let [unquoted, quoted, requoted] = self.from_lines;
        let (dialect, line, cause) = match self.writer {
            Writer::Mailnode => return Dialect::Mboxrd,
            writer if has_length && (writer == Writer::Dovecot || unquoted.is_some()) => return Dialect::Mboxcl2,
            // Dovecot serves `>From` as it is, also where another program has delivered the message.
            writer if has_length || writer == Writer::Dovecot || unquoted.and(self.declared_end).is_some() => {
                (Dialect::Mboxcl2, quoted, Cause::KeptQuoted)
            }
            _ => (Dialect::Mboxrd, unquoted.and(quoted).or(requoted), Cause::Unquoted),
        };
        if let Some(line) = line {
            self.entry.report_at(line, cause, "");
        }
        dialect
    }
}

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
