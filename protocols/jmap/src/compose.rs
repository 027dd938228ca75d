//! A new message as pieces: text that is here, and blobs that are read when it is written. Nothing large is held.

use super::blob::Source;
use super::store::Store;
use protocols_base::limits::mime::READ_CHUNK_BYTES;
use protocols_base::mime::seven_bit::ContentEncoder;
use protocols_base::mime::write::{field, parameter, with_parameters};
use protocols_base::mime::{Decoder, TransferEncoding};
use std::collections::VecDeque;
use std::io;
use std::ops::Range;

/// The bytes of a new message, in order.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Composition {
    /// Its pieces.
    pub pieces: Vec<Piece>,
}

/// A piece of a message.
#[derive(Clone, Debug, PartialEq)]
pub enum Piece {
    /// These bytes.
    Bytes(Vec<u8>),
    /// The decoded bytes of a blob, in base64 when `is_encoded`.
    Blob {
        /// Where they are.
        source: Source,
        /// See above.
        is_encoded: bool,
    },
    /// Some of the decoded bytes of a blob.
    Slice {
        /// Where the blob is.
        source: Source,
        /// Within its decoded size.
        range: Range<u64>,
    },
}

/// A part of a new message.
#[derive(Clone, Debug, PartialEq)]
pub struct NewPart {
    /// Such as `text/plain`.
    pub media_type: String,
    /// Parameters of the type.
    pub parameters: Vec<(&'static str, String)>,
    /// Further fields, each with its CRLF.
    pub fields: String,
    /// What is in it.
    pub content: Content,
}

/// The content of a new part.
#[derive(Clone, Debug, PartialEq)]
pub enum Content {
    /// Text.
    Text(String),
    /// Bytes of the account.
    Blob(Source),
    /// Parts of a multipart.
    Parts(Vec<NewPart>),
}

impl Composition {
    /// The bytes of a blob as a message.
    pub fn of(source: Source) -> Composition {
        Composition { pieces: vec![Piece::Blob { source: source.parked(), is_encoded: false }] }
    }

    /// A message with these fields. `boundary` must be in no text of it: random letters and digits.
    pub fn message(fields: String, part: &NewPart, boundary: &str) -> Composition {
        let mut composition = Composition::default();
        composition.push(fields.as_bytes());
        composition.push(b"MIME-Version: 1.0\r\n");
        composition.part(part, boundary, &mut 0);
        composition
    }

    fn push(&mut self, bytes: &[u8]) {
        match self.pieces.last_mut() {
            Some(Piece::Bytes(last)) => last.extend_from_slice(bytes),
            _ => self.pieces.push(Piece::Bytes(bytes.to_vec())),
        }
    }

    /// Header and content of a part. The depth of the recursion is bounded by who makes the parts.
    fn part(&mut self, part: &NewPart, boundary: &str, number: &mut u32) {
        let mut parameters: Vec<Vec<String>> =
            part.parameters.iter().map(|(name, value)| parameter(name, value)).collect();
        // RFC 2046 section 5.1.2: no boundary is the beginning of another.
        let own = format!("{boundary}{number:04}");
        match &part.content {
            Content::Parts(parts) => {
                *number += 1;
                parameters.push(parameter("boundary", &own));
                self.header(part, parameters, None);
                for part in parts {
                    self.push(format!("\r\n--{own}\r\n").as_bytes());
                    self.part(part, boundary, number);
                }
                self.push(format!("\r\n--{own}--\r\n").as_bytes());
            }
            Content::Text(text) => {
                let text = text.replace("\r\n", "\n").replace(['\r', '\n'], "\r\n");
                let is_plain = |line: &str| line.len() <= 998 && !line.starts_with("From ");
                parameters.push(vec!["charset=utf-8".to_owned()]);
                if text.is_ascii() && !text.contains('\0') && text.split("\r\n").all(is_plain) {
                    self.header(part, parameters, Some("7bit"));
                    return self.push(text.as_bytes());
                }
                self.header(part, parameters, Some("quoted-printable"));
                let (mut encoder, mut encoded) = (ContentEncoder::quoted_printable(), Vec::new());
                encoder.push(text.as_bytes(), &mut encoded);
                encoder.finish(&mut encoded);
                self.push(&encoded);
            }
            Content::Blob(source) => {
                // RFC 2046 section 5.2.1: a message within a message stays as it is.
                let is_encoded = !part.media_type.starts_with("message/");
                self.header(part, parameters, Some(if is_encoded { "base64" } else { "8bit" }));
                self.pieces.push(Piece::Blob { source: source.clone(), is_encoded });
            }
        }
    }

