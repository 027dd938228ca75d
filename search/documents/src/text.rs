//! Passes extracted text on, up to its limit, with a line feed wherever the layout separates words.

use crate::Error;
use crate::limits::TEXT_BYTES_MAX;
use words::wraps_anywhere;

const SOFT_HYPHEN: char = '\u{ad}';

/// What lies between two pieces of text.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Gap {
    /// They belong to one word.
    None,
    /// A distance on a page. It separates words, except in scripts without spaces.
    Distance,
    /// The end of a paragraph, cell or the like.
    Break,
}

pub struct Text<'a> {
    output: &'a mut dyn FnMut(&str),
    bytes_left: usize,
    last: Option<char>,
    gap: Gap,
}

impl<'a> Text<'a> {
    pub fn new(output: &'a mut dyn FnMut(&str)) -> Text<'a> {
        Text { output, bytes_left: TEXT_BYTES_MAX, last: None, gap: Gap::None }
    }

    pub fn separate(&mut self, gap: Gap) {
        self.gap = self.gap.max(gap);
    }

    pub fn push(&mut self, text: &str) -> Result<(), Error> {
        for piece in text.split([SOFT_HYPHEN, '\0']) {
            let Some(first) = piece.chars().next() else { continue };
            let is_apart = match (std::mem::replace(&mut self.gap, Gap::None), self.last) {
                (Gap::None, _) | (_, None) => false,
                (Gap::Distance, Some(last)) => !(wraps_anywhere(last) && wraps_anywhere(first)),
                (Gap::Break, Some(_)) => true,
            };
            if is_apart {
                self.write("\n")?;
            }
            self.write(piece)?;
            self.last = piece.chars().next_back();
        }
        Ok(())
    }

    fn write(&mut self, piece: &str) -> Result<(), Error> {
        let end = piece.floor_char_boundary(self.bytes_left);
        (self.output)(&piece[..end]);
        self.bytes_left -= end;
        if end == piece.len() { Ok(()) } else { Err(Error::TooLarge) }
    }
}
