//! One body while it arrives, whether by SMTP, LMTP or APPEND. Small bodies stay in memory; large ones are written by blocking
//! threads and pushed meanwhile to the nodes that will hold them, so that no message is ever held whole.

mod unfinished;

use crate::limits::{LARGE_PIECES_MAX, STAGING_PIECE_BYTES, STAGING_PIECE_BYTES_MIN};
use bytes::Bytes;
use cluster::runtime::{blocking, blocking_detached};
use cluster::{Bodies, BodyReader, HEAD_BYTES, Push, StagedBody};
use model::BodyRef;
use model::limits::INLINE_BODY_BYTES_MAX;
use std::io;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// In what pieces large bodies are written. Clones share the permits for large pieces.
#[derive(Clone)]
pub struct Pieces {
    permits: Arc<Semaphore>,
    large_bytes: usize,
    small_bytes: usize,
}

impl Pieces {
    /// Pieces of `large_bytes` for so many bodies at a time, of `small_bytes` for those beyond.
    pub fn new(large_max: usize, large_bytes: usize, small_bytes: usize) -> Pieces {
        Pieces { permits: Arc::new(Semaphore::new(large_max)), large_bytes, small_bytes }
    }
}

impl Default for Pieces {
    fn default() -> Self {
        Pieces::new(LARGE_PIECES_MAX, STAGING_PIECE_BYTES, STAGING_PIECE_BYTES_MIN)
    }
}

/// Header fields above a body that are known when the rest of it is complete.
pub struct Head {
    /// The fields, for a small body.
    pub fields: Vec<u8>,
    /// The same in exactly [`HEAD_BYTES`] bytes, for a large one: its first bytes were reserved.
    pub filled: [u8; HEAD_BYTES],
}

/// A body that is arriving. Dropped it leaves nothing.
pub struct BodyWriter {
    /// Where the permit for a large piece is asked for, and that permit.
    pieces: Pieces,
    large: Option<OwnedSemaphorePermit>,
    /// Absent only while a blocking thread has it, or after that thread failed.
    staged: Option<StagedBody>,
    /// Bytes of a large body that wait to be a piece worth writing.
    piece: Vec<u8>,
    /// The way to the nodes that will hold a large body, once it is known to be one.
    push: Option<Push>,
    /// Where a small body is staged again below its head; `None` for bodies without one.
    below_head: Option<Arc<Bodies>>,
}

impl BodyWriter {
    /// Nothing yet.
    pub fn new(bodies: &Arc<Bodies>, pieces: &Pieces) -> BodyWriter {
        let staged = Some(bodies.stage());
        BodyWriter { pieces: pieces.clone(), large: None, staged, piece: Vec::new(), push: None, below_head: None }
    }

    /// Nothing yet; [`Self::finish_below`] puts a head above it.
    pub fn below_head(bodies: &Arc<Bodies>, pieces: &Pieces) -> BodyWriter {
        let mut writer = Self::new(bodies, pieces);
        writer.staged.iter_mut().for_each(StagedBody::reserve_head);
        writer.below_head = Some(Arc::clone(bodies));
        writer
    }

    /// Bytes so far.
    pub fn size(&self) -> u64 {
        self.staged.as_ref().map_or(0, StagedBody::size) + self.piece.len() as u64
    }

    /// Takes the next bytes; waits while a piece is written. `push` begins to send the body to other nodes, once it is large.
    ///
    /// # Errors
    /// When they cannot be written; the body is lost then.
    pub async fn write<F: Future<Output = Push>>(&mut self, bytes: &[u8], push: impl FnOnce() -> F) -> io::Result<()> {
        let staged = self.staged.as_mut().ok_or_else(lost)?;
        // Up to here the body stays in memory, so writing does not block.
        if self.piece.is_empty() && staged.size() + bytes.len() as u64 <= INLINE_BODY_BYTES_MAX as u64 {
            return staged.write(bytes);
        }
        if !self.piece.is_empty() && self.piece.len() + bytes.len() > self.piece_bytes() {
            if self.below_head.is_none() {
                self.begin_push(push).await;
            }
            self.write_piece().await?;
        }
        if self.piece.capacity() == 0 {
            self.large = self.large.take().or_else(|| self.pieces.permits.clone().try_acquire_owned().ok());
            self.piece.reserve_exact(self.piece_bytes());
        }
        self.piece.extend_from_slice(bytes);
        Ok(())
    }

