//! Finds the messages of a file, window by window. It reads forward, except to check a Content-Length that covers a
//! `From ` line. Its state is serialisable, so that a browser can hold it between requests to any node.

use super::entry::{Cause, Dialect, Entry, Position};
use super::header::{Header, Writer};
use super::message::Message;
use super::separator::{FromLine, without_bom};
use crate::limits::mbox::{GAP_BYTES_MAX, HEADER_BYTES_MAX, SEPARATOR_BYTES_MAX};
use memchr::{memchr, memchr_iter};
use serde::{Deserialize, Serialize};

/// Call [`Self::scan`] until it returns `None`, read a window at [`Self::wanted`], and repeat.
#[derive(Debug, Serialize, Deserialize)]
pub struct Scanner {
    size: u64,
    dialect: Option<Dialect>,
    at: Position,
    is_mid_line: bool,
    /// The declared end that is being checked.
    probe: Option<u64>,
    open: Option<Message>,
    #[serde(skip)]
    overlong: Option<Position>,
}

/// The rest of a window. Its methods return `None` if it is too short to tell.
#[derive(Clone, Copy)]
struct Window<'a> {
    bytes: &'a [u8],
    ends_file: bool,
}

/// Whether a file with these first bytes starts with a separator.
pub fn starts_like_mbox(head: &[u8]) -> bool {
    let window = Window { bytes: without_bom(head).trim_ascii_start(), ends_file: true };
    window.line().is_some_and(is_separator)
}

fn is_separator(line: &[u8]) -> bool {
    FromLine::parse(line).is_some_and(|line| line != FromLine::Sentence)
}

impl<'a> Window<'a> {
    fn after(self, bytes: usize) -> Window<'a> {
        Window { bytes: &self.bytes[bytes..], ..self }
    }

    /// The first line with its end, or the first piece of a long one. Empty at the end of the file.
    fn line(self) -> Option<&'a [u8]> {
        let piece = &self.bytes[..self.bytes.len().min(SEPARATOR_BYTES_MAX)];
        match memchr(b'\n', piece) {
            Some(end) => Some(&piece[..=end]),
            None => (self.ends_file || piece.len() == SEPARATOR_BYTES_MAX).then_some(piece),
        }
    }

    /// The lines before the next empty line or separator, and that line.
    fn header(self) -> Option<(&'a [u8], &'a [u8])> {
        let (mut end, mut starts_line) = (0, true);
        loop {
            let line = self.after(end).line()?;
            let is_last = starts_line && (matches!(line, b"\n" | b"\r\n") || (end > 0 && is_separator(line)));
            if is_last || line.is_empty() || end >= HEADER_BYTES_MAX {
                return Some((&self.bytes[..end], line));
            }
            (end, starts_line) = (end + line.len(), line.ends_with(b"\n"));
        }
    }
}

impl Scanner {
    /// At the start of a file of `size` bytes. Without a dialect, it is inferred for each message.
    pub fn new(size: u64, dialect: Option<Dialect>) -> Scanner {
        let at = Position { offset: 0, line: 1 };
        Scanner { size, dialect, at, is_mid_line: false, probe: None, open: None, overlong: None }
    }

    /// The first message so far whose Content-Length reaches beyond the file. All later entries may be parts of it.
    /// Seeking and serialising forget it.
    pub fn overlong(&self) -> Option<Position> {
        self.overlong
    }

    /// Continues at the [`Entry::start`] of a message of the same file, which is then found again.
    pub fn seek(&mut self, at: Position) {
        *self = Scanner { at, ..Scanner::new(self.size, self.dialect) };
    }

    /// The offset of the next window; `None` when the file is done. A window of
    /// [`WINDOW_BYTES`](crate::limits::mbox::WINDOW_BYTES) always suffices to advance, and a smaller one mostly does.
    pub fn wanted(&self) -> Option<u64> {
        (self.at.offset < self.size || self.open.is_some()).then_some(self.probe.unwrap_or(self.at.offset))
    }

    /// The next entry, if it ends within these bytes, which are at `offset` in the file.
    pub fn scan(&mut self, offset: u64, bytes: &[u8]) -> Option<Entry> {
        let left = usize::try_from(self.size.saturating_sub(offset)).unwrap_or(usize::MAX);
        let (bytes, ends_file) = (&bytes[..bytes.len().min(left)], bytes.len() >= left);
        while self.at.offset < self.size {
            let start = usize::try_from(self.wanted()?.checked_sub(offset)?).ok()?;
            let window = Window { bytes: bytes.get(start..)?, ends_file };
            if self.probe.is_some() {
                self.check_length(window)?;
            } else if self.open.is_none() {
                self.begin(window)?;
            } else if self.read_line(window)? {
                break;
            }
        }
        Some(self.open.take()?.finish(self.at, self.dialect, self.is_mid_line))
    }

