//! Feeds the scanner and the decoder from a file.

use super::super::record::short;
use super::super::source::{Extent, Fingerprint, Span};
use super::files::{Content, Kind, MailFile};
use super::writers::starts_message;
use node_server::limits::{IMPORT_READ_BYTES, MBOX_SEEK_READ_BYTES};
use protocols_base::mbox::{Decoder, Dialect, Entry, Position, Scanner};
use std::fs::File;
use std::io::{self, Read};
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::time::SystemTime;

/// See the module.
pub struct Reader {
    file: File,
    /// Where the mbox is within the file.
    range: Range<u64>,
    /// See [`Content::Disk`].
    modified: Option<SystemTime>,
    scanner: Scanner,
    window: Vec<u8>,
    window_offset: u64,
}

/// The bytes of one message.
pub struct Body<'a> {
    reader: &'a mut Reader,
    parts: std::slice::Iter<'a, Range<u64>>,
    part: Range<u64>,
    decoder: Option<Decoder>,
    decoded: io::Cursor<Vec<u8>>,
}

pub fn changed() -> io::Error {
    io::Error::other("the file changed during the import; close the program that uses it and run the import again")
}

impl Reader {
    pub fn open(mbox: &MailFile, dialect: Option<Dialect>) -> io::Result<Reader> {
        let (file, range) = mbox.open()?;
        let dialect = if mbox.kind == Kind::Message { Some(Dialect::Eml) } else { dialect };
        let scanner = Scanner::new(range.end - range.start, dialect);
        let modified = if let Content::Disk { modified, .. } = &mbox.content { *modified } else { None };
        Ok(Reader { file, range, modified, scanner, window: Vec::new(), window_offset: 0 })
    }

    /// See [`Scanner::overlong`].
    pub fn overlong(&self) -> Option<Position> {
        self.scanner.overlong()
    }

    pub fn extent(&self, entry: &Entry) -> Extent {
        let is_unclosed = entry.parts.last().is_some_and(|last| self.range.start + last.end == self.range.end);
        Extent { offset: entry.start.offset, is_unclosed }
    }

    /// `None` at the end of the file.
    pub fn next_entry(&mut self) -> io::Result<Option<Entry>> {
        loop {
            if let Some(entry) = self.scanner.scan(self.window_offset, &self.window) {
                return Ok(Some(entry));
            }
            let Some(offset) = self.scanner.wanted() else { return Ok(None) };
            self.fill(offset)?;
        }
    }

    /// A message that an earlier pass has found.
    pub fn entry_at(&mut self, start: Position) -> io::Result<Entry> {
        self.scanner.seek(start);
        self.next_entry()?.filter(|entry| entry.start == start && !entry.is_skipped).ok_or_else(changed)
    }

    pub fn body<'a>(&'a mut self, entry: &'a Entry) -> Body<'a> {
        let decoder = Some(Decoder::new(entry.encoding));
        Body { reader: self, parts: entry.parts.iter(), part: 0..0, decoder, decoded: io::Cursor::default() }
    }

    /// See [`super::Source::fingerprint`].
    pub fn fingerprint(&mut self, entry: &Entry, span: Span, bytes: Option<u32>) -> io::Result<Option<Fingerprint>> {
        let Some((last, earlier)) = entry.parts.split_last() else { return Ok(None) };
        let (earlier, start) = match span {
            Span::Whole => (&[][..], entry.start.offset),
            Span::WithoutState => (earlier, last.start),
        };
        let before: u64 = earlier.iter().map(|part| part.end - part.start).sum();
        // The bound keeps a large tail from being compared with each small message of its date.
        let reach = (last.end + MBOX_SEEK_READ_BYTES as u64).min(self.range.end - self.range.start);
        let bytes = bytes.or_else(|| u32::try_from(before + last.end - start).ok());
        let Some(bytes) = bytes.filter(|bytes| u64::from(*bytes) <= before + reach - start) else { return Ok(None) };
        let (mut hasher, mut left) = (blake3::Hasher::new(), u64::from(bytes));
        for mut part in earlier.iter().cloned().chain(std::iter::once(start..reach)) {
            while left > 0 && !part.is_empty() {
                if self.buffered(part.start).is_none_or(|rest| rest.is_empty()) {
                    self.fill(part.start)?;
                }
                let rest = self.buffered(part.start).unwrap_or_default();
                let length = left.min(part.end - part.start).min(rest.len() as u64);
                hasher.update(rest.get(..length as usize).unwrap_or_default());
                part.start += length;
                left -= length;
            }
        }
        Ok(Some(Fingerprint { bytes, hash: short(hasher.finalize()) }))
    }

    /// The window from `offset` on, if it reaches that far.
    fn buffered(&self, offset: u64) -> Option<&[u8]> {
        self.window.get(usize::try_from(offset.checked_sub(self.window_offset)?).ok()?..)
    }

    /// Moves the window to `offset`. It doubles while a long header does not fit.
    fn fill(&mut self, offset: u64) -> io::Result<()> {
        let wanted = self.buffered(offset).map_or(MBOX_SEEK_READ_BYTES, |rest| IMPORT_READ_BYTES.max(2 * rest.len()));
        let start = self.range.start + offset;
        self.window.resize((self.range.end - start).min(wanted as u64) as usize, 0);
        self.window_offset = offset;
        let read = self.file.read_exact_at(&mut self.window, start);
        read.and_then(|()| self.check_unchanged()).map_err(|error| {
            self.window.clear();
            if error.kind() == io::ErrorKind::UnexpectedEof { changed() } else { error }
        })
    }

    /// Only further messages may have been appended.
    fn check_unchanged(&self) -> io::Result<()> {
        let Some(modified) = self.modified else { return Ok(()) };
        let (now, end) = (self.file.metadata()?, self.range.end);
        let is_same = if now.len() == end { now.modified()? == modified } else { starts_message(&self.file, end) };
        if is_same { Ok(()) } else { Err(changed()) }
    }
}

impl Read for Body<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.decoded.position() == self.decoded.get_ref().len() as u64 {
            self.decode()?;
        }
        self.decoded.read(into)
    }
}

impl Body<'_> {
    fn decode(&mut self) -> io::Result<()> {
        self.decoded.set_position(0);
        let out = self.decoded.get_mut();
        out.clear();
        while let Some(decoder) = self.decoder.as_mut().filter(|_| out.len() < IMPORT_READ_BYTES) {
            if !self.part.is_empty() {
                let rest = self.reader.buffered(self.part.start).unwrap_or_default();
                let length = (self.part.end - self.part.start).min(rest.len() as u64);
                decoder.push(rest.get(..length as usize).unwrap_or_default(), out);
                self.part.start += length;
                if !self.part.is_empty() {
                    self.reader.fill(self.part.start)?;
                }
            } else if let Some(part) = self.parts.next() {
                self.part = part.clone();
            } else if let Some(decoder) = self.decoder.take() {
                decoder.finish(out);
            }
        }
        Ok(())
    }
}
