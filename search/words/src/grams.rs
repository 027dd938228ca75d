//! Which sequences of three bytes a text has: a text without those of a string does not contain the string. The full-text index keeps
//! them to find the messages that may contain one anywhere, within words too.
//!
//! Both sides are bytes that were folded alike, so that nothing here depends on languages or on where words end. Sequences with
//! ASCII characters that are no letters or digits are left out.

use serde::{Deserialize, Serialize};
use std::iter;

/// Sequences of ASCII letters and digits; each has its own number.
const PLAIN: u32 = 36 * 36 * 36;
/// Numbers that all other sequences share.
const SHARED_BITS: u32 = 16;
/// Between texts.
const BORDER: u8 = b' ';
/// The length of the bitmap.
const WORDS: usize = Grams::ANYTHING as usize / 64 + 1;

/// Bytes that are classified at once: one for each bit of a mask.
const BLOCK: usize = 64;

const DIGIT: u32 = 0x3f;
const NOT_ASCII: u32 = 0x40;
const SEPARATOR: u32 = 0x80;
/// For each byte its value as a digit of base 36, or one of the two flags.
static CLASSES: [u32; 256] = {
    let (mut table, mut byte) = ([SEPARATOR; 256], u8::MAX);
    while byte > 0 {
        table[byte as usize] = match byte {
            b'0'..=b'9' => (byte - b'0') as u32,
            b'a'..=b'z' => (byte - b'a') as u32 + 10,
            0x80.. => NOT_ASCII,
            _ => SEPARATOR,
        };
        byte -= 1;
    }
    table
};

/// A set of sequences, in 14 KiB at most.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grams {
    bits: Vec<u64>,
    before: [u8; 2],
}

impl Grams {
    /// The greatest number, which a text has that may contain anything.
    pub const ANYTHING: u32 = PLAIN + (1 << SHARED_BITS);

    /// The sequences of a text.
    pub fn of(folded: &[u8]) -> Grams {
        let mut grams = Grams::default();
        grams.push(folded);
        grams
    }

    /// Those of a text that cannot be read: it may contain anything.
    pub fn of_unknown() -> Grams {
        let mut grams = Grams::of(&[]);
        grams.bits[WORDS - 1] = 1 << (Grams::ANYTHING % 64);
        grams
    }

    /// Adds the next piece of a text.
    pub fn push(&mut self, folded: &[u8]) {
        self.bits.resize(WORDS, 0);
        let mut block = [0; BLOCK + 2];
        for piece in folded.chunks(BLOCK) {
            block[..2].copy_from_slice(&self.before);
            block[2..piece.len() + 2].copy_from_slice(piece);
            self.before = [block[piece.len()], block[piece.len() + 1]];
            if block[..piece.len() + 2].is_ascii() {
                add_ascii(&block, piece.len(), &mut self.bits);
            } else {
                add_any(&block[..piece.len() + 2], &mut self.bits);
            }
        }
    }

    /// Ends a text: what is added next is another one.
    pub fn end_text(&mut self) {
        self.before = [BORDER; 2];
    }

    /// Whether there are none: the text is too short.
    pub fn is_empty(&self) -> bool {
        self.bits.iter().all(|bits| *bits == 0)
    }

    /// The number of each, ascending.
    pub fn numbers(&self) -> impl Iterator<Item = u32> {
        let words = self.bits.iter().copied().zip(0_u32..).filter(|(bits, _)| *bits != 0);
        words.flat_map(|(mut bits, word)| {
            iter::from_fn(move || {
                let bit = (bits != 0).then(|| bits.trailing_zeros())?;
                bits &= bits - 1;
                Some(word * 64 + bit)
            })
        })
    }

    /// Whether a text with these may contain a string with those.
    pub fn may_contain(&self, string: &Grams) -> bool {
        let has = |at: usize| self.bits.get(at).copied().unwrap_or(0);
        let is_unknown = has(Grams::ANYTHING as usize / 64) >> (Grams::ANYTHING % 64) & 1 == 1;
        is_unknown || string.bits.iter().enumerate().all(|(at, bits)| bits & !has(at) == 0)
    }
}

