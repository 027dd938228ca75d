//! Splits text into hashed words, for messages and for the phrases of the tables alike.

/// Stands for a number of any length but three.
const NUMBER: u64 = hash(b"0");
/// Stands for three digits, so that phrases can describe large sums and telephone numbers.
const THREE_DIGITS: u64 = hash(b"000");
/// Stands for the sign of any currency.
const CURRENCY: u64 = hash(b"$");

/// How many ASCII letters a text has.
#[derive(Clone, Copy, Default)]
pub struct Letters {
    pub all: usize,
    pub capitals: usize,
}

/// Extends a hash, that of a word by a character or that of a phrase by a word.
pub const fn extend(hash: u64, next: u64) -> u64 {
    (hash.rotate_left(23) ^ next).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

const fn hash(mut word: &[u8]) -> u64 {
    let mut hash = 0;
    while let [byte, rest @ ..] = word {
        (hash, word) = (extend(hash, *byte as u64), rest);
    }
    hash
}

/// Visits each run of letters in lower case, each run of digits, each currency sign and each `%`.
pub fn split(text: &str, letters: &mut Letters, mut visit: impl FnMut(u64)) {
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let (word, length) = match first {
            '0'..='9' => {
                let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
                (Some(if digits == 3 { THREE_DIGITS } else { NUMBER }), digits)
            }
            '$' | '€' | '£' | '¥' => (Some(CURRENCY), first.len_utf8()),
            '%' => (Some(hash(b"%")), 1),
            _ if first.is_alphabetic() => word(rest, letters),
            _ => (None, first.len_utf8()),
        };
        word.into_iter().for_each(&mut visit);
        rest = rest.get(length..).unwrap_or_default();
    }
}

/// The hash and the octets of the letters that a text begins with.
fn word(text: &str, letters: &mut Letters) -> (Option<u64>, usize) {
    let (mut hash, mut length) = (0, 0);
    for byte in text.bytes().take_while(u8::is_ascii_alphabetic) {
        (hash, length) = (extend(hash, u64::from(byte | 0x20)), length + 1);
        letters.capitals += usize::from(byte < b'a');
    }
    letters.all += length;
    if text.as_bytes().get(length).is_some_and(|byte| !byte.is_ascii()) {
        for letter in text.get(length..).unwrap_or_default().chars().take_while(|letter| letter.is_alphabetic()) {
            hash = letter.to_lowercase().fold(hash, |hash, lower| extend(hash, u64::from(lower)));
            length += letter.len_utf8();
        }
    }
    (Some(hash), length)
}
