//! The bytes of one message as the MIME views and FETCH read them: small bodies are read once and kept, large ones by
//! ranges. Blocks on the disk: for blocking threads.

use crate::limits::BODY_PIECE_BYTES;
use cluster::{Bodies, BodyReader};
use model::{BodyHash, BodyRef};
use protocols_base::mime::ReadAt;
use std::cell::OnceCell;
use std::io;
use std::ops::Range;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// One message's body, opened when it is first read.
pub struct MessageSource<'a> {
    /// Where, hash and size; `None` when nobody said that the body is needed.
    body: Option<(&'a Bodies, BodyHash, u64)>,
    open: OnceCell<Open>,
    cancelled: Option<&'a CancellationToken>,
}

enum Open {
    Kept(Vec<u8>),
    File(Arc<BodyReader>),
}

impl<'a> MessageSource<'a> {
    /// A body that may never be needed.
    pub fn new(bodies: &'a Bodies, hash: BodyHash, size: u64) -> Self {
        MessageSource { body: Some((bodies, hash, size)), open: OnceCell::new(), cancelled: None }
    }

    /// The body that an entry names.
    pub fn of(bodies: &'a Bodies, body: &BodyRef) -> Self {
        let source = Self::new(bodies, body.hash, body.size);
        match &body.inline {
            Some(bytes) => MessageSource { open: OnceCell::from(Open::Kept(bytes.to_vec())), ..source },
            None => source,
        }
    }

    /// No body: reading it is an error.
    pub fn absent() -> Self {
        MessageSource { body: None, open: OnceCell::new(), cancelled: None }
    }

    /// Reading fails as `ConnectionAborted` once the token is cancelled: a large body is not read to its end for nobody.
    pub fn until(self, cancelled: &'a CancellationToken) -> Self {
        MessageSource { cancelled: Some(cancelled), ..self }
    }

    fn check(&self) -> io::Result<()> {
        match self.cancelled {
            Some(token) if token.is_cancelled() => Err(io::ErrorKind::ConnectionAborted.into()),
            _ => Ok(()),
        }
    }

    /// Its length in bytes.
    pub fn size(&self) -> u64 {
        self.body.map_or(0, |(_, _, size)| size)
    }

    fn open(&self) -> io::Result<&Open> {
        match self.open.get() {
            Some(open) => Ok(open),
            None => {
                let open = self.read_in()?;
                Ok(self.open.get_or_init(|| open))
            }
        }
    }

    fn read_in(&self) -> io::Result<Open> {
        let (bodies, hash, size) = self.body.ok_or_else(|| io::Error::other("body read without a prior lookup"))?;
        Ok(bodies.open_whole(&hash, size)?.into_memory().map_or_else(|large| Open::File(Arc::new(large)), Open::Kept))
    }

    /// Opens the body now rather than when it is first read.
    ///
    /// # Errors
    /// `NotFound` when no node has it; others when it cannot be had now.
    pub fn prepare(&self) -> io::Result<()> {
        self.check()?;
        self.open().map(drop)
    }

    /// The open body when it is too large to be kept.
    pub fn reader_of_large(&self) -> io::Result<Option<Arc<BodyReader>>> {
        match self.open()? {
            Open::Kept(_) => Ok(None),
            Open::File(reader) => Ok(Some(Arc::clone(reader))),
        }
    }

    /// Gives a range piece by piece to `take`; a file shorter than the range is `UnexpectedEof`.
    pub fn pieces(&self, range: Range<u64>, take: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        self.check()?;
        match self.open()? {
            Open::Kept(bytes) => take(slice(bytes, &range)?),
            Open::File(reader) => {
                let mut piece = vec![0; BODY_PIECE_BYTES];
                let mut at = range.start;
                while at < range.end {
                    self.check()?;
                    let length = usize::try_from(range.end - at).unwrap_or(usize::MAX).min(piece.len());
                    let piece = piece.get_mut(..length).unwrap_or_default();
                    read_exact(reader, at, piece)?;
                    take(piece)?;
                    at += length as u64;
                }
                Ok(())
            }
        }
    }
}

impl ReadAt for &MessageSource<'_> {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        self.check()?;
        match self.open()? {
            Open::Kept(bytes) => bytes.as_slice().read_at(offset, buffer),
            Open::File(reader) => reader.read_at(offset, buffer),
        }
    }
}

fn slice<'b>(bytes: &'b [u8], range: &Range<u64>) -> io::Result<&'b [u8]> {
    let ends = usize::try_from(range.start).ok().zip(usize::try_from(range.end).ok());
    ends.and_then(|(start, end)| bytes.get(start..end)).ok_or_else(|| io::ErrorKind::UnexpectedEof.into())
}

/// Fills `into` from `offset` on.
///
/// # Errors
/// `UnexpectedEof` when the body ends before.
pub fn read_exact(reader: &BodyReader, mut offset: u64, mut into: &mut [u8]) -> io::Result<()> {
    while !into.is_empty() {
        let read = reader.read_at(offset, into)?;
        if read == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        offset += read as u64;
        into = into.get_mut(read..).unwrap_or_default();
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_is_read_for_a_session_that_is_over() {
        let token = CancellationToken::new();
        // Reading a body that was not looked up is an error of another kind.
        let body = MessageSource::absent().until(&token);
        let kinds = |body: &MessageSource<'_>| {
            let pieces = body.pieces(0..1, &mut |_| Ok(())).unwrap_err().kind();
            let mut reader = body;
            [pieces, reader.read_at(0, &mut [0]).unwrap_err().kind(), body.prepare().unwrap_err().kind()]
        };
        assert_eq!(kinds(&body), [io::ErrorKind::Other; 3]);
        token.cancel();
        assert_eq!(kinds(&body), [io::ErrorKind::ConnectionAborted; 3]);
    }
}
