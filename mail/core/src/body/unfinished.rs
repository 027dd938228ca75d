//! Reads a body whose bytes have all arrived, before its top is written.

use super::{BodyWriter, lost};
use cluster::StagedBody;
use cluster::runtime::blocking;
use protocols_base::mime::ReadAt;
use std::io;

/// The parts of the message, in order.
struct Unfinished {
    header: Vec<u8>,
    staged: StagedBody,
    /// Bytes at the start of `staged` that are no part of it.
    reserved: u64,
    piece: Vec<u8>,
}

impl BodyWriter {
    /// Calls `read` on a blocking thread with `header` followed by the bytes so far, and their size.
    ///
    /// # Errors
    /// When the body is lost, as it is if `read` panics.
    pub async fn inspect<T: Send + 'static>(
        &mut self,
        header: Vec<u8>,
        read: impl FnOnce(&mut dyn ReadAt, u64) -> T + Send + 'static,
    ) -> io::Result<T> {
        let (staged, piece) = (self.staged.take().ok_or_else(lost)?, std::mem::take(&mut self.piece));
        let mut message = Unfinished { header, staged, reserved: self.reserved_bytes() as u64, piece };
        let in_memory = (message.header.len() + message.piece.len()) as u64;
        let size = (in_memory + message.staged.size()).saturating_sub(message.reserved);
        let (result, message) = blocking(move || (read(&mut message, size), message)).await?;
        (self.staged, self.piece) = (Some(message.staged), message.piece);
        Ok(result)
    }
}

impl ReadAt for Unfinished {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        let Some(below) = offset.checked_sub(self.header.len() as u64) else {
            return self.header.as_slice().read_at(offset, buffer);
        };
        let offset = below.saturating_add(self.reserved);
        match (offset.checked_sub(self.staged.size()), self.staged.in_memory()) {
            (Some(offset), _) => self.piece.as_slice().read_at(offset, buffer),
            (None, []) => self.staged.read_at(offset, buffer),
            (None, mut bytes) => bytes.read_at(offset, buffer),
        }
    }
}
