//! Blobs: where their bytes are, and how they are read (RFC 8620 section 6).

use super::derived::Derived;
pub use super::derived::Walker;
use super::email::facts;
use super::error::MethodError;
use super::ids::{BlobId, BlobOf};
use super::sieve_script;
use super::store::Store;
use crate::unpack::{Reader, View};
use model::BodyHash;
use model::mailbox::{lookup, upload};
use protocols_base::mime::{Digest, ReadAt, TransferEncoding};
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
    /// Set when the range is not of the body, but of bytes that are derived from it.
    pub derived: Option<Derived>,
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
    let (digest, hash, size) = match id.of {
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
    let whole = Source { hash, size, range: 0..size, encoding: TransferEncoding::Identity, held: None, derived: None };
    Ok(whole.follow(store, digest, &id.parts)?)
}

impl Source {
    fn of_bytes(bytes: Vec<u8>) -> Source {
        let size = bytes.len() as u64;
        let (hash, encoding, held) = (BodyHash([0; 32]), TransferEncoding::Identity, Some(Arc::new(bytes)));
        Source { hash, size, range: 0..size, encoding, held, derived: None }
    }

    /// The bytes that the range is of.
    ///
    /// # Errors
    /// As [`Store::bytes`].
    pub fn bytes<'a>(&'a self, store: &'a dyn Store) -> io::Result<Box<dyn ReadAt + 'a>> {
        Ok(Box::new(Content { view: self.view(store)?, body: self.body(store)? }))
    }

    fn body<'a>(&'a self, store: &'a dyn Store) -> io::Result<Box<dyn ReadAt + 'a>> {
        match &self.held {
            Some(bytes) => Ok(Box::new(bytes.as_slice())),
            None => store.bytes(self.hash, self.size),
        }
    }

    /// Envelope and structure of the blob, taken as a message.
    pub fn digest(&self, store: &dyn Store) -> io::Result<Digest> {
        let Content { view, mut body } = self.open(store)?;
        view.digest(&mut *body)
    }

    /// The decoded bytes, to be read at any offset.
    pub fn open<'a>(&'a self, store: &'a dyn Store) -> io::Result<Content<'a>> {
        let mut body = self.body(store)?;
        let view = self.view(store)?.slice(self.range.clone()).decoded(&mut *body, self.encoding)?;
        Ok(Content { view, body })
    }
}

/// The bytes of a blob.
pub struct Content<'a> {
    view: View,
    body: Box<dyn ReadAt + 'a>,
}

impl Content<'_> {
    /// How many there are.
    pub fn length(&self) -> u64 {
        self.view.length()
    }
}

impl ReadAt for Content<'_> {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        Reader(&self.view, &mut *self.body).read_at(offset, buffer)
    }
}
