//! Bytes that are derived from a stored body by cutting, decoding, encoding and joining. A view can be read at any
//! offset, and holds offsets and one chunk instead of the content.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use protocols_base::limits::mime::READ_CHUNK_BYTES;
use protocols_base::mime::{Decoder, Digest, RangeReader, ReadAt, Scanner, TransferEncoding, read_range};
use std::io;
use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError};

/// Bytes of content in a line of base64, and bytes of that line with its CRLF (RFC 2045 section 6.8).
const LINE_CONTENT: u64 = 57;
const LINE: u64 = 78;

/// Derived bytes. Every method that reads takes the body from which they are derived.
#[derive(Clone)]
pub struct View {
    node: Arc<Node>,
    range: Range<u64>,
}

enum Node {
    Body,
    Bytes(Vec<u8>),
    /// Views that are not empty, each with its offset.
    Joined(Vec<(u64, View)>),
    Base64(View),
    Decoded(Decoded),
}

struct Decoded {
    /// For each chunk: its decoded offset, the encoded bytes from it on, and the decoder's state before it.
    chunks: Vec<(u64, View, Decoder)>,
    /// Index and content of the chunk that was read last.
    cache: Mutex<Option<(usize, Vec<u8>)>>,
}

/// A view together with its body.
pub struct Reader<'a>(pub &'a View, pub &'a mut dyn ReadAt);

impl ReadAt for Reader<'_> {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        let mut filled = 0;
        loop {
            match self.0.read_some(self.1, offset.saturating_add(filled as u64), &mut buffer[filled..])? {
                0 => return Ok(filled),
                count => filled += count,
            }
        }
    }
}

impl View {
    fn new(node: Node, length: u64) -> View {
        View { node: Arc::new(node), range: 0..length }
    }

    /// A whole body of this size.
    pub fn body(size: u64) -> View {
        View::new(Node::Body, size)
    }

    pub(crate) fn bytes(bytes: impl Into<Vec<u8>>) -> View {
        let bytes = bytes.into();
        let length = bytes.len() as u64;
        View::new(Node::Bytes(bytes), length)
    }

    pub(crate) fn join(views: impl IntoIterator<Item = View>) -> View {
        let (mut pieces, mut length) = (Vec::new(), 0);
        for view in views.into_iter().filter(|view| view.length() > 0) {
            let start = length;
            length += view.length();
            pieces.push((start, view));
        }
        View::new(Node::Joined(pieces), length)
    }

    /// In bytes.
    pub fn length(&self) -> u64 {
        self.range.end - self.range.start
    }

    /// Where it is in the body, if it is a plain range of it.
    pub(crate) fn range_in_body(&self) -> Option<Range<u64>> {
        matches!(*self.node, Node::Body).then(|| self.range.clone())
    }

    /// As much of `range` as exists.
    pub(crate) fn slice(&self, range: Range<u64>) -> View {
        let at = |offset: u64| self.range.start + offset.min(self.length());
        View { node: self.node.clone(), range: at(range.start)..at(range.end.max(range.start)) }
    }

    pub(crate) fn base64(&self) -> View {
        let length = self.length().div_ceil(3) * 4 + self.length().div_ceil(LINE_CONTENT) * 2;
        View::new(Node::Base64(self.clone()), length)
    }

    /// Without a transfer encoding; an unknown one is left as it is. Reads all of the view once.
    pub(crate) fn decoded(&self, body: &mut dyn ReadAt, encoding: TransferEncoding) -> io::Result<View> {
        if matches!(encoding, TransferEncoding::Identity | TransferEncoding::Unknown) {
            return Ok(self.clone());
        }
        let mut decoder = Decoder::new(encoding).map_err(io::Error::other)?;
        let (mut chunks, mut length) = (Vec::new(), 0);
        for start in (0..self.length()).step_by(READ_CHUNK_BYTES) {
            let rest = self.slice(start..u64::MAX);
            chunks.push((length, rest.clone(), decoder.clone()));
            length += rest.decode_chunk(body, &mut decoder)?.len() as u64;
        }
        Ok(View::new(Node::Decoded(Decoded { chunks, cache: Mutex::default() }), length))
    }

