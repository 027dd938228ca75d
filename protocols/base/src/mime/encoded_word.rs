//! Encoded words (RFC 2047) in raw header text: finding them, and decoding the text around and in them.
//! Work is linear in the text: a word is looked for in `ENCODED_WORD_BYTES_MAX` octets at most.
//!
//! mail-parser decodes only whole fields, and not all that mailers write (`tests/tests/clients/second_opinion.rs` has
//! examples).

use memchr::{memchr, memmem};

use super::charset;
use super::transfer::{decode_base64, unescape};
use crate::limits::mime::ENCODED_WORD_BYTES_MAX;

/// `encoded-word = "=?" charset "?" encoding "?" encoded-text "?="`
pub(super) struct EncodedWord<'a> {
    charset: &'a [u8],
    is_base64: bool,
    /// Still encoded.
    pub(super) text: &'a [u8],
    /// Octets of the whole word.
    pub(super) length: usize,
}

impl<'a> EncodedWord<'a> {
    /// Whether every program decodes its ASCII characters alike: it is well-formed, and in a common charset.
    pub(super) fn is_common(&self) -> bool {
        let charset = self.charset.to_ascii_lowercase();
        let families: [&[u8]; 4] = [b"utf-8", b"us-ascii", b"iso-8859-", b"windows-125"];
        let digits = self.text.strip_suffix(b"==").or(self.text.strip_suffix(b"=")).unwrap_or(self.text);
        let is_base64 = digits.iter().all(|octet| octet.is_ascii_alphanumeric() || b"+/".contains(octet));
        families.iter().any(|family| charset.starts_with(family))
            && (!self.is_base64 || is_base64 && self.text.len().is_multiple_of(4))
    }

    /// The word at the start of a text. White space in the encoded text, which is not allowed there, does occur.
    pub(super) fn at_start_of(raw: &'a [u8]) -> Option<Self> {
        let raw = &raw[..raw.len().min(ENCODED_WORD_BYTES_MAX)];
        let inner = raw.strip_prefix(b"=?")?;
        let (charset, rest) = inner.split_at(memchr(b'?', inner)?);
        let (is_base64, rest) = match rest {
            [b'?', b'B' | b'b', b'?', rest @ ..] => (true, rest),
            [b'?', b'Q' | b'q', b'?', rest @ ..] => (false, rest),
            _ => return None,
        };
        if charset.is_empty() || !charset.iter().all(u8::is_ascii_graphic) {
            return None;
        }
        let text = &rest[..memmem::find(rest, b"?=")?];
        let length = raw.len() - rest.len() + text.len() + 2;
        Some(Self { charset, is_base64, text, length })
    }

    /// The octets of the encoded text; of base64 only if it has whole groups of four digits.
    fn octets(&self) -> Vec<u8> {
        let mut octets = Vec::new();
        if self.is_base64 {
            // Some mailers pad in the middle of a word.
            self.text.split(|octet| *octet == b'=').for_each(|digits| decode_base64(digits, &mut octets));
            return octets;
        }

        // A word may be folded, although RFC 2047 section 2 forbids it. The fold is no part of the text.
        for (number, line) in self.text.split(|octet| *octet == b'\n').enumerate() {
            let line = if number == 0 { line } else { line.trim_ascii_start() };
            let kept = line.iter().filter(|octet| **octet != b'\r');
            octets.extend(kept.map(|&octet| if octet == b'_' { b' ' } else { octet }));
        }
        unescape(&octets, b'=')
    }
}

/// A piece of a raw header text.
pub(super) enum Piece<'a> {
    /// What is between encoded words; never empty.
    Plain(&'a [u8]),
    /// An encoded word, and all its octets.
    Word(EncodedWord<'a>, &'a [u8]),
}

/// The pieces of a text, in order.
pub(super) fn pieces(mut rest: &[u8]) -> impl Iterator<Item = Piece<'_>> {
    std::iter::from_fn(move || {
        let word = EncodedWord::at_start_of(rest);
        let next_word = || memmem::find_iter(rest, b"=?").find(|at| EncodedWord::at_start_of(&rest[*at..]).is_some());
        let length = word.as_ref().map(|word| word.length).or_else(next_word).unwrap_or(rest.len());
        let piece;
        (piece, rest) = rest.split_at(length);
        (length > 0).then(|| word.map_or(Piece::Plain(piece), |word| Piece::Word(word, piece)))
    })
}

/// Decodes a raw header text: encoded words, and around them UTF-8 (RFC 6532) with stray octets as windows-1252.
/// White space between two encoded words is not shown (RFC 2047 section 6.2).
pub fn decode_text(raw: &[u8]) -> String {
    let (mut text, mut run, mut pieces) = (String::new(), Run::default(), pieces(raw).peekable());
    while let Some(piece) = pieces.next() {
        match piece {
            Piece::Word(word, _) => run.push(&word, &mut text),
            Piece::Plain(plain)
                if run.charset.is_some() && plain.trim_ascii().is_empty() && pieces.peek().is_some() => {}
            Piece::Plain(plain) => {
                run.finish(&mut text);
                text.push_str(&charset::decode(None, plain));
            }
        }
    }
    run.finish(&mut text);
    text
}

