//! Decides, part by part, what a conversion copies, folds and encodes. In: a message; out: the pieces of its new form.

use std::collections::VecDeque;
use std::io;
use std::ops::Range;

use memchr::memchr2_iter;

use super::{Content, Conversion, Encoding, Piece, Survey};
use crate::limits::mime::SENT_LINE_BYTES_MAX;
use crate::limits::mime::{DEPTH_MAX, HEADER_SECTION_BYTES_MAX, PARTS_MAX};
use crate::mime::header::fields;
use crate::mime::parameters::find_parameter;
use crate::mime::read_at::{RangeReader, ReadAt, read_range};
use crate::mime::scanner::Scanner;
use crate::mime::structure::{Part, Structure};
use crate::mime::transfer::TransferEncoding;

/// What the next host accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Target {
    SevenBit,
    EightBit,
    Binary,
}

/// What a range of a message contains.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Findings {
    pub(super) is_eight_bit: bool,
    pub(super) has_long_line: bool,
    /// Octets since the last line break.
    column: usize,
}

impl Findings {
    pub(super) fn of(source: &mut dyn ReadAt, range: Range<u64>) -> io::Result<Findings> {
        let (mut reader, mut findings) = (RangeReader::new(source, range), Findings::default());
        while let Some(chunk) = reader.next_chunk()? {
            findings.push(chunk);
        }
        Ok(findings)
    }

    /// A lone CR or LF ends a line too: the SMTP client sends it as CRLF.
    pub(super) fn push(&mut self, chunk: &[u8]) {
        self.is_eight_bit |= !chunk.is_ascii();
        let mut start = 0;
        for end in memchr2_iter(b'\r', b'\n', chunk) {
            self.has_long_line |= self.column + end - start > SENT_LINE_BYTES_MAX;
            (self.column, start) = (0, end + 1);
        }
        self.column += chunk.len() - start;
        self.has_long_line |= self.column > SENT_LINE_BYTES_MAX;
    }
}

/// The part must stay as it is.
struct Fixed;

type Decided = io::Result<Result<(), Fixed>>;

/// The new transfer encoding of a part, if it changes, and what happens to its body; `None` when its children decide.
type Treatment = (Option<&'static str>, Option<Encoding>);

/// Plans the conversion of a message of `bytes` octets. [`Content::SevenBit`] means that nothing changes.
pub(super) fn plan(source: &mut dyn ReadAt, bytes: u64, target: Target) -> io::Result<Survey> {
    let mut scanner = Scanner::new();
    let mut reader = RangeReader::new(source, 0..bytes);
    while let Some(chunk) = reader.next_chunk()? {
        scanner.push(chunk);
    }
    let structure = scanner.finish();
    let mut planner = Planner {
        source,
        structure: &structure,
        target,
        pieces: VecDeque::new(),
        header_is_eight_bit: false,
        is_altered: false,
    };
    let decided = match structure.root() {
        Some(root) => planner.part(root, true, 1)?,
        None => Ok(()),
    };
    let content = match decided {
        Err(Fixed) => Content::Unconvertible,
        Ok(()) if planner.is_altered => Content::Convertible(Conversion { pieces: planner.pieces }),
        Ok(()) => Content::SevenBit,
    };
    Ok(Survey { header_is_eight_bit: planner.header_is_eight_bit, content })
}

struct Planner<'a> {
    source: &'a mut dyn ReadAt,
    structure: &'a Structure,
    target: Target,
    pieces: VecDeque<Piece>,
    header_is_eight_bit: bool,
    is_altered: bool,
}

