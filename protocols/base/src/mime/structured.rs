//! Structured MIME field values, `head; name=value; …` (RFC 2045 section 5.1), taken apart. Works on one unfolded value.
//! Comments may stand between any two words (RFC 5322 section 3.2.2). Work is linear in the value.

use std::borrow::Cow;

use memchr::memchr;

use super::encoded_word::EncodedWord;
use super::parameters::{Parameter, join_continuations};
use super::raw_text::RawText;
use crate::limits::mime::{FIELD_VALUE_BYTES_MAX, PARAMETERS_MAX};

/// Splits an unfolded value into what stands before the first `;` and the parameters behind it.
pub fn parse_structured(value: &[u8]) -> (Vec<u8>, Vec<Parameter>) {
    let mut cursor = Cursor { rest: value, may_have_comments: true };
    let head = cursor.text();
    let mut pieces = Vec::new();
    while pieces.len() < PARAMETERS_MAX {
        match cursor.next_parameter() {
            Some(piece) => pieces.push(piece),
            None => break,
        }
    }
    (head, join_continuations(pieces))
}

/// RFC 2045 section 5.1: any CHAR except SPACE, CTLs and tspecials.
fn is_token_octet(octet: u8) -> bool {
    octet.is_ascii_graphic() && !b"()<>@,;:\\\"/[]?=".contains(&octet)
}

fn is_token(text: &[u8]) -> bool {
    !text.is_empty() && text.iter().copied().all(is_token_octet)
}

/// A token in lower case, if it is one.
pub(super) fn lower_token(text: &[u8]) -> Option<Box<str>> {
    is_token(text).then(|| String::from_utf8_lossy(text).to_ascii_lowercase().into_boxed_str())
}

/// The length of a comment at the start of a text; `None` when there is none or it has no end.
pub(super) fn comment_length(text: &[u8]) -> Option<usize> {
    let mut depth = 0_usize;
    let mut octets = text.iter();
    while let Some(octet) = octets.next() {
        match octet {
            b'(' => depth += 1,
            b')' => depth = depth.checked_sub(1)?,
            b'\\' if depth > 0 => {
                octets.next();
            }
            _ => {}
        }
        if depth == 0 {
            break;
        }
    }
    (text.first() == Some(&b'(') && depth == 0).then(|| text.len() - octets.as_slice().len())
}

/// The text without its comments, for fields such as Message-ID. Quoted strings and what stands in `<…>` are kept as
/// they are: parentheses occur in identifiers.
pub(super) fn without_comments(text: &[u8]) -> Cow<'_, [u8]> {
    if !text.contains(&b'(') {
        return Cow::Borrowed(text);
    }
    let mut cursor = Cursor { rest: text, may_have_comments: true };
    let mut kept = Vec::with_capacity(text.len());
    while let Some(&octet) = cursor.rest.first() {
        if cursor.skip_comment() {
            continue;
        }
        let upto = |end| memchr(end, &cursor.rest[1..]).map_or(1, |at| at + 2);
        let length = match octet {
            b'"' => upto(b'"'),
            b'<' => upto(b'>'),
            _ => 1,
        };
        let (piece, rest) = cursor.rest.split_at(length);
        kept.extend_from_slice(piece);
        cursor.rest = rest;
    }
    Cow::Owned(kept.trim_ascii().to_vec())
}

struct Cursor<'a> {
    rest: &'a [u8],
    /// False once a comment has turned out to have no end: parentheses are plain text from there on.
    may_have_comments: bool,
}