    fn advance(&mut self, bytes: &[u8], lines: usize) {
        self.at =
            Position { offset: self.at.offset + bytes.len() as u64, line: self.at.line.saturating_add(lines as u64) };
        self.is_mid_line = !bytes.ends_with(b"\n");
    }

    /// Reads a separator and a header. Only the start of a file can have anything else.
    fn begin(&mut self, window: Window<'_>) -> Option<()> {
        let line = window.line()?;
        if without_bom(line).trim_ascii().is_empty() {
            self.advance(line, usize::from(line.ends_with(b"\n")));
            return Some(());
        }
        let from = FromLine::parse(line);
        let separator = if from.is_some() { line } else { &line[..line.len() - without_bom(line).len()] };
        let (section, empty_line) = window.after(separator.len()).header()?;
        let header = Header::parse(separator, section);
        let is_mail = match from {
            None if self.dialect == Some(Dialect::Eml) => header.has_fields(),
            None | Some(FromLine::Sentence) => header.is_convincing(),
            Some(_) => true,
        };
        if let Some(cause) = wrong_encoding(line).or((!is_mail).then_some(Cause::NotMail)) {
            let mut message = Message::skipped(self.at, cause);
            message.add(line, Some(self.at.line));
            self.open = Some(message);
            self.advance(line, usize::from(line.ends_with(b"\n")));
            return Some(());
        }
        let mut message = Message::new(self.at, from, &header, self.at.offset + separator.len() as u64);
        let read = &window.bytes[..separator.len() + header.bytes()];
        let mut start = 0;
        for (index, end) in memchr_iter(b'\n', read).enumerate() {
            message.seams.add(&read[start..=end], self.at.line.saturating_add(index as u64));
            start = end + 1;
        }
        self.advance(read, memchr_iter(b'\n', read).count());
        let uses_length = match self.dialect {
            Some(dialect) => matches!(dialect, Dialect::Mboxcl | Dialect::Mboxcl2),
            None => matches!(header.writer, Writer::Dovecot | Writer::Unknown),
        };
        if section.len() >= HEADER_BYTES_MAX && header.writer != Writer::Mailnode {
            message.entry.report(Cause::LongHeader);
        } else if uses_length && empty_line.trim_ascii().is_empty() {
            let body = self.at.offset + empty_line.len() as u64;
            message.declared_end = header.content_length().map(|length| body.saturating_add(length));
            if message.declared_end.is_some_and(|end| end > self.size) {
                self.overlong.get_or_insert(message.entry.start);
            }
        }
        self.open = Some(message);
        Some(())
    }

    /// Adds a line to the open message, or returns `true` if the line starts the next one.
    fn read_line(&mut self, window: Window<'_>) -> Option<bool> {
        let (line, message) = (window.line()?, self.open.as_mut()?);
        if !self.is_mid_line
            && self.dialect != Some(Dialect::Eml)
            && let Some(from) = FromLine::parse(line)
            && message.may_end_at(from, line)
        {
            let is_ahead = |end: &u64| *end > self.at.offset && *end <= self.size;
            self.probe = message.declared_end.filter(|end| message.is_length_right.is_none() && is_ahead(end));
            if self.probe.is_some() {
                return Some(false);
            }
            let next = Header::parse(line, window.after(line.len()).header()?.0);
            if message.ends_at(self.at, from, &next, self.dialect) {
                return Some(true);
            }
        }
        message.seams.add(line, self.at.line);
        message.add(line, (!self.is_mid_line).then_some(self.at.line));
        self.advance(line, usize::from(line.ends_with(b"\n")));
        Some(false)
    }

    /// A length is right if a separator or the end of the file follows it.
    fn check_length(&mut self, window: Window<'_>) -> Option<()> {
        let gap = window.bytes.iter().take(GAP_BYTES_MAX).take_while(|byte| matches!(byte, b'\r' | b'\n')).count();
        let line = window.after(gap).line()?;
        self.probe = None;
        self.open.as_mut()?.is_length_right = Some(line.is_empty() || is_separator(line));
        Some(())
    }
}

/// Why a file with this first line cannot be split into lines.
fn wrong_encoding(line: &[u8]) -> Option<Cause> {
    match line {
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [b'F', 0, b'r', 0, ..] | [0, b'F', 0, b'r', ..] => Some(Cause::Utf16),
        _ if line.starts_with(b"From ") && line.trim_ascii_end().contains(&b'\r') => Some(Cause::CarriageReturns),
        _ => None,
    }
}