    /// Appends all bytes of another body, without those reserved for its head.
    ///
    /// # Errors
    /// As [`Self::write`].
    pub async fn append<F: Future<Output = Push>>(
        &mut self,
        body: &mut BodyWriter,
        push: impl Fn() -> F,
    ) -> io::Result<()> {
        let staged = Arc::new(body.staged.take().ok_or_else(lost)?);
        let copied = self.copy(&staged, body.reserved_bytes(), &push).await;
        // Removing its file blocks, which its drop knows.
        body.staged = Arc::into_inner(staged);
        copied?;
        self.write(&body.piece, &push).await
    }

    fn reserved_bytes(&self) -> usize {
        if self.below_head.is_some() { HEAD_BYTES } else { 0 }
    }

    async fn copy<F: Future<Output = Push>>(
        &mut self,
        from: &Arc<StagedBody>,
        start: usize,
        push: impl Fn() -> F,
    ) -> io::Result<()> {
        if !from.in_memory().is_empty() {
            return self.write(&from.in_memory()[start..], &push).await;
        }
        let mut offset = start as u64;
        while offset < from.size() {
            let from = Arc::clone(from);
            let piece = read_piece(move |into| from.read_at(offset, into)).await?;
            offset += piece.len() as u64;
            self.write(&piece, &push).await?;
        }
        Ok(())
    }

    /// All bytes are here: a small body is returned inline, a large one as [`Self::finish_as_file`] does.
    ///
    /// # Errors
    /// When the body cannot be staged.
    pub async fn finish<F: Future<Output = Push>>(mut self, push: impl FnOnce() -> F) -> io::Result<BodyRef> {
        if self.size() > INLINE_BODY_BYTES_MAX as u64 {
            return self.finish_as_file(push).await;
        }
        self.staged.take().ok_or_else(lost)?.finish()
    }

    /// All bytes but those of the head are here: ends a body that was begun by [`Self::below_head`].
    ///
    /// # Errors
    /// As [`Self::finish`].
    pub async fn finish_below<F: Future<Output = Push>>(
        mut self,
        head: Head,
        push: impl FnOnce() -> F,
    ) -> io::Result<BodyRef> {
        let Some(bodies) = self.below_head.take() else { return Err(io::Error::other("the body has no header block")) };
        if self.size() > INLINE_BODY_BYTES_MAX as u64 {
            self.push_below(&head.filled, push().await).await?;
            return self.end(Some(head.filled)).await;
        }
        let staged = self.staged.take().ok_or_else(lost)?;
        // It is in memory: nothing blocks. The fields are shorter than what was reserved for them.
        let mut whole = bodies.stage();
        whole.write(&head.fields)?;
        whole.write(staged.in_memory().get(HEAD_BYTES..).unwrap_or_default())?;
        whole.finish()
    }

    /// All bytes are here. The body is staged as a file whatever its size, here and on the nodes that it was pushed to.
    ///
    /// # Errors
    /// As [`Self::finish`].
    pub async fn finish_as_file<F: Future<Output = Push>>(mut self, push: impl FnOnce() -> F) -> io::Result<BodyRef> {
        self.begin_push(push).await;
        self.end(None).await
    }

    async fn end(mut self, head: Option<[u8; HEAD_BYTES]>) -> io::Result<BodyRef> {
        let (size, piece) = (self.size(), self.take_piece().await);
        let mut staged = self.staged.take().ok_or_else(lost)?;
        let finished = blocking(move || {
            staged.write(&piece)?;
            if let Some(head) = head {
                staged.set_head(&head)?;
            }
            staged.finish_as_file()
        });
        let hash = finished.await??;
        if let Some(push) = self.push.take() {
            push.finish(hash).await;
        }
        Ok(BodyRef { hash, size, inline: None })
    }

