//! Bytes of a message for a client that asked for them by a blob id: the whole message, or the decoded content of a part, piece by
//! piece.

use crate::blocking_io;
use crate::limits::BODY_PIECE_BYTES;
use cluster::BodyReader;
use protocols_base::mime::{Decoder, ReadAt, TransferEncoding};
use protocols_jmap::blob::Walker;
use protocols_jmap::unpack::{Reader, View};
use std::io;
use std::ops::Range;
use std::sync::Arc;

/// What holds the bytes of a blob.
#[derive(Clone)]
enum Held {
    Body(Arc<BodyReader>),
    Bytes(Arc<Vec<u8>>),
}

impl ReadAt for Held {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        match self {
            Held::Body(body) => body.read_at(offset, buffer),
            Held::Bytes(bytes) => bytes.as_slice().read_at(offset, buffer),
        }
    }
}

/// A blob on its way.
pub struct Download {
    body: Held,
    view: View,
    /// Bytes of the view that were not read yet.
    left: Range<u64>,
    encoding: TransferEncoding,
    decoder: Option<Decoder>,
    /// Which decoded bytes are wanted, counted from the next one.
    wanted: Range<u64>,
}

impl Download {
    /// All bytes of a body, as they are.
    pub fn whole(body: BodyReader) -> Download {
        let (left, encoding) = (0..body.len(), TransferEncoding::Identity);
        Download {
            body: Held::Body(Arc::new(body)),
            view: View::body(left.end),
            left,
            encoding,
            decoder: None,
            wanted: 0..u64::MAX,
        }
    }

    /// These bytes.
    pub fn held(bytes: Vec<u8>) -> Download {
        Download::shared(Arc::new(bytes))
    }

    /// As [`Self::held`], without a copy.
    pub fn shared(bytes: Arc<Vec<u8>>) -> Download {
        let left = 0..bytes.len() as u64;
        let (body, encoding) = (Held::Bytes(bytes), TransferEncoding::Identity);
        Download { body, view: View::body(left.end), left, encoding, decoder: None, wanted: 0..u64::MAX }
    }

    /// The decoded content of a range of a view of the body.
    pub fn decoding(self, view: View, range: Range<u64>, encoding: TransferEncoding) -> Download {
        Download { view, left: range, encoding, decoder: decoder(encoding), ..self }
    }

    /// Another download from the same open body: the content at the steps of a blob id, if there is any. Blocks.
    pub fn at_steps(&self, walker: &mut Walker, steps: &[u32]) -> io::Result<Option<Download>> {
        let mut body = self.body.clone();
        let Some((view, encoding)) = walker.find(&mut body, steps)? else { return Ok(None) };
        let left = 0..view.length();
        Ok(Some(Download { body, view, left, encoding, decoder: decoder(encoding), wanted: 0..u64::MAX }))
    }

    /// Bytes of the blob, if they are not encoded.
    pub fn size(&self) -> Option<u64> {
        self.decoder.is_none().then(|| self.left.end.saturating_sub(self.left.start))
    }

    /// Bytes of the blob. Reads and decodes all of it when it is encoded, piece by piece.
    ///
    /// # Errors
    /// When the body cannot be read.
    pub async fn measure(mut self) -> io::Result<(u64, Download)> {
        if let Some(size) = self.size() {
            return Ok((size, self));
        }
        let (left, mut size) = (self.left.clone(), 0);
        loop {
            // Each piece by itself: the client may leave, and others want the thread.
            let (piece, download) = blocking_io(move || Ok((self.read()?, self))).await?;
            self = download;
            let Some(piece) = piece else { break };
            size += piece.len() as u64;
        }
        Ok((size, Download { left, decoder: decoder(self.encoding), ..self }))
    }

    /// Only this range of the blob.
    pub fn part(mut self, range: Range<u64>) -> Download {
        if self.decoder.is_none() {
            let at = |offset: u64| self.left.start.saturating_add(offset).min(self.left.end);
            self.left = at(range.start)..at(range.end);
        } else {
            self.wanted = range;
        }
        self
    }

    /// The next piece, and what is left; `None` at the end.
    ///
    /// # Errors
    /// When the body cannot be read.
    pub async fn next(mut self) -> io::Result<Option<(Vec<u8>, Download)>> {
        blocking_io(move || {
            while !self.wanted.is_empty() {
                let Some(mut piece) = self.read()? else { break };
                cut(&mut piece, &mut self.wanted);
                if !piece.is_empty() {
                    return Ok(Some((piece, self)));
                }
            }
            Ok(None)
        })
        .await
    }

    /// The next decoded bytes, perhaps none; `None` at the end.
    fn read(&mut self) -> io::Result<Option<Vec<u8>>> {
        let wanted = (self.left.end.saturating_sub(self.left.start)).min(BODY_PIECE_BYTES as u64) as usize;
        if wanted == 0 {
            let Some(mut decoder) = self.decoder.take() else { return Ok(None) };
            let mut last = Vec::new();
            decoder.finish(&mut last);
            return Ok(Some(last));
        }
        let mut piece = vec![0; wanted];
        let length = Reader(&self.view, &mut self.body).read_at(self.left.start, &mut piece)?;
        if length == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        piece.truncate(length);
        self.left.start += length as u64;
        Ok(Some(match &mut self.decoder {
            None => piece,
            Some(decoder) => {
                let mut content = Vec::with_capacity(length);
                decoder.push(&piece, &mut content);
                content
            }
        }))
    }
}

fn decoder(encoding: TransferEncoding) -> Option<Decoder> {
    if encoding == TransferEncoding::Identity { None } else { Decoder::new(encoding).ok() }
}

/// Removes from a piece what is not wanted. The range is counted from the beginning of the piece, then from its end.
fn cut(piece: &mut Vec<u8>, wanted: &mut Range<u64>) {
    let length = piece.len() as u64;
    piece.truncate(usize::try_from(wanted.end).unwrap_or(usize::MAX));
    piece.drain(..usize::try_from(wanted.start).unwrap_or(usize::MAX).min(piece.len()));
    *wanted = wanted.start.saturating_sub(length)..wanted.end.saturating_sub(length);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pieces_are_cut_to_the_range() {
        for range in [0..u64::MAX, 0..0, 0..4, 2..3, 4..9, 5..6, 9..12, 12..20] {
            let (mut wanted, mut got) = (range.clone(), Vec::new());
            for piece in [&b"0123"[..], b"", b"45", b"6789"] {
                let mut piece = piece.to_vec();
                cut(&mut piece, &mut wanted);
                got.extend(piece);
            }
            let at = |offset: u64| offset.min(10) as usize;
            assert_eq!(got, b"0123456789"[at(range.start)..at(range.end)], "{range:?}");
        }
    }
}
