//! Turns a file that a user brings into text, for every importer. Excel and Outlook save in the code page of their
//! Windows and do not name it, so chardetng guesses it, for the file as a whole.
//!
//! A guess can be wrong, mostly when little of the file is beyond ASCII: a lone `Anaïs Benoît` passes for Baltic.
//! So callers report a [`Doubt`], take no password from such text, and derive ids from [`western`] instead.
//! Mail declares its charsets, and is decoded in [`crate::mime`].

use std::borrow::Cow;
use std::fmt;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8, WINDOWS_1252};

use crate::limits::text::GUESS_BYTES_MAX;

/// The text of a file.
#[derive(Debug)]
pub struct Decoded<'a> {
    /// Without the byte order mark.
    pub text: Cow<'a, str>,
    /// `None` for valid UTF-8 or UTF-16.
    pub doubt: Option<Doubt>,
}

/// Why the characters beyond ASCII may not be those that the author wrote. Displays as a note for the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// The file is not Unicode, and was read in this code page.
    Guessed(&'static Encoding),
    /// The file is Unicode, but for some bytes.
    Damaged(&'static Encoding),
}

impl fmt::Display for Doubt {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Doubt::Guessed(encoding) => write!(formatter, "the text is not UTF-8 and was read as {}", encoding.name()),
            Doubt::Damaged(encoding) => write!(formatter, "bytes that are not valid {} were replaced", encoding.name()),
        }
    }
}

/// Decodes by the byte order mark, or else by [`guess`].
pub fn decode(bytes: &[u8]) -> Decoded<'_> {
    let encoding = Encoding::for_bom(bytes).map_or_else(|| guess(bytes), |(marked, _)| marked);
    let (text, is_damaged) = encoding.decode_with_bom_removal(bytes);
    let is_unicode = encoding.output_encoding() == UTF_8;
    let doubt =
        if is_unicode { is_damaged.then_some(Doubt::Damaged(encoding)) } else { Some(Doubt::Guessed(encoding)) };
    Decoded { text, doubt }
}

/// UTF-8, or the most likely code page. For formats that must be parsed before they are decoded, as vCard 2.1.
pub fn guess(bytes: &[u8]) -> &'static Encoding {
    if is_mostly_utf8(bytes) {
        return UTF_8;
    }

    // Leading ASCII says nothing, except for two bytes of context.
    let rest = bytes.split_at(Encoding::ascii_valid_up_to(bytes).saturating_sub(2)).1;
    let (sample, unread) = rest.split_at(rest.len().min(GUESS_BYTES_MAX));
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(sample, unread.is_empty());
    detector.guess(None, Utf8Detection::Deny)
}

/// For chardetng one wrong byte rules UTF-8 out, but a title that was cut within a character must not garble a file.
fn is_mostly_utf8(bytes: &[u8]) -> bool {
    let wide = || bytes.utf8_chunks().flat_map(|chunk| chunk.valid().chars()).filter(|it| !it.is_ascii()).count();
    let wrong = || bytes.utf8_chunks().filter(|chunk| !chunk.invalid().is_empty()).count();
    str::from_utf8(bytes).is_ok() || wide() > wrong()
}

/// UTF-8, or else Windows-1252. Stored ids are derived from this reading, so it must never change: a rerun of an import
/// would double its contacts and events.
pub fn western(bytes: &[u8]) -> Cow<'_, str> {
    str::from_utf8(bytes).map_or_else(|_| WINDOWS_1252.decode_without_bom_handling(bytes).0, Cow::Borrowed)
}

/// As [`western`], for each line by itself.
pub fn western_lines(bytes: &[u8]) -> String {
    bytes.split_inclusive(|byte| *byte == b'\n').map(western).collect()
}

/// Whether the bytes begin with a byte order mark of UTF-16, and so cannot be split at the bytes of ASCII.
pub fn is_utf16(bytes: &[u8]) -> bool {
    Encoding::for_bom(bytes).is_some_and(|(encoding, _)| encoding != UTF_8)
}

/// What people save by mistake instead of text that [`decode`] can read, to follow "this is".
pub fn binary_kind(bytes: &[u8]) -> Option<&'static str> {
    match bytes {
        [b'P', b'K', 3, 4, ..] => Some("a ZIP archive or an office document (.xlsx, .ods, .docx)"),
        [0xd0, 0xcf, 0x11, 0xe0, ..] => Some("an office document (.xls, .doc)"),
        [0x1f, 0x8b, ..] => Some("compressed with gzip"),
        [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] => Some("UTF-32"),
        [0, ..] | [_, 0, ..] => Some("binary, or UTF-16 without a byte order mark"),
        _ => bytes.starts_with(b"{\\rtf1").then_some("rich text (RTF)"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use encoding_rs::{SHIFT_JIS, UTF_16LE, WINDOWS_1250, WINDOWS_1251};

    #[test]
    fn unicode_is_read_without_doubt() {
        let marked = "\u{feff}Jörg,鈴木";
        let files: [Vec<u8>; 4] = [
            "Jörg,鈴木".into(),
            marked.into(),
            marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        ];
        for file in files {
            let Decoded { text, doubt } = decode(&file);
            assert_eq!((&*text, doubt, binary_kind(&file)), ("Jörg,鈴木", None, None));
        }
    }

    #[test]
    fn a_code_page_is_guessed_and_named() {
        for (encoding, name) in [
            (WINDOWS_1252, "Jörg Müller"),
            (WINDOWS_1250, "Łukasz Wałęsa"),
            (WINDOWS_1251, "Иван Петров"),
            (SHIFT_JIS, "鈴木 花子"),
        ] {
            let table = format!("Name,Email\r\n{name},a@x.example\r\n");
            let file = encoding.encode(&table).0;
            let Decoded { text, doubt } = decode(&file);
            assert_eq!((&*text, doubt), (table.as_str(), Some(Doubt::Guessed(encoding))));
        }
    }

    #[test]
    fn a_wrong_byte_spoils_only_its_own_character() {
        let Decoded { text, doubt } = decode(b"J\xc3\xbcrgen\nCaf\xc3\nB\xc3\xbcro");
        assert_eq!((&*text, doubt), ("Jürgen\nCaf\u{fffd}\nBüro", Some(Doubt::Damaged(UTF_8))));
    }

    #[test]
    fn the_sample_of_a_large_file_begins_where_ascii_ends_and_may_end_within_a_character() {
        for padding in ["", " "] {
            let large = format!("{}鈴木{padding}{}", "a".repeat(GUESS_BYTES_MAX), "さくら".repeat(GUESS_BYTES_MAX / 4));
            assert_eq!(guess(&SHIFT_JIS.encode(&large).0), SHIFT_JIS);
        }
    }

    #[test]
    fn what_contradicts_its_mark_or_lacks_one_is_named() {
        assert_eq!(decode(b"\xef\xbb\xbfJ\xf6rg").doubt, Some(Doubt::Damaged(UTF_8)));
        assert_eq!(decode(b"\xff\xfea\0b").doubt, Some(Doubt::Damaged(UTF_16LE)));
        assert!(binary_kind(b"a\0b\0").unwrap().contains("without a byte order mark"));
    }

    #[test]
    fn the_reading_for_ids_guesses_nothing() {
        assert_eq!(western_lines(b"J\xc3\xb6rg\n\xc8\xe2\xe0\xed \x80"), "Jörg\nÈâàí €");
    }
}
