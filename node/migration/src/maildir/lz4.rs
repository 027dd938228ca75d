//! Dovecot's own framing of LZ4 (its `iostream-lz4.h`): a magic string, the size of the largest block, then blocks,
//! each behind its compressed length. Numbers have four bytes, big-endian.

use node_server::limits::MAILDIR_LZ4_BLOCK_BYTES_MAX;
use std::io::{self, BufRead, Cursor, Read};

/// Begins such a file.
pub const MAGIC: &[u8] = b"Dovecot-LZ4\x0d\x2a\x9b\xc5";

/// Decompresses one block at a time.
pub struct Decoder<R> {
    file: R,
    block_bytes_max: usize,
    block: Cursor<Vec<u8>>,
}

impl<R: BufRead> Decoder<R> {
    /// Reads the header of a file that begins with [`MAGIC`].
    pub fn new(mut file: R) -> io::Result<Decoder<R>> {
        file.read_exact(&mut [0; MAGIC.len()])?;
        Ok(Decoder { block_bytes_max: length(&mut file)?, file, block: Cursor::default() })
    }
}

impl<R: BufRead> Read for Decoder<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.block.fill_buf()?.is_empty() && !self.file.fill_buf()?.is_empty() {
            let mut compressed = vec![0; length(&mut self.file)?];
            self.file.read_exact(&mut compressed)?;
            let block = lz4_flex::block::decompress(&compressed, self.block_bytes_max).map_err(io::Error::other)?;
            self.block = Cursor::new(block);
        }
        self.block.read(into)
    }
}

fn length(file: &mut impl Read) -> io::Result<usize> {
    let mut bytes = [0; 4];
    file.read_exact(&mut bytes)?;
    match u32::from_be_bytes(bytes) as usize {
        length @ 1..=MAILDIR_LZ4_BLOCK_BYTES_MAX => Ok(length),
        length => Err(io::Error::other(format!("invalid block length {length}"))),
    }
}
