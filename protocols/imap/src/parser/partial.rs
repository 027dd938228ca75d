//! A part of a list of messages (RFC 9394): `1:500` are the first ones, `-1:-100` the last ones.

use super::cursor::{Cursor, Parsed};
use std::fmt;
use std::ops::Range;

/// See the module.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartialRange {
    /// As written, which may be the greater one.
    ends: (u32, u32),
    from_last: bool,
}

impl PartialRange {
    /// ```text
    /// partial-range = nz-number ":" nz-number / MINUS nz-number ":" MINUS nz-number
    /// ```
    pub fn parse(cursor: &mut Cursor<'_>) -> Parsed<PartialRange> {
        let from_last = cursor.skip(b'-');
        let first = cursor.nonzero()?;
        cursor.expect(b':', "Expected a range")?;
        if from_last {
            cursor.expect(b'-', "Both ends of a range count from the same side")?;
        }
        Ok(PartialRange { ends: (first, cursor.nonzero()?), from_last })
    }

    /// The places that it names in a list of so many messages.
    pub fn places(&self, count: usize) -> Range<usize> {
        let (first, last) = (self.ends.0.min(self.ends.1) as usize, self.ends.0.max(self.ends.1) as usize);
        if self.from_last {
            count.saturating_sub(last)..(count + 1).saturating_sub(first)
        } else {
            (first - 1).min(count)..last.min(count)
        }
    }
}

impl fmt::Display for PartialRange {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.from_last { "-" } else { "" };
        write!(out, "{sign}{}:{sign}{}", self.ends.0, self.ends.1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_counts_from_the_first_or_from_the_last() {
        let places = |text: &str, count| {
            let range = PartialRange::parse(&mut Cursor::new(text.as_bytes())).unwrap();
            assert_eq!(range.to_string(), text);
            range.places(count)
        };
        for (text, count, expected) in [
            ("1:3", 5, 0..3),
            ("3:1", 5, 0..3),
            ("4:9", 5, 3..5),
            ("6:9", 5, 5..5),
            ("-1:-2", 5, 3..5),
            ("-9:-4", 5, 0..2),
            ("-6:-9", 5, 0..0),
            ("1:4294967295", 0, 0..0),
        ] {
            assert_eq!(places(text, count), expected, "{text}");
        }
        for bad in ["", "0:1", "1", "1:-2", "-1:2", "1:*", "--1:-2"] {
            assert!(PartialRange::parse(&mut Cursor::new(bad.as_bytes())).is_err(), "{bad}");
        }
    }
}