/// Adjacent words in one charset. Their octets are decoded together, as clients do: many mailers cut characters of
/// several octets in two, though RFC 2047 section 5 forbids it.
#[derive(Default)]
struct Run<'a> {
    charset: Option<&'a [u8]>,
    octets: Vec<u8>,
    /// Digits of base64 that are not decoded yet.
    digits: Vec<u8>,
}

impl<'a> Run<'a> {
    fn push(&mut self, word: &EncodedWord<'a>, into: &mut String) {
        let is_same_charset = self.charset.is_some_and(|charset| charset.eq_ignore_ascii_case(word.charset));
        let digits = word.text.iter().copied().filter(|octet| !octet.is_ascii_whitespace());
        // Some mailers cut the digits anywhere as well. Words of whole groups of four are complete in themselves.
        let is_cut = word.is_base64 && !digits.clone().count().is_multiple_of(4);
        let octets = if is_cut { Vec::new() } else { word.octets() };
        if !is_same_charset || charset::begins_text(word.charset, &octets) {
            self.finish(into);
        }
        self.charset = Some(word.charset);
        if !is_cut || self.digits.len().is_multiple_of(4) {
            self.decode_digits();
        }
        if is_cut { self.digits.extend(digits) } else { self.octets.extend(octets) }
    }

    fn decode_digits(&mut self) {
        decode_base64(&self.digits, &mut self.octets);
        self.digits.clear();
    }

    fn finish(&mut self, into: &mut String) {
        self.decode_digits();
        if let Some(charset) = self.charset.take() {
            into.push_str(&charset::decode(Some(charset), &self.octets));
        }
        self.octets.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoded_words_are_decoded() {
        for (raw, expected) in [
            (&b"=?utf-8?q?Gr=C3=BC=C3=9Fe?= aus K"[..], "Grüße aus K"),
            (b"a =?iso-8859-1?b?5A==?= =?iso-8859-1?q?_b?=", "a ä b"),
            ("schön".as_bytes(), "schön"),
            (b"sch\xf6n =?utf-8?q?x?=", "schön x"),
            (b"=?broken", "=?broken"),
            (b"=?a =?utf-8?q?x?= =?utf-8?x?y?= =?", "=?a x =?utf-8?x?y?= =?"),
            (b"=?utf-8?q??= =?utf-8?q?=3D=3F?=", "=?"),
            (b"=?iso-8859-1*de?Q?=FC?=", "ü"),
            (b"=?utf-8?Q?with space?=", "with space"),
            (b"=?utf-8?Q?What??=", "What?"),
            (b"=?utf-8?Q?a_fol\r\n\t ded_word?=", "a folded word"),
            (b"=?utf-8?B?YQ==Yg==?=", "ab"),
            (b"=?ISO-2022-KR?B?GyQpQw4+SDNnDw==?=", "안녕"),
            (b"=?cp932?B?k/qWew==?=", "日本"),
            (b"=?utf-7?Q?+AOk-?=", "é"),
        ] {
            assert_eq!(decode_text(raw), expected, "{}", raw.escape_ascii());
        }
    }

    /// RFC 2047 section 8.
    #[test]
    fn white_space_between_words_is_not_shown() {
        for (raw, expected) in [
            ("(=?ISO-8859-1?Q?a?=)", "(a)"),
            ("(=?ISO-8859-1?Q?a?= b)", "(a b)"),
            ("(=?ISO-8859-1?Q?a?= =?ISO-8859-1?Q?b?=)", "(ab)"),
            ("(=?ISO-8859-1?Q?a?=    =?ISO-8859-1?Q?b?=)", "(ab)"),
            ("(=?ISO-8859-1?Q?a_b?=)", "(a b)"),
            ("(=?ISO-8859-1?Q?a?= =?ISO-8859-2?Q?_b?=)", "(a b)"),
        ] {
            assert_eq!(decode_text(raw.as_bytes()), expected, "{raw}");
        }
    }

    #[test]
    fn a_character_split_over_words_is_whole() {
        for (raw, expected) in [
            ("=?utf-8?q?=E6=97?= =?UTF-8?q?=A5=E6=9C=AC?=", "日本"),
            ("=?utf-8?b?5pc=?= =?utf-8?b?peacrA==?=", "日本"),
            ("=?utf-8?q?=E6?= =?utf-8?b?l6U=?=", "日"),
            ("=?utf-8?b?5pel5?= =?utf-8?b?pys?=", "日本"),
            ("=?gb2312?b?1g==?= =?gb2312?b?0A==?=", "中"),
            // Not over a plain word, nor over words of different charsets.
            ("=?utf-8?q?=C3?= x =?utf-8?q?=A9?=", "Ã x ©"),
            ("=?utf-8?q?=C3?= =?gbk?q?a?=", "Ãa"),
        ] {
            assert_eq!(decode_text(raw.as_bytes()), expected, "{raw}");
        }
    }
}
