//! The collation `i;unicode-casemap` (RFC 5051): texts are compared by the octets of their folded forms.

use unicode_normalization::UnicodeNormalization;

/// A text without case and decomposed.
pub fn unicode_casemap(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_uppercase();
    }
    // The parts of a composed letter may have a simple mapping where the letter has none.
    text.nfc().map(fold_character).nfkd().map(fold_character).collect()
}

/// The simple title case of a character (RFC 5051 section 2); those without one stay as they are.
pub fn fold_character(character: char) -> char {
    let mut upper = character.to_uppercase();
    match (upper.next(), upper.next()) {
        (Some(upper), None) => upper,
        _ => character,
    }
}
