//! A message of which a script has replaced parts: pieces of the one that came, and new ones.

use crate::outcome::Piece;
use protocols_base::mime::ReadAt;
use std::io;
use std::ops::Range;

/// See the module.
pub(crate) struct Patched<'a> {
    original: &'a mut dyn ReadAt,
    pieces: Vec<Piece>,
}

impl<'a> Patched<'a> {
    /// A message as it came; it has `size` octets.
    pub(super) fn new(original: &'a mut dyn ReadAt, size: u64) -> Patched<'a> {
        Patched { original, pieces: vec![Piece::Original(0..size)] }
    }

    /// Octets of the message as it is now.
    pub(super) fn size(&self) -> u64 {
        self.pieces.iter().map(Piece::length).sum()
    }

    /// The pieces of a range.
    pub(super) fn cut(&self, range: Range<u64>) -> Vec<Piece> {
        let (mut start, mut found) = (0, Vec::new());
        for piece in &self.pieces {
            let end = start + piece.length();
            let (from, to) = (range.start.max(start), range.end.min(end));
            if from < to {
                found.push(piece.part(from - start..to - start));
            }
            start = end;
        }
        found
    }

    /// Puts new octets in the place of a range.
    pub(super) fn replace(&mut self, range: Range<u64>, octets: Vec<u8>) {
        let mut pieces = self.cut(0..range.start);
        pieces.push(Piece::New(octets.into()));
        pieces.extend(self.cut(range.end..self.size()));
        self.pieces = pieces;
    }

    /// Replaces all of it.
    pub(super) fn set(&mut self, pieces: Vec<Piece>) {
        self.pieces = pieces;
    }
}

impl Piece {
    fn length(&self) -> u64 {
        match self {
            Piece::Original(range) => range.end.saturating_sub(range.start),
            Piece::New(octets) => octets.len() as u64,
        }
    }

    fn part(&self, range: Range<u64>) -> Piece {
        match self {
            Piece::Original(whole) => Piece::Original(whole.start + range.start..whole.start + range.end),
            Piece::New(octets) => {
                let part = octets.get(range.start as usize..range.end as usize).unwrap_or_default();
                Piece::New(part.into())
            }
        }
    }
}

impl ReadAt for Patched<'_> {
    fn read_at(&mut self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        let mut start = 0;
        for piece in &self.pieces {
            let end = start + piece.length();
            if offset < end {
                let length = usize::try_from(end - offset).unwrap_or(usize::MAX).min(buffer.len());
                let buffer = buffer.get_mut(..length).unwrap_or_default();
                return match piece {
                    Piece::Original(range) => self.original.read_at(range.start + offset - start, buffer),
                    Piece::New(octets) => {
                        let mut octets: &[u8] = octets;
                        octets.read_at(offset - start, buffer)
                    }
                };
            }
            start = end;
        }
        Ok(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_base::mime::read_range;

    #[test]
    fn ranges_are_replaced_one_after_another() {
        let mut original: &[u8] = b"0123456789";
        let mut message = Patched::new(&mut original, 10);
        message.replace(2..4, b"abc".to_vec());
        assert_eq!(read_range(&mut message, 0..11, 99).unwrap(), b"01abc456789");
        message.replace(4..6, b"".to_vec());
        message.replace(9..9, b"!".to_vec());
        assert_eq!(message.size(), 10);
        assert_eq!(read_range(&mut message, 0..10, 99).unwrap(), b"01ab56789!");
        assert_eq!(message.cut(3..6), [Piece::New((*b"b").into()), Piece::Original(5..7)]);
    }
}