    /// The content of its first chunk.
    fn decode_chunk(&self, body: &mut dyn ReadAt, decoder: &mut Decoder) -> io::Result<Vec<u8>> {
        let mut content = Vec::new();
        decoder.push(&self.head(body, READ_CHUNK_BYTES)?, &mut content);
        if self.length() <= READ_CHUNK_BYTES as u64 {
            decoder.finish(&mut content);
        }
        Ok(content)
    }

    /// Its first bytes.
    pub(crate) fn head(&self, body: &mut dyn ReadAt, bytes_max: usize) -> io::Result<Vec<u8>> {
        read_range(&mut Reader(self, body), 0..self.length(), bytes_max)
    }

    /// Envelope and structure, taken as a message.
    pub fn digest(&self, body: &mut dyn ReadAt) -> io::Result<Digest> {
        let (mut scanner, mut source) = (Scanner::new(), Reader(self, body));
        let mut reader = RangeReader::new(&mut source, 0..self.length());
        while let Some(chunk) = reader.next_chunk()? {
            scanner.push(chunk);
        }
        Ok(scanner.finish_digest())
    }

    fn read_some(&self, body: &mut dyn ReadAt, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        let wanted = self.length().saturating_sub(offset).min(buffer.len() as u64);
        if wanted == 0 {
            return Ok(0);
        }
        let (at, buffer) = (self.range.start + offset, &mut buffer[..wanted as usize]);
        match &*self.node {
            Node::Body => body.read_at(at, buffer),
            Node::Bytes(bytes) => bytes.as_slice().read_at(at, buffer),
            Node::Joined(pieces) => {
                let (start, piece) = &pieces[pieces.partition_point(|(start, _)| *start <= at) - 1];
                piece.read_some(body, at - start, buffer)
            }
            Node::Base64(content) => {
                let lines = content.slice(at / LINE * LINE_CONTENT..(at + wanted).div_ceil(LINE) * LINE_CONTENT);
                let mut text = String::new();
                for line in lines.head(body, usize::MAX)?.chunks(LINE_CONTENT as usize) {
                    STANDARD.encode_string(line, &mut text);
                    text.push_str("\r\n");
                }
                text.as_bytes().read_at(at % LINE, buffer)
            }
            Node::Decoded(decoded) => decoded.read_some(body, at, buffer),
        }
    }
}

impl Decoded {
    fn read_some(&self, body: &mut dyn ReadAt, at: u64, buffer: &mut [u8]) -> io::Result<usize> {
        let index = self.chunks.partition_point(|(start, ..)| *start <= at) - 1;
        let (start, encoded, decoder) = &self.chunks[index];
        let cache = || self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        let cached = cache().take();
        let chunk = match cached {
            Some((cached, chunk)) if cached == index => chunk,
            _ => encoded.decode_chunk(body, &mut decoder.clone())?,
        };
        let count = chunk.as_slice().read_at(at - start, buffer);
        *cache() = Some((index, chunk));
        count
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_base::mime::write::base64_lines;

    #[test]
    fn base64_in_padded_pieces_is_read_at_any_offset() {
        let piece = Vec::from_iter((0..20_000_u32).map(|at| (at % 251) as u8));
        let text = base64_lines(&piece).repeat(5) + "-- \r\nlist footer\r\n";
        let (body, content) = (&mut text.as_bytes(), piece.repeat(5));

        let view = View::body(text.len() as u64).decoded(body, TransferEncoding::Base64).unwrap();
        for start in [70_001, 0, 99_999] {
            assert!(view.slice(start as u64..u64::MAX).head(body, usize::MAX).unwrap() == content[start..], "{start}");
        }
    }
}