impl<'a> Cursor<'a> {
    fn take_while(&mut self, belongs: impl Fn(u8) -> bool) -> &'a [u8] {
        let end = self.rest.iter().position(|&octet| !belongs(octet)).unwrap_or(self.rest.len());
        let (taken, rest) = self.rest.split_at(end);
        self.rest = rest;
        taken
    }

    /// Skips a comment; false when there is none here.
    fn skip_comment(&mut self) -> bool {
        if self.rest.first() != Some(&b'(') || !self.may_have_comments {
            return false;
        }
        let length = comment_length(self.rest);
        self.may_have_comments = length.is_some();
        self.rest = &self.rest[length.unwrap_or(0)..];
        length.is_some()
    }

    /// The head or an unquoted value: up to `;`, trimmed; a comment counts as a space.
    ///
    /// quirk_missing_semicolon: in `multipart/mixed boundary=x` it ends before the word at the equals sign.
    fn text(&mut self) -> Vec<u8> {
        let mut text = Vec::new();
        // Where the last word begins, here and in `rest`, and whether it can be a name so far.
        let (mut word, mut from_word, mut is_name) = (0, self.rest, true);
        while let Some((&octet, rest)) = self.rest.split_first() {
            if octet == b'=' && is_name && word > 0 && text.len() > word {
                text.truncate(word);
                self.rest = from_word;
                break;
            }
            if octet == b';' {
                break;
            }
            let is_comment = self.skip_comment();
            if !is_comment {
                self.rest = rest;
            }
            if is_comment || octet.is_ascii_whitespace() {
                text.push(b' ');
                (word, from_word, is_name) = (text.len(), self.rest, true);
            } else {
                text.push(octet);
                is_name &= is_token_octet(octet);
            }
        }
        text.trim_ascii().to_vec()
    }

    /// The text up to the equals sign or the end of the parameter, if it is a token.
    fn name(&mut self) -> Option<Box<str>> {
        let mut name = Vec::new();
        while let Some((&octet, rest)) = self.rest.split_first().filter(|(octet, _)| !matches!(octet, b'=' | b';')) {
            if self.skip_comment() {
                name.push(b' ');
            } else {
                name.push(octet);
                self.rest = rest;
            }
        }
        lower_token(name.trim_ascii())
    }

    /// `name = value`; parameters without a value or with a name that is no token are passed over.
    fn next_parameter(&mut self) -> Option<Parameter> {
        loop {
            self.take_while(|octet| octet == b';' || octet.is_ascii_whitespace());
            if self.rest.is_empty() {
                return None;
            }
            let name = self.name();
            if self.rest.first() != Some(&b'=') {
                continue;
            }
            self.rest = &self.rest[1..];
            let value = self.value(name.as_deref().unwrap_or_default());
            if let Some(name) = name {
                return Some(Parameter { name, value });
            }
        }
    }

    fn value(&mut self, name: &str) -> RawText {
        self.take_while(|octet| octet.is_ascii_whitespace());
        let unquoted = self.rest;
        while self.skip_comment() {
            self.take_while(|octet| octet.is_ascii_whitespace());
        }
        let is_quoted = self.rest.first() == Some(&b'"');
        let mut value = match name.split('*').next() {
            _ if is_quoted => self.quoted_string(),
            Some("name" | "filename") => {
                self.rest = unquoted;
                self.unquoted_file_name().to_vec()
            }
            Some("boundary") => {
                // quirk_boundary: parentheses are allowed in a boundary, and some mailers forget the quotes.
                self.rest = unquoted;
                self.take_while(|octet| octet != b';' && !octet.is_ascii_whitespace()).to_vec()
            }
            _ => self.text(),
        };
        value.truncate(FIELD_VALUE_BYTES_MAX);
        value.into()
    }

    /// quirk_file_name: `filename=my own (1).pdf`. Mailers leave the quotes out and mean what they write; only a
    /// comment behind a token is one.
    fn unquoted_file_name(&mut self) -> &'a [u8] {
        let mut end = 0;
        while let Some(octet) = self.rest.get(end).filter(|octet| **octet != b';') {
            let word = if *octet == b'=' { EncodedWord::at_start_of(&self.rest[end..]) } else { None };
            end += word.map_or(1, |word| word.length);
        }
        let (value, rest) = self.rest.split_at(end);
        self.rest = rest;
        let value = value.trim_ascii_end();
        let token = value.iter().position(|&octet| octet == b'(').map(|open| value[..open].trim_ascii_end());
        token.filter(|token| value.ends_with(b")") && is_token(token)).unwrap_or(value)
    }

    /// Without its closing quote it ends with the parameter.
    fn quoted_string(&mut self) -> Vec<u8> {
        let mut content = Vec::new();
        self.rest = &self.rest[1..];
        let mut octets = self.rest.iter();
        while let Some(&octet) = octets.next() {
            match octet {
                b'"' => {
                    self.rest = octets.as_slice();
                    return content;
                }
                b'\\' => content.extend(octets.next()),
                other => content.push(other),
            }
        }
        self.take_while(|octet| octet != b';').trim_ascii_end().to_vec()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(value: &str) -> (String, Vec<(String, String)>) {
        let (head, parameters) = parse_structured(value.as_bytes());
        let pairs = parameters
            .iter()
            .map(|parameter| (parameter.name.to_string(), String::from_utf8_lossy(&parameter.value).into_owned()))
            .collect();
        (String::from_utf8_lossy(&head).into_owned(), pairs)
    }

    fn pairs(expected: &[(&str, &str)]) -> Vec<(String, String)> {
        expected.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    #[test]
    fn plain_parameters() {
        let (head, parameters) = parse(r#"text/plain; Charset=UTF-8; name="a; \"b\".txt";x=y"#);
        assert_eq!(head, "text/plain");
        assert_eq!(parameters, pairs(&[("charset", "UTF-8"), ("name", "a; \"b\".txt"), ("x", "y")]));
    }

    #[test]
    fn comments_may_stand_between_any_two_words() {
        for value in [
            "(x) text/html; charset (c)=utf-8",
            "text/html (a;b=c) ; (d;e) charset=(f)utf-8 (g)",
            "text/(a)html(b);charset = (c) \"utf-8\" (d (e\\)) f) ; (g)",
            "(a)(b)text/html(c)charset=utf-8",
        ] {
            let (head, parameters) = parse(value);
            assert_eq!((head.replace(' ', "").as_str(), parameters), ("text/html", pairs(&[("charset", "utf-8")])));
        }
    }

    #[test]
    fn comments_are_taken_out_of_identifiers() {
        for (value, expected) in [
            ("(a) <1@x> (b (c))", "<1@x>"),
            ("<1(2)@x>", "<1(2)@x>"),
            ("<1@x>(a)<2@x>", "<1@x><2@x>"),
            ("\"(a)\" <1@x", "\"(a)\" <1@x"),
            ("<1@x> (a", "<1@x> (a"),
        ] {
            assert_eq!(String::from_utf8_lossy(&without_comments(value.as_bytes())), expected);
        }
    }

    #[test]
    fn a_comment_without_an_end_is_text() {
        assert_eq!(parse("text/plain; charset=utf-8 (x; a=b").1, pairs(&[("charset", "utf-8 (x"), ("a", "b")]));
        assert_eq!(parse("text/plain (; a=(b; c=d").1, pairs(&[("a", "(b"), ("c", "d")]));
    }

    #[test]
    fn file_names_without_quotes_are_kept_whole() {
        for (value, name) in [
            ("filename=my own (1).pdf", "my own (1).pdf"),
            ("filename=(1).pdf", "(1).pdf"),
            ("filename=a.pdf (1)", "a.pdf"),
            ("filename=(c) \"a b.pdf\"", "a b.pdf"),
            ("filename=a=b c=d.pdf", "a=b c=d.pdf"),
        ] {
            assert_eq!(parse(&format!("attachment; {value}; x=y")).1, pairs(&[("filename", name), ("x", "y")]));
        }
    }

    #[test]
    fn broken_parameters_are_passed_over() {
        assert_eq!(
            parse(r#"a/b;; =x; noname; b "c"=d; e="f" g=h; open="x; y=z"#).1,
            pairs(&[("e", "f"), ("g", "h"), ("open", "x"), ("y", "z")])
        );
    }

    #[test]
    fn missing_semicolons_are_forgiven() {
        for value in ["multipart/mixed boundary=\"x\"; a=b", "multipart/mixed; boundary=x a=b"] {
            assert_eq!(parse(value), ("multipart/mixed".into(), pairs(&[("boundary", "x"), ("a", "b")])), "{value}");
        }
        assert_eq!(parse("text=plain").0, "text=plain");
        for boundary in ["----=_Part_1.2=", "Part(1)", "(1)"] {
            assert_eq!(parse(&format!("x/y; boundary={boundary} (c)")).1, pairs(&[("boundary", boundary)]));
        }
    }

    #[test]
    fn the_number_of_parameters_is_bounded() {
        let value = format!("x/y{}", "; a=b".repeat(PARAMETERS_MAX * 2));
        assert_eq!(parse(&value).1.len(), PARAMETERS_MAX);
    }
}
