//! Conversion of a message for SMTP: 8-bit content for a host without 8BITMIME (RFC 6152 section 3), and lines over 998 octets for
//! every host (RFC 5321 section 4.5.3.1.6). The parts concerned become quoted-printable or base64, long header fields are folded.
//! A message is read by ranges and never held.

mod encode;
mod fold;
mod plan;

use std::collections::VecDeque;
use std::io;
use std::ops::Range;

use super::read_at::{ReadAt, read_range};
use crate::limits::mime::READ_CHUNK_BYTES;
use encode::Encoder;
use plan::{Findings, Target, plan};

/// What a message's octets ask of the way it goes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Survey {
    /// Whether a header field, of the message or of a part, holds octets above 127: only then SMTPUTF8 is needed for it
    /// (RFC 6531 section 3.4).
    pub header_is_eight_bit: bool,
    /// The same for the bodies.
    pub content: Content,
}

/// What a host without 8BITMIME needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// Nothing: octets up to 127 only, in lines that are short enough.
    SevenBit,
    /// This conversion.
    Convertible(Conversion),
    /// Octets above 127 are in a part that must stay as it is (signed and encrypted parts, RFC 1847 section 2).
    Unconvertible,
}

/// How a message is converted: its pieces in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Conversion {
    pieces: VecDeque<Piece>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Piece {
    Text(String),
    Range(Range<u64>, Encoding),
}

/// What happens to a range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Encoding {
    /// As it is.
    Copied,
    /// Long lines are folded like header fields.
    Folded,
    /// Text that no reader shows: the same, and octets above 127 become `?`.
    Masked,
    /// Base64 already; octets above 127, which decoders skip, are left out.
    Filtered,
    /// Quoted-printable already; gets soft line breaks, and octets above 127, which it must not hold, are encoded.
    RewrappedQuotedPrintable,
    /// As `Filtered`, with line breaks.
    RewrappedBase64,
    QuotedPrintable,
    Base64,
}

/// Encodes the content of a new part. Any chunking gives the same result.
#[derive(Debug)]
pub struct ContentEncoder {
    encoder: Encoder,
    encoding: Encoding,
}

impl ContentEncoder {
    /// In lines of base64.
    pub fn base64() -> Self {
        ContentEncoder { encoder: Encoder::default(), encoding: Encoding::Base64 }
    }

    /// For text with line ends.
    pub fn quoted_printable() -> Self {
        ContentEncoder { encoder: Encoder::default(), encoding: Encoding::QuotedPrintable }
    }

    /// As it is.
    pub fn copied() -> Self {
        ContentEncoder { encoder: Encoder::default(), encoding: Encoding::Copied }
    }

    /// Appends encoded octets.
    pub fn push(&mut self, chunk: &[u8], into: &mut Vec<u8>) {
        self.encoder.encode(self.encoding, chunk, into);
    }

    /// Appends what was held back. No line end follows.
    pub fn finish(self, into: &mut Vec<u8>) {
        self.encoder.finish(self.encoding, into);
    }
}

/// Reads a message of `bytes` octets for a host without 8BITMIME: once, unless it has octets above 127 or long lines.
///
/// # Errors
/// Those of the reader.
pub fn survey(source: &mut dyn ReadAt, bytes: u64) -> io::Result<Survey> {
    if Findings::of(source, 0..bytes)?.is_eight_bit {
        return plan(source, bytes, Target::SevenBit);
    }
    let content = shorten_lines(source, bytes, false)?.map_or(Content::SevenBit, Content::Convertible);
    Ok(Survey { header_is_eight_bit: false, content })
}

/// The conversion after which no line is longer than 998 octets; `None` when none is. Parts without such lines stay as they are.
/// In a message that `is_binary` (RFC 3030), so do parts whose transfer encoding is `binary`.
///
/// # Errors
/// Those of the reader.
pub fn shorten_lines(source: &mut dyn ReadAt, bytes: u64, is_binary: bool) -> io::Result<Option<Conversion>> {
    if !Findings::of(source, 0..bytes)?.has_long_line {
        return Ok(None);
    }
    let target = if is_binary { Target::Binary } else { Target::EightBit };
    Ok(match plan(source, bytes, target)?.content {
        Content::SevenBit => None,
        Content::Convertible(conversion) => Some(conversion),
        Content::Unconvertible => Some(Conversion { pieces: [Piece::Range(0..bytes, Encoding::Folded)].into() }),
    })
}

/// Whether a message in memory has a line over 998 octets.
pub fn has_long_line(message: &[u8]) -> bool {
    let mut findings = Findings::default();
    findings.push(message);
    findings.has_long_line
}

/// The converted message as a stream.
#[derive(Clone, Debug)]
pub struct Converter {
    pieces: VecDeque<Piece>,
    encoder: Encoder,
    /// Octets read of the first piece.
    taken: u64,
}

impl Conversion {
    /// From the start of the message.
    pub fn begin(&self) -> Converter {
        Converter { pieces: self.pieces.clone(), encoder: Encoder::default(), taken: 0 }
    }
}

impl Converter {
    /// Appends the next octets, some tens of kilobytes; false at the end.
    ///
    /// # Errors
    /// Those of the reader; a message that has become shorter is `UnexpectedEof`.
    pub fn next(&mut self, source: &mut dyn ReadAt, into: &mut Vec<u8>) -> io::Result<bool> {
        let Some(piece) = self.pieces.front() else { return Ok(false) };
        let (range, encoding) = match piece {
            Piece::Text(text) => {
                into.extend_from_slice(text.as_bytes());
                self.pieces.pop_front();
                return Ok(true);
            }
            Piece::Range(range, encoding) => (range.clone(), *encoding),
        };
        let start = range.start + self.taken;
        let chunk = read_range(source, start..range.end, READ_CHUNK_BYTES)?;
        self.encoder.encode(encoding, &chunk, into);
        self.taken += chunk.len() as u64;
        if start + chunk.len() as u64 >= range.end {
            std::mem::take(&mut self.encoder).finish(encoding, into);
            self.taken = 0;
            self.pieces.pop_front();
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests;
