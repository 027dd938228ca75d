//! Charsets of mail into UTF-8, whole or streaming: the one table for headers, parameters, bodies, search and previews.
//! The Encoding Standard (encoding_rs) knows most of them; the rest are DOS code pages (oem_cp) and encodings of 7 bits.
//! Nothing is refused: what has no meaning becomes U+FFFD, and a byte order mark is never part of a text.

mod escapes;
mod meta;
mod names;
mod shifted;
mod unlabelled;
mod utf7;

use encoding_rs::{Encoding, ISO_2022_JP, UTF_8, UTF_16BE, WINDOWS_1252};
use oem_cp::code_table_type::TableType;

use crate::limits::mime::META_CHARSET_BYTES_MAX;
use escapes::Escapes;
use shifted::Shifted;
use unlabelled::Unlabelled;
use utf7::Utf7;

/// A charset by its meaning.
#[derive(Clone, Copy, Debug)]
enum Charset {
    /// Of the Encoding Standard. A byte order mark of UTF-8 or UTF-16 overrides it, as it does in browsers.
    Standard(&'static Encoding),
    /// ASCII and 128 characters more.
    CodePage(&'static TableType),
    /// RFC 2152
    Utf7,
    /// Two-octet characters between shifts, in 7 bits.
    Shifted(shifted::Kind),
    /// No charset, US-ASCII, or a name that says nothing.
    Unlabelled,
}

/// Decodes a whole text. Without a name, or with one that says nothing, it is UTF-8 whose stray octets are
/// windows-1252, which is what octets above 127 in such texts are.
pub(super) fn decode(name: Option<&[u8]>, text: &[u8]) -> String {
    let mut decoded = String::new();
    CharsetDecoder::new(name).push(text, true, &mut decoded);
    decoded
}

/// Whether the name says what octets above 127 mean.
pub(super) fn is_known(name: &[u8]) -> bool {
    !matches!(names::find(name), Charset::Unlabelled)
}

/// Whether the charset extends ASCII in another way than text without a label does.
pub(super) fn is_legacy_8bit(name: &[u8]) -> bool {
    match names::find(name) {
        Charset::Standard(encoding) => encoding.is_ascii_compatible() && encoding != UTF_8 && encoding != WINDOWS_1252,
        Charset::CodePage(_) => true,
        Charset::Utf7 | Charset::Shifted(_) | Charset::Unlabelled => false,
    }
}

/// Whether octets that follow others in this charset are a text of their own and cannot be decoded together with them.
pub(super) fn begins_text(name: &[u8], octets: &[u8]) -> bool {
    let is_unicode = name.get(..3).is_some_and(|start| start.eq_ignore_ascii_case(b"utf"));
    match octets {
        // The text before may end in a shift that is not closed.
        [b'+', ..] => matches!(names::find(name), Charset::Utf7),
        _ => is_unicode && Encoding::for_bom(octets).is_some(),
    }
}

/// A streaming decoder: any chunking of the input gives the same text.
pub(super) struct CharsetDecoder {
    state: State,
}

enum State {
    Standard(encoding_rs::Decoder),
    Iso2022Jp(Escapes, encoding_rs::Decoder),
    CodePage(&'static TableType),
    Utf7(Utf7),
    Shifted(Shifted, encoding_rs::Decoder),
    Unlabelled(Unlabelled),
    /// The beginning of HTML, which may name its charset.
    Html(Vec<u8>),
}

impl CharsetDecoder {
    pub(super) fn new(name: Option<&[u8]>) -> Self {
        let state = match name.map_or(Charset::Unlabelled, names::find) {
            Charset::Standard(encoding) if encoding == ISO_2022_JP => {
                State::Iso2022Jp(Escapes::default(), encoding.new_decoder())
            }
            Charset::Standard(encoding) if encoding == UTF_8 => State::Unlabelled(Unlabelled::utf8()),
            Charset::Standard(encoding) => State::Standard(encoding.new_decoder()),
            Charset::CodePage(table) => State::CodePage(table),
            Charset::Utf7 => State::Utf7(Utf7::default()),
            Charset::Shifted(kind) => State::Shifted(Shifted::new(kind), kind.encoding().new_decoder()),
            Charset::Unlabelled => State::Unlabelled(Unlabelled::default()),
        };
        Self { state }
    }

    /// For HTML: where the name says nothing, a `<meta>` element counts.
    pub(super) fn for_html(name: Option<&[u8]>) -> Self {
        if name.is_some_and(is_known) { Self::new(name) } else { Self { state: State::Html(Vec::new()) } }
    }

    /// Whether text that is labelled UTF-8 had other octets so far.
    pub(super) fn is_mislabelled(&self) -> bool {
        matches!(&self.state, State::Unlabelled(unlabelled) if unlabelled.is_mislabelled())
    }

    /// Appends the text of one chunk; `is_last` flushes a sequence cut short.
    pub(super) fn push(&mut self, chunk: &[u8], is_last: bool, into: &mut String) {
        match &mut self.state {
            State::Html(held) => {
                held.extend_from_slice(chunk);
                if is_last || held.len() >= META_CHARSET_BYTES_MAX {
                    let held = std::mem::take(held);
                    let name = meta::declared(&held[..held.len().min(META_CHARSET_BYTES_MAX)]);
                    // An element that can be read as ASCII is not in UTF-16, whatever it says.
                    let is_jis =
                        |name: &[u8]| matches!(names::find(name), Charset::Standard(its) if its == ISO_2022_JP);
                    *self = Self::new(name.filter(|name| is_legacy_8bit(name) || is_jis(name)));
                    self.push(&held, is_last, into);
                }
            }
            State::Standard(decoder) => run(decoder, chunk, is_last, into),
            State::Iso2022Jp(escapes, decoder) => {
                let mut octets = Vec::with_capacity(chunk.len());
                escapes.push(chunk, is_last, &mut octets);
                run(decoder, &octets, is_last, into);
            }
            State::CodePage(table) => into.extend(chunk.iter().map(|&octet| in_code_page(table, octet))),
            State::Utf7(utf7) => utf7.push(chunk, is_last, into),
            State::Shifted(shifted, decoder) => {
                let mut octets = Vec::with_capacity(chunk.len());
                shifted.push(chunk, &mut octets);
                run(decoder, &octets, is_last, into);
            }
            State::Unlabelled(unlabelled) => {
                if let Some(begun) = unlabelled.push(chunk, is_last, into) {
                    // Text files of Windows are UTF-16 and have no other label than their mark.
                    let mut decoder = UTF_16BE.new_decoder();
                    run(&mut decoder, &begun, false, into);
                    run(&mut decoder, chunk, is_last, into);
                    self.state = State::Standard(decoder);
                }
            }
        }
    }
}

fn run(decoder: &mut encoding_rs::Decoder, chunk: &[u8], is_last: bool, into: &mut String) {
    into.reserve(decoder.max_utf8_buffer_length(chunk.len()).unwrap_or(chunk.len()));
    // The reserve above is the decoder's own worst case, so the output cannot fill up.
    let _ = decoder.decode_to_string(chunk, into, is_last);
}

fn in_code_page(table: &TableType, octet: u8) -> char {
    let Some(above) = octet.checked_sub(128) else { return octet.into() };
    let character = match table {
        TableType::Complete(characters) => characters.get(usize::from(above)).copied(),
        TableType::Incomplete(characters) => characters.get(usize::from(above)).copied().flatten(),
    };
    character.unwrap_or(char::REPLACEMENT_CHARACTER)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Decodes whole and octet by octet, which must agree.
    fn text(name: &str, octets: &[u8]) -> String {
        let whole = decode(Some(name.as_bytes()), octets);
        let mut decoder = CharsetDecoder::new(Some(name.as_bytes()));
        let mut pieces = String::new();
        octets.iter().for_each(|octet| decoder.push(&[*octet], false, &mut pieces));
        decoder.push(b"", true, &mut pieces);
        assert_eq!(pieces, whole, "{name} octet by octet");
        whole
    }

    #[test]
    fn a_character_split_between_chunks_is_whole() {
        assert_eq!(text("utf-8", "é€".as_bytes()), "é€");
        assert_eq!(text("utf-8", b"\xc3\xa9\xc3"), "é\u{fffd}");
        assert_eq!(text("", b"\xc3\xa9\xe2\x82"), "é\u{e2}\u{201a}");
    }

    #[test]
    fn latin1_under_the_label_utf8_is_read() {
        assert_eq!(text("utf-8", b"Verl\xe4ngerung \x80 caf\xe9"), "Verlängerung € café");
        assert_eq!(text("utf-8", b"\xc3\xa9 und Fu\xdfzeile"), "é und Fußzeile");
    }

    /// The octets are those of Python's codecs.
    #[test]
    fn every_charset_of_mail_is_known() {
        for (name, octets, expected) in [
            ("iso-2022-kr", &b"\x1b$)Chello \x0e>H3g\x0f!\r\n\x0eGQ\x0f"[..], "hello 안녕!\r\n한"),
            ("ISO-2022-CN", b"\x1b$)A\x0eVPND\x0f ok", "中文 ok"),
            ("hz-gb-2312", b"~{VPND~} a~~b~\nc", "中文 a~bc"),
            ("cp932", b"\x93\xfa\x96{", "日本"),
            ("windows-31j", b"\x87\x40", "①"),
            ("eucjp", b"\xc6\xfc\xcb\xdc", "日本"),
            ("iso-2022-jp-2", b"\x1b$BF|K\\\x1b(B.", "日本."),
            ("iso-2022-jp", b"\x1b(B\x1b$BF|\x1b(B\x1b$BK\\\x1b(J\x1b(B", "日本"),
            ("cp949", b"\xb0\xa1\x8c\x63", "가똠"),
            ("ms949", b"\xb0\xa1", "가"),
            ("ks_c_5601-1987", b"\xb0\xa1", "가"),
            ("x-gbk", b"\xd6\xd0", "中"),
            ("cp936", b"\xd6\xd0", "中"),
            ("cp950", b"\xa4\xa4", "中"),
            ("cp437", b"\x81\xe1", "üß"),
            ("IBM850", b"\xb5\xe1", "Áß"),
            ("cp852", b"\xa5", "ą"),
            ("cp857", b"\x8d\xe7", "ı\u{fffd}"),
            ("csPC8CodePage437", b"\x81", "ü"),
            ("ibm866", b"\x80", "А"),
            ("win-1251", b"\xcf", "П"),
            ("iso_8859-2:1987", b"\xb1", "ą"),
            ("iso8859_15", b"\xa4", "€"),
            ("latin1", b"\xe9\x80", "é€"),
            ("koi8-r", b"\xf0", "П"),
            ("utf-7", b"Hi Mom +Jjo-! 1 +- 1 +AGEAYg", "Hi Mom ☺! 1 + 1 ab"),
            ("unicode-1-1-utf-7", b"A+ImIDkQ.", "A≢Α."),
            ("utf8", "é".as_bytes(), "é"),
        ] {
            assert_eq!(text(name, octets), expected, "{name}");
        }
    }

    #[test]
    fn utf16_is_read_by_its_mark_and_without_one_as_big_endian() {
        for (name, octets) in [
            ("utf-16", &b"\xfe\xff\0a\0\xe9"[..]),
            ("utf-16", b"\xff\xfea\0\xe9\0"),
            ("utf-16", b"\0a\0\xe9"),
            ("utf-16le", b"a\0\xe9\0"),
            ("utf-16le", b"\xff\xfea\0\xe9\0"),
            ("utf-16be", b"\xfe\xff\0a\0\xe9"),
            ("ucs-2", b"\0a\0\xe9"),
            ("unicode", b"\0a\0\xe9"),
            ("utf-8", b"\xef\xbb\xbfa\xc3\xa9"),
            ("utf-7", b"+/v8-a+AOk-"),
            ("", b"\xef\xbb\xbfa\xc3\xa9"),
            ("", b"\xff\xfea\0\xe9\0"),
            ("", b"\xfe\xff\0a\0\xe9"),
        ] {
            assert_eq!(text(name, octets), "aé", "{name} {octets:?}");
        }
    }

    #[test]
    fn names_that_say_nothing_mean_utf8_or_windows_1252() {
        for name in
            ["", "us-ascii", "ANSI_X3.4-1968", "8bit", "default", "x-unknown", "unknown-8bit", "x-nowhere", "none"]
        {
            assert_eq!(text(name, "é".as_bytes()), "é", "{name}");
            assert_eq!(text(name, b"caf\xe9 \x80 \xe9"), "café € é", "{name}");
        }
    }

    #[test]
    fn a_name_may_have_quotes_and_a_language() {
        assert_eq!(text("\"iso-8859-15\"", b"\xa4"), "€");
        assert_eq!(text("ISO-8859-15*de", b"\xa4"), "€");
    }
}