    fn header(&mut self, part: &NewPart, parameters: Vec<Vec<String>>, encoding: Option<&str>) {
        self.push(field("Content-Type", &with_parameters(&part.media_type, parameters)).as_bytes());
        if let Some(encoding) = encoding {
            self.push(format!("Content-Transfer-Encoding: {encoding}\r\n").as_bytes());
        }
        self.push(part.fields.as_bytes());
        self.push(b"\r\n");
    }
}

/// A message that is being written, chunk by chunk.
pub struct Composer {
    pieces: VecDeque<Piece>,
    blob: Option<Transfer>,
}

/// A blob on its way into a message.
struct Transfer {
    source: Source,
    decoder: Option<Decoder>,
    encoder: Option<ContentEncoder>,
    /// The decoded bytes that are written, counted from the next one.
    wanted: Range<u64>,
}

impl Composer {
    /// Nothing is written yet.
    pub fn new(composition: Composition) -> Composer {
        Composer { pieces: composition.pieces.into(), blob: None }
    }

    /// The next chunk; `None` at the end.
    ///
    /// # Errors
    /// When a blob cannot be read.
    pub fn next(&mut self, store: &dyn Store) -> io::Result<Option<Vec<u8>>> {
        loop {
            if let Some(mut blob) = self.blob.take() {
                let (chunk, is_last) = blob.next(store)?;
                self.blob = (!is_last).then_some(blob);
                if !chunk.is_empty() {
                    return Ok(Some(chunk));
                }
                continue;
            }
            match self.pieces.pop_front() {
                None => return Ok(None),
                Some(Piece::Bytes(bytes)) => return Ok(Some(bytes)),
                Some(Piece::Blob { source, is_encoded }) => {
                    let decoder = Decoder::new(source.encoding).ok();
                    let encoder = Some(if is_encoded { ContentEncoder::base64() } else { ContentEncoder::copied() });
                    self.blob = Some(Transfer { source, decoder, encoder, wanted: 0..u64::MAX });
                }
                Some(Piece::Slice { mut source, range: mut wanted }) => {
                    if source.encoding == TransferEncoding::Identity {
                        source.range = source.range.start + wanted.start..source.range.start + wanted.end;
                        wanted = 0..u64::MAX;
                    }
                    let (decoder, encoder) = (Decoder::new(source.encoding).ok(), Some(ContentEncoder::copied()));
                    self.blob = Some(Transfer { source, decoder, encoder, wanted });
                }
            }
        }
    }
}

impl Transfer {
    /// The next chunk, and whether it is the last one.
    fn next(&mut self, store: &dyn Store) -> io::Result<(Vec<u8>, bool)> {
        let range = self.source.range.clone();
        let wanted = range.end.saturating_sub(range.start).min(READ_CHUNK_BYTES as u64);
        let (mut read, mut content, mut written) = (vec![0; wanted as usize], Vec::new(), Vec::new());
        if wanted > 0 {
            let count = self.source.bytes(store)?.read_at(range.start, &mut read)?;
            if count == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            read.truncate(count);
            self.source.range.start += count as u64;
        }
        let is_last = self.source.range.is_empty();
        match &mut self.decoder {
            Some(decoder) => {
                decoder.push(&read, &mut content);
                if is_last {
                    decoder.finish(&mut content);
                }
            }
            None => content = read,
        }
        let (Range { start, end }, length) = (self.wanted.clone(), content.len() as u64);
        let content = content.get(start.min(length) as usize..end.min(length) as usize).unwrap_or_default();
        self.wanted = start.saturating_sub(length)..end.saturating_sub(length);
        self.encoder.iter_mut().for_each(|encoder| encoder.push(content, &mut written));
        if is_last {
            self.encoder.take().into_iter().for_each(|encoder| encoder.finish(&mut written));
        }
        Ok((written, is_last))
    }
}
