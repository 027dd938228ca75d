//! A queue of ascending positions in a file. Differences are stored as LEB128, about three bytes per message.

use protocols_base::mbox::Position;
use std::collections::VecDeque;

/// See the module.
#[derive(Clone, Default)]
pub struct Positions {
    bytes: VecDeque<u8>,
    pushed: Position,
    popped: Position,
}

impl Positions {
    pub fn push(&mut self, position: Position) {
        for mut number in [position.offset - self.pushed.offset, position.line - self.pushed.line] {
            while number >= 0x80 {
                self.bytes.push_back(number as u8 | 0x80);
                number >>= 7;
            }
            self.bytes.push_back(number as u8);
        }
        self.pushed = position;
    }

    fn pop_number(&mut self) -> Option<u64> {
        let byte = u64::from(self.bytes.pop_front()?);
        Some(if byte < 0x80 { byte } else { (byte & 0x7f) | (self.pop_number()? << 7) })
    }
}

impl Iterator for Positions {
    type Item = Position;

    fn next(&mut self) -> Option<Position> {
        self.popped.offset += self.pop_number()?;
        self.popped.line += self.pop_number()?;
        Some(self.popped)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn positions_come_back_also_beyond_four_gigabytes() {
        let all = [0, 127, 255, 20_000, 1 << 34].map(|offset| Position { offset, line: offset / 70 + 1 });
        let mut positions = Positions::default();
        all.iter().for_each(|position| positions.push(*position));
        assert_eq!(positions.collect::<Vec<_>>(), all);
    }
}