    /// How much is gathered for one write. When many large messages come at a time each of them takes less memory.
    fn piece_bytes(&self) -> usize {
        if self.large.is_some() { self.pieces.large_bytes } else { self.pieces.small_bytes }
    }

    /// From now on what comes goes there too, and what has come already.
    async fn begin_push<F: Future<Output = Push>>(&mut self, push: impl FnOnce() -> F) {
        if self.push.is_some() {
            return;
        }
        let mut push = push().await;
        if let Some(staged) = self.staged.as_ref().filter(|_| !push.is_idle()) {
            push.write(&Bytes::copy_from_slice(staged.in_memory())).await;
        }
        self.push = Some(push);
    }

    /// Sends the head and what is staged below it: a body whose head is known last cannot be sent while it arrives.
    async fn push_below(&mut self, head: &[u8], mut push: Push) -> io::Result<()> {
        if push.is_idle() {
            return Ok(());
        }
        let staged = Arc::new(self.staged.take().ok_or_else(lost)?);
        let pushed = push_staged(head, &staged, &mut push).await;
        (self.staged, self.push) = (Arc::into_inner(staged), Some(push));
        pushed
    }

    async fn write_piece(&mut self) -> io::Result<()> {
        let piece = self.take_piece().await;
        let mut staged = self.staged.take().ok_or_else(lost)?;
        let written = blocking(move || {
            let result = staged.write(&piece);
            (staged, piece, result)
        });
        let (staged, piece, result) = written.await?;
        // The memory is used again when no push needs it any more.
        if let Ok(mut piece) = piece.try_into_mut() {
            piece.clear();
            self.piece = piece.into();
        }
        self.staged = Some(staged);
        result
    }

    /// The piece gathered, on its way to others already.
    async fn take_piece(&mut self) -> Bytes {
        let piece = Bytes::from(std::mem::take(&mut self.piece));
        if let Some(push) = &mut self.push {
            push.write(&piece).await;
        }
        piece
    }
}

impl Drop for BodyWriter {
    fn drop(&mut self) {
        // Removing the file of a large body blocks: not here.
        if let Some(staged) = self.staged.take().filter(|staged| staged.size() > INLINE_BODY_BYTES_MAX as u64) {
            blocking_detached(move || drop(staged));
        }
    }
}

/// The next piece of a staged body, which has one.
async fn read_piece(read: impl FnOnce(&mut [u8]) -> io::Result<usize> + Send + 'static) -> io::Result<Bytes> {
    let read = blocking(move || {
        let mut piece = vec![0; STAGING_PIECE_BYTES];
        let count = read(&mut piece)?;
        piece.truncate(count);
        Ok::<_, io::Error>(Bytes::from(piece))
    });
    let piece = read.await??;
    if piece.is_empty() { Err(io::Error::other("the staged body is truncated")) } else { Ok(piece) }
}

/// The file is not verified here: the receivers compare its bytes with the hash of those that arrived.
async fn push_staged(head: &[u8], staged: &Arc<StagedBody>, push: &mut Push) -> io::Result<()> {
    let first = Bytes::from([head, staged.in_memory().get(head.len()..).unwrap_or_default()].concat());
    push.write(&first).await;
    let mut offset = first.len() as u64;
    while offset < staged.size() && !push.is_idle() {
        let staged = Arc::clone(staged);
        let piece = read_piece(move |into| staged.read_at(offset, into)).await?;
        offset += piece.len() as u64;
        push.write(&piece).await;
    }
    Ok(())
}

/// The start of a body with its whole header, if that is in memory.
pub fn header_in_memory(bodies: &Bodies, body: &BodyRef) -> Option<Bytes> {
    let has_header = |bytes: &Bytes| bytes.windows(4).any(|window| window == b"\r\n\r\n");
    body.inline.clone().or_else(|| bodies.cached_beginning(&body.hash).filter(has_header))
}

