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
    encoding: TransferEncoding,
    /// Encoded chunks that can be decoded on their own, each with its decoded offset.
    chunks: Vec<(u64, View)>,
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
        let (mut rest, mut chunks, mut length) = (self.clone(), Vec::new(), 0);
        while rest.length() > 0 {
            let mut chunk = rest.head(body, READ_CHUNK_BYTES)?;
            // Padding ends base64; lists append plain text behind it.
            if encoding == TransferEncoding::Base64 && chunk.contains(&b'=') {
                rest = rest.slice(0..chunk.len() as u64);
            } else if rest.length() > chunk.len() as u64 {
                chunk.truncate(last_break(&chunk, encoding).unwrap_or(chunk.len()));
            }
            chunks.push((length, rest.slice(0..chunk.len() as u64)));
            length += decode(&chunk, encoding)?.len() as u64;
            rest = rest.slice(chunk.len() as u64..u64::MAX);
        }
        Ok(View::new(Node::Decoded(Decoded { encoding, chunks, cache: Mutex::default() }), length))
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
        let index = self.chunks.partition_point(|(start, _)| *start <= at) - 1;
        let (start, encoded) = &self.chunks[index];
        let cache = || self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        let cached = cache().take();
        let chunk = match cached {
            Some((cached, chunk)) if cached == index => chunk,
            _ => decode(&encoded.head(body, READ_CHUNK_BYTES)?, self.encoding)?,
        };
        let count = chunk.as_slice().read_at(at - start, buffer);
        *cache() = Some((index, chunk));
        count
    }
}

fn decode(chunk: &[u8], encoding: TransferEncoding) -> io::Result<Vec<u8>> {
    let (mut decoder, mut content) = (Decoder::new(encoding).map_err(io::Error::other)?, Vec::new());
    decoder.push(chunk, &mut content);
    decoder.finish(&mut content);
    Ok(content)
}

/// The last offset above 0 at which a decoder holds nothing back: after a group of base64, or outside an escape.
fn last_break(chunk: &[u8], encoding: TransferEncoding) -> Option<usize> {
    if encoding != TransferEncoding::Base64 {
        let is_break = |pair: &[u8]| pair[1] == b'\n' || !pair.contains(&b'=') && !pair[1].is_ascii_whitespace();
        return chunk.windows(2).rposition(is_break).map(|at| at + 2);
    }
    let is_digit = |at: &usize| matches!(chunk[*at], b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'+' | b'/');
    let mut digits = (0..chunk.len()).filter(is_digit);
    let held = digits.clone().count() % 4;
    digits.nth_back(held).map(|at| at + 1)
}
