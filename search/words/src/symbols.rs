//! Symbols that people search for: emoji, currency signs and the like, and the signs of names such as `C++` and `C#`.

use crate::WORD_BYTES_MAX;
use crate::script::is_unspaced;
use std::ops::Range;
use unicode_normalization::UnicodeNormalization;
use unicode_properties::{GeneralCategory, UnicodeGeneralCategory};

/// Finds the next symbol at or behind `from` and appends its term. No term begins like a word, so that no prefix finds one.
pub fn next_symbol(text: &str, mut from: usize, term: &mut String) -> Option<Range<usize>> {
    loop {
        let start = from + next_candidate(text.as_bytes().get(from..)?)?;
        let mut characters = text.get(start..)?.chars();
        let first = characters.next()?;
        from = start + first.len_utf8();
        if matches!(first, '#' | '+') {
            if let Some(name) = signed_name(text, start, term) {
                return Some(name);
            }
        } else if is_symbol(first) {
            match first {
                '\u{ff00}'..='\u{ffef}' => term.extend(first.nfkc()),
                _ => term.push(first),
            }
            if let Some(second) = characters.next().filter(|second| is_flag_half(first) && is_flag_half(*second)) {
                term.push(second);
                from += second.len_utf8();
            }
            return Some(start..from);
        }
    }
}

/// The first byte with which a symbol may begin. Blocks are tested without branches, so that the test is vectorised.
fn next_candidate(bytes: &[u8]) -> Option<usize> {
    const BLOCK: usize = 16;
    let may_begin = |byte: &u8| (byte.wrapping_sub(b'#') <= b'$' - b'#') | (*byte == b'+') | (*byte >= 0xc2);
    let is_plain = |block: &&[u8; BLOCK]| !block.iter().fold(false, |any, byte| any | may_begin(byte));
    let skipped = BLOCK * bytes.as_chunks().0.iter().take_while(is_plain).count();
    Some(skipped + bytes.get(skipped..)?.iter().position(may_begin)?)
}

/// A word before `++`, or one letter before `#` or `+`. Behind longer words these divide, as in `ann+list` and `order#12`.
fn signed_name(text: &str, sign_start: usize, term: &mut String) -> Option<Range<usize>> {
    let (before, rest) = text.split_at_checked(sign_start)?;
    let sign = if rest.starts_with("++") { "++" } else { rest.get(..1)? };
    let (head, name) = before.split_at(before.trim_end_matches(|last: char| last.is_ascii_alphanumeric()).len());
    let is_name = name.ends_with(|last: char| last.is_ascii_alphabetic())
        && name.len() <= if sign == "++" { WORD_BYTES_MAX - sign.len() } else { 1 }
        && !head.ends_with(|last: char| last.is_alphanumeric() && !is_unspaced(last));
    is_name.then(|| {
        term.push_str(sign);
        term.push_str(&name.to_ascii_lowercase());
        head.len()..sign_start + sign.len()
    })
}

/// Modifiers, such as skin tones, are none: an emoji is found with any of them.
fn is_symbol(character: char) -> bool {
    use GeneralCategory::{CurrencySymbol, MathSymbol, OtherSymbol};
    // The letters of most texts need no look at the table.
    !matches!(character, '\u{f8}'..='\u{481}')
        && !is_unspaced(character)
        && matches!(character.general_category(), CurrencySymbol | MathSymbol | OtherSymbol)
        && !character.is_alphanumeric()
        // Full-width forms of ASCII are punctuation as ASCII is, but for the dollar sign.
        && !matches!(character, '\u{ff05}'..='\u{ff5e}')
}

/// Two regional indicators are one flag.
fn is_flag_half(character: char) -> bool {
    matches!(character, '\u{1f1e6}'..='\u{1f1ff}')
}