/// The first `bytes_max` bytes of a body. Blocks on the disk.
///
/// # Errors
/// When they cannot be read.
pub fn beginning(body: &BodyReader, bytes_max: usize) -> io::Result<Vec<u8>> {
    let size = usize::try_from(body.len()).unwrap_or(usize::MAX).min(bytes_max);
    let mut bytes = vec![0; size];
    let mut filled = 0;
    while filled < size {
        let count = body.read_at(filled as u64, bytes.get_mut(filled..).unwrap_or_default())?;
        if count == 0 {
            break;
        }
        filled += count;
    }
    bytes.truncate(filled);
    Ok(bytes)
}

fn lost() -> io::Error {
    io::Error::other("the body was lost when a write failed")
}

#[cfg(test)]
mod tests {
    use super::*;
    use storage::{Options, Store};

    async fn write(bodies: &Arc<Bodies>, pieces: &Pieces, bytes: &[u8], as_file: bool) -> BodyRef {
        let push = || std::future::ready(Push::empty());
        let mut body = BodyWriter::new(bodies, pieces);
        for chunk in bytes.chunks(10_000) {
            body.write(chunk, push).await.unwrap();
        }
        assert_eq!(body.size(), bytes.len() as u64);
        if as_file { body.finish_as_file(push).await.unwrap() } else { body.finish(push).await.unwrap() }
    }

    async fn below_a_head(bodies: &Arc<Bodies>, pieces: &Pieces, bytes: &[u8]) {
        let push = || std::future::ready(Push::empty());
        let mut body = BodyWriter::below_head(bodies, pieces);
        for chunk in bytes.chunks(10_000) {
            body.write(chunk, push).await.unwrap();
        }
        let end = bytes.len() as u64 + 3;
        let read = body
            .inspect(b"top".to_vec(), move |source, _| protocols_base::mime::read_range(source, 0..end, usize::MAX));
        assert!(read.await.unwrap().unwrap() == [b"top", bytes].concat());
        let head = Head { fields: b"A: b\r\n".to_vec(), filled: [b'h'; HEAD_BYTES] };
        let whole = body.finish_below(head, push).await.unwrap();
        let top = if whole.inline.is_some() { &b"A: b\r\n"[..] } else { &[b'h'; HEAD_BYTES] };
        let expected = [top, bytes].concat();
        assert_eq!((whole.hash.0, whole.size), (*blake3::hash(&expected).as_bytes(), expected.len() as u64));
        if whole.inline.is_none() {
            assert!(bodies.cached_beginning(&whole.hash).unwrap() == expected[..storage::limits::BEGINNING_BYTES]);
            assert!(header_in_memory(bodies, &whole).is_none(), "the header does not end there");
        }
        assert!(whole.inline.is_none_or(|inline| inline == expected));
    }

    #[tokio::test]
    async fn a_body_has_the_bytes_that_came_whatever_its_size() {
        let data = tempfile::tempdir().unwrap();
        let options = Options {
            data: data.path().join("data"),
            decode: Arc::new(cluster::decode_record),
            progress: Box::new(|_, _| {}),
            block_cache_bytes: None,
            witness: false,
        };
        let store = Store::open(options).unwrap();
        let (bodies, small_pieces) = (store.bodies(), Pieces::new(0, 0, 16 * 1024));
        for size in [0, 1, INLINE_BODY_BYTES_MAX, INLINE_BODY_BYTES_MAX + 1, 3 * STAGING_PIECE_BYTES + 1] {
            let bytes: Vec<u8> = (0..size).map(|at| (at % 251) as u8).collect();
            let mut whole = bodies.stage();
            whole.write(&bytes).unwrap();
            let expected = whole.finish().unwrap();
            for pieces in [&Pieces::default(), &small_pieces] {
                assert_eq!(write(&bodies, pieces, &bytes, false).await, expected);
                let file = write(&bodies, pieces, &bytes, true).await;
                assert_eq!(file, BodyRef { inline: None, ..expected.clone() });
                assert_eq!(bodies.open_here(&file.hash).unwrap().hash().unwrap(), file.hash);
                below_a_head(&bodies, pieces, &bytes).await;
            }
        }
        store.close().unwrap();
    }
}
