//! Whether one stored message begins with another is decided by hashes, so that neither is held in memory. An IMAP
//! server sends 0x80 for a NUL of its file (RFC 9051 section 9, CHAR8), so those two bytes count as equal.

use blake3::{Hash, Hasher};
use node_server::admin::{ClientError, MessageItem, TransferClient};
use std::collections::BTreeSet;
use std::io::{self, Write};

/// The hashes of a message's first bytes, for each of the sizes up to its own. Empty if the node cannot read it.
pub fn beginnings(
    node: &mut TransferClient,
    item: &MessageItem,
    sizes: &BTreeSet<u64>,
) -> Result<Vec<Hash>, ClientError> {
    let mut into = Beginnings { sizes, hasher: Hasher::new(), length: 0, hashes: Vec::new() };
    match node.read(item, &mut into) {
        Ok(Ok(())) if into.length == item.size => Ok(into.hashes),
        Ok(_) | Err(ClientError::Node(_)) => Ok(Vec::new()),
        Err(error) => Err(error),
    }
}

/// Hashes a message as IMAP shows it, and keeps the hash at each of the sizes.
struct Beginnings<'a> {
    sizes: &'a BTreeSet<u64>,
    hasher: Hasher,
    length: u64,
    hashes: Vec<Hash>,
}

impl Write for Beginnings<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let next = self.sizes.range(self.length + 1..).next().copied().unwrap_or(u64::MAX);
        let room = usize::try_from(next - self.length).unwrap_or(usize::MAX);
        let shown: Vec<u8> = bytes.iter().take(room).map(|&byte| if byte == 0 { 0x80 } else { byte }).collect();
        self.hasher.update(&shown);
        self.length += shown.len() as u64;
        if self.length == next {
            self.hashes.push(self.hasher.finalize());
        }
        Ok(shown.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn beginnings_are_hashed_as_imap_shows_them_however_the_pieces_are_cut() {
        let sizes = BTreeSet::from([2, 5, 9]);
        for size in 1..=5 {
            let mut into = Beginnings { sizes: &sizes, hasher: Hasher::new(), length: 0, hashes: Vec::new() };
            b"ab\0cd".chunks(size).for_each(|piece| into.write_all(piece).unwrap());
            assert_eq!(into.hashes, [blake3::hash(b"ab"), blake3::hash(b"ab\x80cd")], "{size}");
        }
    }
}
