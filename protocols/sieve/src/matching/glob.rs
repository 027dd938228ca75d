//! Patterns of `:matches` (RFC 5228 section 2.7.1). Wildcards take as little as possible (RFC 5229 section 3.2), and the work is counted:
//! it can be the product of both lengths.

use crate::run::{Halt, Work};
use std::ops::Range;

/// A part of a pattern.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Piece<T> {
    /// This one.
    Exactly(T),
    /// `?`
    One,
    /// `*`
    Some,
}

/// Reads a pattern. A backslash makes a wildcard plain, and means itself at the end.
pub(super) fn parse<T: Copy + PartialEq + From<u8>>(pattern: impl IntoIterator<Item = T>) -> Vec<Piece<T>> {
    let mut pieces = Vec::new();
    let mut characters = pattern.into_iter();
    while let Some(character) = characters.next() {
        pieces.push(if character == T::from(b'*') {
            Piece::Some
        } else if character == T::from(b'?') {
            Piece::One
        } else if character == T::from(b'\\') {
            Piece::Exactly(characters.next().unwrap_or(character))
        } else {
            Piece::Exactly(character)
        });
    }
    pieces
}

/// Whether the pattern covers the whole value, and what each wildcard stands for.
pub(super) fn find<T: Copy>(
    value: &[T],
    pattern: &[Piece<T>],
    same: impl Fn(T, T) -> bool,
    work: &mut Work,
) -> Result<Option<Vec<Range<usize>>>, Halt> {
    let mut begins_at = |part: &[Piece<T>], start: usize| {
        let Some(there) = value.get(start..start + part.len()) else { return Ok(false) };
        let fits = |(piece, character): (&Piece<T>, &T)| match piece {
            Piece::Exactly(wanted) => same(*wanted, *character),
            Piece::One | Piece::Some => true,
        };
        let equal = part.iter().zip(there).take_while(|pair| fits(*pair)).count();
        work.spend(equal + 1).map(|()| equal == part.len())
    };
    // Between two stars each part goes where it first fits; the last one ends with the value.
    let parts: Vec<&[Piece<T>]> = pattern.split(|piece| matches!(piece, Piece::Some)).collect();
    let (mut found, mut end) = (Vec::new(), 0);
    for (number, part) in parts.iter().enumerate() {
        let last_start = value.len().checked_sub(part.len()).filter(|start| *start >= end);
        let Some(last_start) = last_start else { return Ok(None) };
        let mut start = if number + 1 == parts.len() { last_start } else { end };
        if number == 0 && start != 0 {
            return Ok(None);
        }
        while !begins_at(part, start)? {
            if number == 0 || start >= last_start {
                return Ok(None);
            }
            start += 1;
        }
        if number > 0 {
            found.push(end..start);
        }
        let ones = part.iter().enumerate().filter(|(_, piece)| matches!(piece, Piece::One));
        found.extend(ones.map(|(place, _)| start + place..start + place + 1));
        end = start + part.len();
    }
    Ok(Some(found))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::sieve::WORK_MAX;

    fn matched(value: &str, pattern: &str) -> Option<Vec<String>> {
        let found = find(value.as_bytes(), &parse(pattern.bytes()), |a, b| a == b, &mut Work::default()).unwrap();
        found.map(|ranges| ranges.into_iter().map(|range| value[range].to_owned()).collect())
    }

    #[test]
    fn wildcards_take_as_little_as_possible() {
        let cases: [(&str, &str, Option<&[&str]>); 16] = [
            ("coyote@ACME.Example.com", "coyote@**.com", Some(&["", "ACME.Example"])),
            ("[acme-users] [fwd] version 1.0 is out", "[*] *", Some(&["acme-users", "[fwd] version 1.0 is out"])),
            ("a.b.c", "*.*", Some(&["a", "b.c"])),
            ("a.b.c", "*.?", Some(&["a.b", "c"])),
            ("Dovecot build", "*????? build", Some(&["Do", "v", "e", "c", "o", "t"])),
            ("", "", Some(&[])),
            ("", "*", Some(&[""])),
            ("", "?", None),
            ("X", "*?X", None),
            ("ab", "a", None),
            ("ab", "b", None),
            ("ab", "a*a", None),
            ("aba", "ab*ba", None),
            ("a*c", "a\\*c", Some(&[])),
            ("abc", "a\\*c", None),
            ("a\\", "*\\", Some(&["a"])),
        ];
        for (value, pattern, expected) in cases {
            let expected = expected.map(|texts| texts.iter().map(|text| (*text).to_owned()).collect());
            assert_eq!(matched(value, pattern), expected, "{value:?} {pattern:?}");
        }
    }

    #[test]
    fn a_hostile_pattern_is_given_up() {
        let (value, pattern) = ("a".repeat(10_000), format!("*{}b*", "a".repeat(5_000)));
        // What is left covers the sum of both lengths many times, but not their product.
        let mut work = Work::default();
        assert!(work.spend(WORK_MAX as usize - 1_000_000).is_ok());
        let found = find(value.as_bytes(), &parse(pattern.bytes()), |a, b| a == b, &mut work);
        assert!(matches!(found, Err(Halt::Error(_))));
    }
}
