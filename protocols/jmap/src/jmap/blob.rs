//! Blobs: where their bytes are, and how they are read (RFC 8620 section 6).

use super::email::facts;
use super::error::MethodError;
use super::ids::{BlobId, BlobOf};
use super::sieve_script;
use super::store::Store;
use crate::limits::jmap::ENCODED_MESSAGE_BYTES_MAX;
use model::BodyHash;
use model::mailbox::{lookup, upload};
use protocols_base::mime::{Decoder, Digest, RangeReader, ReadAt, Scanner, TransferEncoding};
use std::io;
use std::ops::Range;
use std::sync::Arc;

/// Where the bytes of a blob are: a range of a body, perhaps encoded. A script has no body and is here itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Source {
    /// The body.
    pub hash: BodyHash,
    /// Bytes of the whole body.
    pub size: u64,
    /// Those of the blob.
    pub range: Range<u64>,
    /// How they are encoded. An unknown encoding is taken as it stands (RFC 8621 section 4.1.4, `blobId`).
    pub encoding: TransferEncoding,
    /// The bytes, when no body has them.
    pub held: Option<Arc<Vec<u8>>>,
}

/// Finds a blob; `None` when the account has no such one.
pub fn find(store: &dyn Store, id: &BlobId) -> Result<Option<Source>, MethodError> {
    if store.guest().is_some() {
        match id.of {
            BlobOf::Email(email) if facts::find(store, email)?.is_some() => {}
            // RFC 8620 section 6.1: only the uploader may read an upload, so it is kept in the uploader's account.
            BlobOf::Upload(_) => return store.home().map_or(Ok(None), |home| find(home, id)),
            _ => return Ok(None),
        }
    }
    let (mut digest, hash, size) = match id.of {
        BlobOf::Email(email) => match lookup::email(store.rows(), store.account(), email)? {
            Some(email) if id.parts.is_empty() => (None, email.hash, email.size),
            Some(email) => (Some(store.digest(&email)?), email.hash, email.size),
            None => return Ok(None),
        },
        BlobOf::Upload(id) => match upload::upload(store.rows(), store.account(), id)? {
            Some(upload) => (None, upload.hash, upload.size),
            None => return Ok(None),
        },
        BlobOf::Script(hash) => {
            let text = sieve_script::find(store, hash)?.filter(|_| id.parts.is_empty());
            return Ok(text.map(Source::of_bytes));
        }
    };
    let mut source = Source { hash, size, range: 0..size, encoding: TransferEncoding::Identity, held: None };
    for index in &id.parts {
        let digest = match digest.take() {
            Some(digest) => digest,
            None => source.digest(store)?,
        };
        let Some(part) = digest.structure.part(*index).filter(|_| source.is_plain()) else { return Ok(None) };
        let start = source.range.start;
        source.range = start + part.body.start..start + part.body.end;
        source.encoding = match part.transfer_encoding() {
            TransferEncoding::Unknown => TransferEncoding::Identity,
            known => known,
        };
    }
    Ok(Some(source))
}

impl Source {
    fn of_bytes(bytes: Vec<u8>) -> Source {
        let size = bytes.len() as u64;
        let (hash, encoding, held) = (BodyHash([0; 32]), TransferEncoding::Identity, Some(Arc::new(bytes)));
        Source { hash, size, range: 0..size, encoding, held }
    }

    /// The bytes that the range is of.
    ///
    /// # Errors
    /// As [`Store::bytes`].
    pub fn bytes<'a>(&'a self, store: &'a dyn Store) -> io::Result<Box<dyn ReadAt + 'a>> {
        match &self.held {
            Some(bytes) => Ok(Box::new(bytes.as_slice())),
            None => store.bytes(self.hash, self.size),
        }
    }

    fn is_plain(&self) -> bool {
        self.encoding == TransferEncoding::Identity
    }

    /// Envelope and structure of the blob, taken as a message.
    pub fn digest(&self, store: &dyn Store) -> io::Result<Digest> {
        let mut scanner = Scanner::new();
        let mut content = self.open(store)?;
        let length = content.length();
        let mut reader = RangeReader::new(&mut content, 0..length);
        while let Some(chunk) = reader.next_chunk()? {
            scanner.push(chunk);
        }
        Ok(scanner.finish_digest())
    }

    /// The decoded bytes, to be read at any offset.
    pub fn open<'a>(&'a self, store: &'a dyn Store) -> io::Result<Content<'a>> {
        let mut body = self.bytes(store)?;
        let Some(mut decoder) = Decoder::new(self.encoding).ok().filter(|_| !self.is_plain()) else {
            return Ok(Content::Range(body, self.range.clone()));
        };
        let (mut bytes, mut reader) = (Vec::new(), RangeReader::new(&mut *body, self.range.clone()));
        while let Some(chunk) = reader.next_chunk()?.filter(|_| bytes.len() < ENCODED_MESSAGE_BYTES_MAX) {
            decoder.push(chunk, &mut bytes);
        }
        decoder.finish(&mut bytes);
        Ok(Content::Decoded(bytes))
    }
}

/// The bytes of a blob.
pub enum Content<'a> {
    /// A range of a body.
    Range(Box<dyn ReadAt + 'a>, Range<u64>),
    /// What was encoded.
    Decoded(Vec<u8>),
}

impl Content<'_> {
    /// How many there are.
    pub fn length(&self) -> u64 {
        match self {
            Content::Range(_, range) => range.end.saturating_sub(range.start),
            Content::Decoded(bytes) => bytes.len() as u64,
        }
    }
}

impl ReadAt for Content<'_> {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        match self {
            Content::Range(body, range) => {
                let at = range.start.saturating_add(offset);
                let left = usize::try_from(range.end.saturating_sub(at)).unwrap_or(usize::MAX).min(buffer.len());
                body.read_at(at, buffer.get_mut(..left).unwrap_or_default())
            }
            Content::Decoded(bytes) => bytes.as_slice().read_at(offset, buffer),
        }
    }
}
