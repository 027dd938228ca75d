//! The parts of a message as searches read them. An attached message in base64 or quoted-printable has no tree in the digest
//! (RFC 2046 section 5.2.1 forbids these encodings, and programs use them): it is decoded and scanned here, as a stream.

use std::io;
use std::ops::{ControlFlow, Range};

use super::read_at::{ReadAt, read_range};
use super::scanner::Scanner;
use super::structure::{Part, Structure};
use super::transfer::{Decoder, TransferEncoding};
use crate::limits::mime::READ_CHUNK_BYTES;

/// A part and where it is read.
pub(super) struct SearchedPart<'a> {
    pub(super) structure: &'a Structure,
    pub(super) part: &'a Part,
    /// Whether its header is that of an attached message.
    pub(super) is_embedded: bool,
    pub(super) source: &'a mut dyn ReadAt,
}

/// Takes a part and its decoded content, which is best read forwards.
pub type FileVisitor<'a> = dyn FnMut(&Part, &mut dyn ReadAt) -> io::Result<ControlFlow<()>> + 'a;

impl Part {
    /// Whether it may be a document. Senders invent media types for those, so only the others are known.
    fn is_file(&self) -> bool {
        !matches!(&*self.media_type, "text" | "image" | "audio" | "video" | "multipart" | "message")
    }
}

impl Structure {
    /// `false` if [`visit_files`] would visit nothing.
    pub fn may_have_document(&self) -> bool {
        self.parts.iter().any(|part| part.is_file() || part.is_message())
    }
}

/// Feeds the parts that may be documents to `visit` until it breaks, also those of attached messages.
///
/// # Errors
/// The reader's, and those of `visit`.
pub fn visit_files(structure: &Structure, source: &mut dyn ReadAt, visit: &mut FileVisitor<'_>) -> io::Result<()> {
    visit_parts(structure, source, &mut |SearchedPart { part, source, .. }| {
        if part.is_file() { visit(part, &mut Decoded::new(part, source)) } else { Ok(ControlFlow::Continue(())) }
    })
}

/// Feeds the parts to `visit` until it breaks. An encoded message within an encoded one is not decoded.
pub(super) fn visit_parts(
    structure: &Structure,
    source: &mut dyn ReadAt,
    visit: &mut dyn FnMut(SearchedPart<'_>) -> io::Result<ControlFlow<()>>,
) -> io::Result<()> {
    let (mut is_embedded, mut decoded_end) = (false, 0);
    for part in &structure.parts {
        if visit(SearchedPart { structure, part, is_embedded, source })?.is_break() {
            break;
        }
        // An embedded message stands right behind the part that embeds it.
        is_embedded = part.is_message();
        let is_encoded =
            || matches!(part.transfer_encoding(), TransferEncoding::Base64 | TransferEncoding::QuotedPrintable);
        if is_embedded && is_encoded() && part.body.start >= decoded_end {
            decoded_end = part.body.end;
            if visit_encoded(part, source, visit)?.is_break() {
                break;
            }
        }
    }
    Ok(())
}

fn visit_encoded(
    outer: &Part,
    source: &mut dyn ReadAt,
    visit: &mut dyn FnMut(SearchedPart<'_>) -> io::Result<ControlFlow<()>>,
) -> io::Result<ControlFlow<()>> {
    let (mut scanner, mut first_pass) = (Scanner::new(), Decoded::new(outer, source));
    while first_pass.advance()? {
        scanner.push(&first_pass.chunk);
    }
    let (digest, mut decoded) = (scanner.finish_digest(), Decoded::new(outer, source));
    let (media_type, subtype) = (outer.media_type.clone(), outer.subtype.clone());
    let wrapper = Part { media_type, subtype, envelope: Some(Box::new(digest.envelope)), ..Part::default() };
    let (structure, mut is_embedded) = (&digest.structure, false);
    for part in [&wrapper].into_iter().chain(&structure.parts) {
        if visit(SearchedPart { structure, part, is_embedded, source: &mut decoded })?.is_break() {
            return Ok(ControlFlow::Break(()));
        }
        is_embedded = part.is_message();
    }
    Ok(ControlFlow::Continue(()))
}

/// The content of a part, of which one chunk is held. Reading backwards decodes it from its start again.
struct Decoded<'a> {
    part: &'a Part,
    source: &'a mut dyn ReadAt,
    /// `None` at the end.
    decoder: Option<Decoder>,
    unread: Range<u64>,
    chunk: Vec<u8>,
    chunk_start: u64,
}

impl<'a> Decoded<'a> {
    fn new(part: &'a Part, source: &'a mut dyn ReadAt) -> Self {
        let mut decoded = Self { part, source, decoder: None, unread: 0..0, chunk: Vec::new(), chunk_start: 0 };
        decoded.rewind();
        decoded
    }

    fn rewind(&mut self) {
        self.decoder = Decoder::new(self.part.transfer_encoding()).ok();
        (self.unread, self.chunk_start) = (self.part.body.clone(), 0);
        self.chunk.clear();
    }

    /// Decodes the next chunk; whether there was one.
    fn advance(&mut self) -> io::Result<bool> {
        let Some(decoder) = &mut self.decoder else { return Ok(false) };
        self.chunk_start += self.chunk.len() as u64;
        self.chunk.clear();
        let encoded = read_range(self.source, self.unread.clone(), READ_CHUNK_BYTES)?;
        self.unread.start += encoded.len() as u64;
        decoder.push(&encoded, &mut self.chunk);
        if self.unread.is_empty() {
            decoder.finish(&mut self.chunk);
            self.decoder = None;
        }
        Ok(true)
    }
}

impl ReadAt for Decoded<'_> {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        if offset < self.chunk_start {
            self.rewind();
        }
        while offset >= self.chunk_start + self.chunk.len() as u64 && self.advance()? {}
        self.chunk.as_slice().read_at(offset - self.chunk_start, buffer)
    }
}
