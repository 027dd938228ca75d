//! FUZZY (RFC 6203): texts are searched by words, as JMAP does it. Other keys are compared exactly (section 5).

use super::search::SearchKey;
use words::{Field, Phrase};

/// A single key as an argument of `FUZZY`.
pub(super) fn fuzzy(key: SearchKey) -> SearchKey {
    let (field, text) = match &key {
        SearchKey::Envelope(name, text) | SearchKey::Header(name, text) => match field(name) {
            Some(field) => (Some(field), text),
            None => return key,
        },
        SearchKey::Body(text) => (Some(Field::Body), text),
        SearchKey::Text(text) => (None, text),
        _ => return key,
    };
    let phrases = Phrase::parse(text);
    // Punctuation alone is no word, and the empty string is in every text.
    if phrases.iter().all(|phrase| phrase.words.is_empty()) { key } else { SearchKey::Words(field, phrases) }
}

fn field(name: &str) -> Option<Field> {
    Some(match name.to_ascii_uppercase().as_str() {
        "FROM" => Field::From,
        "TO" => Field::To,
        "CC" => Field::Cc,
        "BCC" => Field::Bcc,
        "SUBJECT" => Field::Subject,
        _ => return None,
    })
}
