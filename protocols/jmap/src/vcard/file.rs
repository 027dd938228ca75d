//! A file of vCards as text, and where each card is in it.

use super::Unreadable;
use model::limits::OBJECTS_PER_KIND_MAX;
use protocols_base::text;
use std::ops::Range;

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// A file with its UTF-16 converted to UTF-8 and each line ended by LF or CRLF. Other character sets stay, because
/// each card may have its own.
pub fn normalize(file: &[u8]) -> Vec<u8> {
    let mut bytes = if text::is_utf16(file) {
        from_utf_16(file)
    } else {
        file.strip_prefix(BYTE_ORDER_MARK).unwrap_or(file).to_vec()
    };
    // DOS ends a file with Ctrl-Z.
    bytes.pop_if(|last| *last == 0x1a);
    let first_end = bytes.iter().skip_while(|octet| !b"\r\n".contains(octet)).find(|octet| **octet != b'\r');
    if first_end != Some(&b'\n') {
        bytes.iter_mut().filter(|octet| **octet == b'\r').for_each(|octet| *octet = b'\n');
    }
    bytes
}

/// Stops converting where `cat` has appended cards in another character set.
fn from_utf_16(file: &[u8]) -> Vec<u8> {
    const BEGIN: &[u8] = b"BEGIN:VCARD";
    let end = file.windows(BEGIN.len()).position(|word| word.eq_ignore_ascii_case(BEGIN));
    let (wide, rest) = file.split_at(end.unwrap_or(file.len()));
    let joint = if rest.is_empty() { "" } else { "\n" };
    [text::decode(wide).text.as_bytes(), rest].join(joint.as_bytes())
}

/// The lines, also where `cat` has put a byte order mark before one, or a card right after an `END:VCARD`.
fn lines(file: &[u8]) -> impl Iterator<Item = &[u8]> {
    const END: &[u8] = b"END:VCARD";
    file.split_inclusive(|octet| *octet == b'\n').flat_map(|line| {
        let is_end = line.get(..END.len()).is_some_and(|start| start.eq_ignore_ascii_case(END));
        let (end, rest) = line.split_at(if is_end { END.len() } else { 0 });
        let (mark, rest) = rest.split_at(if rest.starts_with(BYTE_ORDER_MARK) { BYTE_ORDER_MARK.len() } else { 0 });
        [end, mark, rest].into_iter().filter(|piece| !piece.is_empty())
    })
}

/// The cards in order, each with what is wrong with its frame; one more at most than an account can have. What is
/// between them is no card. Cards within cards (`AGENT` of RFC 2426 section 3.5.4) belong to the outer one.
pub fn cut(file: &[u8]) -> Vec<(Range<usize>, Option<Unreadable>)> {
    let (mut cards, mut start, mut depth, mut at, mut is_agent) = (Vec::new(), 0, 0_usize, 0, false);
    for line in lines(file) {
        let word = line.trim_ascii();
        if word.eq_ignore_ascii_case(b"BEGIN:VCARD") {
            if depth > 0 && !is_agent {
                cards.push((start..at, Some(Unreadable::NoEnd)));
                depth = 0;
            }
            if depth == 0 {
                start = at;
            }
            depth += 1;
        } else if word.eq_ignore_ascii_case(b"END:VCARD") {
            if depth <= 1 {
                cards.push((start..at + line.len(), (depth == 0).then_some(Unreadable::Broken)));
                start = at + line.len();
            }
            depth = depth.saturating_sub(1);
        } else if depth == 0 && memchr::memmem::find(word, b"E\0N\0D\0:\0V\0C\0").is_some() {
            // A file in UTF-16 was appended.
            cards.push((at..at, Some(Unreadable::Broken)));
        }
        if cards.len() as u64 > OBJECTS_PER_KIND_MAX {
            return cards;
        }
        is_agent = word.get(..5).is_some_and(|name| name.eq_ignore_ascii_case(b"AGENT")) && word.ends_with(b":");
        at += line.len();
    }
    if depth > 0 {
        cards.push((start..at, Some(Unreadable::NoEnd)));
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
        let cards =
            cut(text.as_bytes()).into_iter().map(|(range, fault)| fault.map_or(Ok(text[range].lines().count()), Err));
        assert_eq!(
            cards.collect::<Vec<_>>(),
            [Ok(3), Ok(6), Err(Unreadable::NoEnd), Ok(3), Err(Unreadable::Broken), Err(Unreadable::NoEnd)]
        );
        assert!(cut(b"").is_empty());
    }

    #[test]
    fn unicode_becomes_utf_8_without_a_mark() {
        let utf_16: Vec<u8> = "\u{feff}Jörg".encode_utf16().flat_map(u16::to_le_bytes).collect();
        for file in [b"J\xc3\xb6rg".as_slice(), b"\xef\xbb\xbfJ\xc3\xb6rg", &utf_16] {
            assert_eq!(normalize(file), "Jörg".as_bytes());
        }
    }
}
