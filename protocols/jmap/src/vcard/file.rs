//! A file of vCards as text, and where each card is in it.

use super::Unreadable;
use encoding_rs::{Encoding, WINDOWS_1252};
use std::borrow::Cow;
use std::ops::Range;

/// The text of a file: UTF-8 (RFC 6350 section 3.1), UTF-16 with a byte order mark, or what older programs on Windows write.
pub fn decode(file: &[u8]) -> Cow<'_, str> {
    if let Some((encoding, length)) = Encoding::for_bom(file) {
        return encoding.decode_without_bom_handling(&file[length..]).0;
    }
    match std::str::from_utf8(file) {
        Ok(text) => Cow::Borrowed(text),
        Err(_) => WINDOWS_1252.decode_without_bom_handling(file).0,
    }
}

/// The cards, in order. What is between them is no card. Cards within cards (`AGENT` of RFC 2426 section 3.5.4) belong to the outer one.
pub fn cut(text: &str) -> Vec<Result<Range<usize>, Unreadable>> {
    let (mut cards, mut start, mut depth, mut at, mut is_agent) = (Vec::new(), 0, 0_usize, 0, false);
    for line in text.split_inclusive('\n') {
        let word = line.trim();
        if word.eq_ignore_ascii_case("BEGIN:VCARD") {
            if depth > 0 && !is_agent {
                cards.push(Err(Unreadable::NoEnd));
                depth = 0;
            }
            if depth == 0 {
                start = at;
            }
            depth += 1;
        } else if word.eq_ignore_ascii_case("END:VCARD") && depth > 0 {
            depth -= 1;
            if depth == 0 {
                cards.push(Ok(start..at + line.len()));
            }
        }
        is_agent = word.get(..5).is_some_and(|name| name.eq_ignore_ascii_case("AGENT")) && word.ends_with(':');
        at += line.len();
    }
    if depth > 0 {
        cards.push(Err(Unreadable::NoEnd));
    }
    cards
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cards_are_found_in_what_is_no_card() {
        let text = "x\r\nBEGIN:VCARD\r\nFN:a\r\nEND:VCARD\r\n\r\nbegin:vcard\nAGENT:\nBEGIN:VCARD\nEND:VCARD\nFN:b\nend:vcard \
                    \nBEGIN:VCARD\nFN:c\nBEGIN:VCARD\nFN:d\nEND:VCARD\nEND:VCARD\nBEGIN:VCARD";
        let cards = cut(text).into_iter().map(|card| card.map(|range| text[range].lines().count()));
        assert_eq!(cards.collect::<Vec<_>>(), [Ok(3), Ok(6), Err(Unreadable::NoEnd), Ok(3), Err(Unreadable::NoEnd)]);
        assert!(cut("").is_empty());
    }

    #[test]
    fn texts_of_older_programs_are_read() {
        let utf_16: Vec<u8> = "\u{feff}Jörg".encode_utf16().flat_map(u16::to_le_bytes).collect();
        for file in [b"J\xc3\xb6rg".as_slice(), b"\xef\xbb\xbfJ\xc3\xb6rg", b"J\xf6rg", &utf_16] {
            assert_eq!(decode(file), "Jörg");
        }
    }
}