/// Adds the first `count` sequences of ASCII text. The first two loops are vectorised, and the last one skips the half of
/// the sequences that have a separator.
fn add_ascii(block: &[u8; BLOCK + 2], count: usize, bits: &mut [u64]) {
    const NONE: u8 = 0x80;
    let mut digits = [0_u8; BLOCK + 2];
    for (digit, byte) in digits.iter_mut().zip(block) {
        let (number, letter) = (byte.wrapping_sub(b'0'), byte.wrapping_sub(b'a'));
        let other = if letter < 26 { letter.wrapping_add(10) } else { NONE };
        *digit = if number < 10 { number } else { other };
    }
    let (mut numbers, mut are_plain) = ([0_u16; BLOCK], [0_u8; BLOCK]);
    for (at, (number, is_plain)) in numbers.iter_mut().zip(&mut are_plain).enumerate() {
        let (high, middle, low) = (digits[at], digits[at + 1], digits[at + 2]);
        *number = (u16::from(high & !NONE) * 36 + u16::from(middle & !NONE)) * 36 + u16::from(low & !NONE);
        *is_plain = u8::from((high | middle | low) & NONE == 0);
    }
    // The product gathers the lowest bits of eight bytes in its highest byte.
    let gather = |bytes: &[u8; 8]| u64::from_le_bytes(*bytes).wrapping_mul(0x0102_0408_1020_4080) >> 56;
    let mut mask = are_plain.as_chunks::<8>().0.iter().rev().fold(0_u64, |mask, bytes| mask << 8 | gather(bytes));
    mask &= u64::MAX >> (BLOCK - count);
    while mask != 0 {
        let number = numbers[mask.trailing_zeros() as usize];
        bits[usize::from(number / 64)] |= 1 << (number % 64);
        mask &= mask - 1;
    }
}

/// Adds the sequences of any text.
fn add_any(text: &[u8], bits: &mut [u64]) {
    let [first, second, rest @ ..] = text else { return };
    let (mut first, mut second) = (*first, *second);
    let (mut high, mut middle) = (CLASSES[usize::from(first)], CLASSES[usize::from(second)]);
    for &third in rest {
        let low = CLASSES[usize::from(third)];
        let kinds = (high | middle | low) & !DIGIT;
        let number = if kinds == NOT_ASCII {
            shared([first, second, third])
        } else {
            ((high & DIGIT) * 36 + (middle & DIGIT)) * 36 + (low & DIGIT)
        };
        // No branch on the borders of words, which a processor cannot predict.
        bits[number as usize / 64] |= u64::from(kinds & SEPARATOR == 0) << (number % 64);
        (first, second, high, middle) = (second, third, middle, low);
    }
}

/// The number of a sequence that is not ASCII, by multiplicative (Fibonacci) hashing.
fn shared([first, second, third]: [u8; 3]) -> u32 {
    PLAIN + (u32::from_be_bytes([0, first, second, third]).wrapping_mul(0x9e37_79b1) >> (32 - SHARED_BITS))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn a_text_may_contain_what_its_sequences_allow() {
        let text = Grams::of("the invoice of jörg, 東京都".as_bytes());
        for (string, expected) in [
            ("voice", true),
            ("invoices", false),
            ("e i", true),
            ("jör", true),
            ("京", true),
            ("大", false),
            ("x", true),
        ] {
            assert_eq!(text.may_contain(&Grams::of(string.as_bytes())), expected, "{string}");
        }
        assert!(Grams::of(b"a-b cd").is_empty());
        assert!(Grams::of_unknown().may_contain(&Grams::of(b"invoice")));
        assert!(Grams::of_unknown().numbers().eq([Grams::ANYTHING]));
    }

    #[test]
    fn texts_are_apart() {
        let mut grams = Grams::of(b"ab");
        grams.end_text();
        grams.push(b"cde");
        assert_eq!(grams.numbers().count(), 1);
    }

    proptest! {
        #[test]
        fn ascii_has_the_sequences_of_any_text(text in "([ -~]{1,9}|[a-z0-9]{1,90}|[é\0]){0,20}") {
            let mut expected = vec![0; WORDS];
            add_any(format!("  {text}").as_bytes(), &mut expected);
            prop_assert_eq!(Grams::of(text.as_bytes()).bits, expected);
        }

        #[test]
        fn a_text_may_contain_each_of_its_parts(text in "\\PC{0,40}", cuts in any::<[prop::sample::Index; 3]>()) {
            let mut cuts = cuts.map(|cut| cut.index(text.len() + 1));
            cuts.sort_unstable();
            let (mut grams, bytes) = (Grams::default(), text.as_bytes());
            grams.push(&bytes[..cuts[1]]);
            grams.push(&bytes[cuts[1]..]);
            prop_assert!(grams.may_contain(&Grams::of(&bytes[cuts[0]..cuts[2]])));
        }
    }
}