impl Planner<'_> {
    /// A part with its header; `is_root` for a message rather than a part of one. Recursion is bounded by the scanner's depth.
    fn part(&mut self, part: &Part, is_root: bool, depth: usize) -> Decided {
        let body = Findings::of(self.source, part.body.clone())?;
        let Ok((name, encoding)) = self.treatment(part, body, depth) else {
            // The headers behind are of no interest: such a message is not sent.
            self.header_is_eight_bit |= Findings::of(self.source, part.header.clone())?.is_eight_bit;
            return Ok(Err(Fixed));
        };
        if let Err(Fixed) = self.header(part, name, is_root, body)? {
            return Ok(Err(Fixed));
        }
        match encoding {
            Some(encoding) => {
                self.is_altered |= encoding != Encoding::Copied;
                self.range(part.body.clone(), encoding);
                Ok(Ok(()))
            }
            None => self.children(part, depth),
        }
    }

    fn treatment(&self, part: &Part, body: Findings, depth: usize) -> Result<Treatment, Fixed> {
        let needs_seven_bit = self.target == Target::SevenBit && body.is_eight_bit;
        // Without octets above 127 only the name of the encoding must go: the host may refuse `8bit` by its name.
        let is_named_so = matches!(part.encoding.as_deref(), Some("8bit" | "binary"));
        let name = (self.target == Target::SevenBit && is_named_so).then_some("7bit");
        if !needs_seven_bit && !body.has_long_line {
            return Ok((name, Some(Encoding::Copied)));
        }
        let encoding = part.transfer_encoding();
        // RFC 2046 section 5.2.1 forbids it, but programs do encode embedded messages.
        let is_encoded = matches!(encoding, TransferEncoding::Base64 | TransferEncoding::QuotedPrintable);
        if !part.children.is_empty() && (part.is_multipart() || !is_encoded) {
            // RFC 1847 section 2: what is signed or encrypted is opaque. Long lines in it are encoded all the same: the next host would
            // refuse or cut them.
            let is_opaque = part.is_multipart() && matches!(&*part.subtype, "signed" | "encrypted");
            let has_ascii_boundary =
                find_parameter(&part.parameters, "boundary").is_none_or(|found| found.value.is_ascii());
            return if needs_seven_bit && (is_opaque || !has_ascii_boundary) { Err(Fixed) } else { Ok((name, None)) };
        }
        if self.target == Target::Binary && part.encoding.as_deref() == Some("binary") {
            return Ok((None, Some(Encoding::Copied)));
        }
        let is_message = &*part.media_type == "message";
        // RFC 2045 section 6.4: composite types must not be encoded.
        let is_composite = is_message && matches!(&*part.subtype, "rfc822" | "partial" | "external-body");
        let is_fixed = self.is_unsplit(part, depth) || (is_composite && !is_encoded);
        Ok(match encoding {
            _ if is_fixed && needs_seven_bit => return Err(Fixed),
            _ if is_fixed => (name, Some(Encoding::Folded)),
            TransferEncoding::Unknown if needs_seven_bit => return Err(Fixed),
            TransferEncoding::Unknown => (None, Some(Encoding::Folded)),
            // Delivery status and its relatives consist of header fields.
            TransferEncoding::Identity if is_message && !needs_seven_bit => (name, Some(Encoding::Folded)),
            TransferEncoding::Identity if is_message || part.is_text() => {
                (Some("quoted-printable"), Some(Encoding::QuotedPrintable))
            }
            TransferEncoding::Identity => (Some("base64"), Some(Encoding::Base64)),
            TransferEncoding::QuotedPrintable => (None, Some(Encoding::RewrappedQuotedPrintable)),
            TransferEncoding::Base64 if body.has_long_line => (None, Some(Encoding::RewrappedBase64)),
            TransferEncoding::Base64 => (None, Some(Encoding::Filtered)),
        })
    }

    /// Whether the scanner stopped splitting here, so that the body may contain further parts, which encoding would hide.
    fn is_unsplit(&self, part: &Part, depth: usize) -> bool {
        let parts = &self.structure.parts;
        depth >= DEPTH_MAX || (parts.len() >= PARTS_MAX && parts.last().is_some_and(|last| std::ptr::eq(last, part)))
    }

    /// The parts of a multipart or the message in a message, and the text between them.
    fn children(&mut self, part: &Part, depth: usize) -> Decided {
        let structure = self.structure;
        let mut at = part.body.start;
        for child in structure.children(part) {
            if child.header.start < at || child.body.end > part.body.end {
                return Ok(Err(Fixed));
            }
            self.between(at..child.header.start)?;
            if let Err(Fixed) = self.part(child, part.is_message(), depth + 1)? {
                return Ok(Err(Fixed));
            }
            at = child.body.end;
        }
        self.between(at..part.body.end)?;
        Ok(Ok(()))
    }

    /// Boundaries, and text before the first and behind the last one (RFC 2046 section 5.1.1: to be ignored).
    fn between(&mut self, range: Range<u64>) -> io::Result<()> {
        let encoding = match Findings::of(self.source, range.clone())? {
            found if found.is_eight_bit && self.target == Target::SevenBit => Encoding::Masked,
            found if found.has_long_line => Encoding::Folded,
            _ => Encoding::Copied,
        };
        self.is_altered |= encoding != Encoding::Copied;
        self.range(range, encoding);
        Ok(())
    }

    fn range(&mut self, range: Range<u64>, encoding: Encoding) {
        if !range.is_empty() {
            self.pieces.push_back(Piece::Range(range, encoding));
        }
    }

    fn text(&mut self, text: impl Into<String>) {
        self.pieces.push_back(Piece::Text(text.into()));
    }

    /// A header section whose Content-Transfer-Encoding becomes `name`, if one is given.
    fn header(&mut self, part: &Part, name: Option<&str>, is_root: bool, body: Findings) -> Decided {
        let found = Findings::of(self.source, part.header.clone())?;
        self.header_is_eight_bit |= found.is_eight_bit;
        self.is_altered |= found.has_long_line;
        let kept = if found.has_long_line { Encoding::Folded } else { Encoding::Copied };
        let Some(name) = name else {
            self.range(part.header.clone(), kept);
            return Ok(Ok(()));
        };
        let Range { start, end } = part.header;
        if end - start > HEADER_SECTION_BYTES_MAX as u64 {
            return Ok(Err(Fixed));
        }
        let section = read_range(self.source, start..end, HEADER_SECTION_BYTES_MAX)?;
        let (mut at, mut kept_from) = (start, start);
        let (mut has_version, mut has_type) = (false, false);
        for field in fields(&section) {
            let next = at + field.whole.len() as u64;
            has_version |= field.is("MIME-Version");
            has_type |= field.is("Content-Type");
            if field.is("Content-Transfer-Encoding") {
                self.range(kept_from..at, kept);
                kept_from = next;
            }
            at = next;
        }
        self.range(kept_from..at, kept);
        let is_broken_off =
            at > start && !section.get(..(at - start) as usize).is_some_and(|text| text.ends_with(b"\n"));
        if is_broken_off {
            self.text("\r\n");
        }
        if is_root && !has_version {
            self.text("MIME-Version: 1.0\r\n");
        }
        if is_root && !has_type && part.is_text() && body.is_eight_bit {
            // RFC 1428 section 3: nobody knows the charset of 8-bit text without MIME fields.
            self.text("Content-Type: text/plain; charset=unknown-8bit\r\n");
        }
        self.text(format!("Content-Transfer-Encoding: {name}\r\n"));
        self.range(at..end, kept);
        if at == end {
            self.text("\r\n");
        }
        Ok(Ok(()))
    }
}
