//! A message is the same only when its bytes are: its date and flags may differ, and different messages share size and
//! date. A file with LF and a download with CRLF are stored alike, so every hash is of the bytes as they are stored.

use super::super::line_ends::LineEnds;
use super::super::source::Digest;
use mail_core::limits::MESSAGE_BYTES_MAX;
use node_server::admin::MessageItem;
use std::io::{self, Read};

/// The first bytes of a hash.
pub fn short(hash: blake3::Hash) -> Digest {
    hash.as_bytes().first_chunk().copied().unwrap_or_default()
}

/// Of a message in the mailbox.
pub fn digest(item: &MessageItem) -> Option<Digest> {
    blake3::Hash::from_hex(&item.hash).ok().map(short)
}

/// Of a message at the source.
pub fn hash(body: &mut dyn Read) -> io::Result<Digest> {
    let mut body = Hashing::new(Read::take(body, MESSAGE_BYTES_MAX + 1));
    io::copy(&mut body, &mut io::sink())?;
    Ok(short(body.hasher.finalize()))
}

/// Hashes a message while it is read, with the line ends that it gets in the mailbox.
pub struct Hashing<R> {
    from: R,
    ends: LineEnds,
    piece: Vec<u8>,
    hasher: blake3::Hasher,
    is_complete: bool,
}

impl<R> Hashing<R> {
    /// Before the first byte.
    pub fn new(from: R) -> Hashing<R> {
        let hasher = blake3::Hasher::new();
        Hashing { from, ends: LineEnds::default(), piece: Vec::new(), hasher, is_complete: false }
    }

    /// `None` unless the message was read to its end.
    pub fn hash(&self) -> Option<Digest> {
        self.is_complete.then(|| short(self.hasher.finalize()))
    }
}

impl<R: Read> Read for Hashing<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let length = self.from.read(into)?;
        self.is_complete |= length == 0 && !into.is_empty();
        self.piece.clear();
        self.ends.push(into.get(..length).unwrap_or_default(), &mut self.piece);
        self.hasher.update(&self.piece);
        Ok(length)
    }
}
