//! Parameters of MIME fields, with continuations and charsets of RFC 2231 joined the way IMAP clients expect.
//! In: the parameters as written; charsets are decoded on request only.

use std::borrow::Cow;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode, percent_encode};
use serde::{Deserialize, Serialize};

use super::charset;
use super::encoded_word::decode_text;
use super::raw_text::RawText;
use crate::limits::mime::FIELD_VALUE_BYTES_MAX;

/// All but attribute-char (RFC 2231 section 7).
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'!')
    .remove(b'#')
    .remove(b'$')
    .remove(b'&')
    .remove(b'+')
    .remove(b'-')
    .remove(b'.')
    .remove(b'^')
    .remove(b'_')
    .remove(b'`')
    .remove(b'{')
    .remove(b'|')
    .remove(b'}')
    .remove(b'~');

/// One parameter of Content-Type or Content-Disposition.
///
/// RFC 9051 section 7.5.2: continuations `a*0`, `a*1` become one parameter `a`. When a charset is declared the name
/// is `a*` and the value keeps the extended form `charset'language'%41%42`, for the client to decode.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parameter {
    /// Lower case; ends in `*` when the value is in RFC 2231's extended form.
    pub name: Box<str>,
    /// Quotes and escapes removed.
    pub value: RawText,
}

impl Parameter {
    /// The value as text: the extended form is decoded, and so are encoded words, which mailers put here though
    /// RFC 2047 section 5 forbids it.
    pub fn decoded(&self) -> String {
        match self.charset_and_octets() {
            Some((charset, octets)) => charset::decode(Some(charset), &octets),
            None => decode_text(&self.value),
        }
    }

    /// The value as octets without the extended form's percent signs, for values that are ASCII by nature.
    pub(super) fn plain_octets(&self) -> Cow<'_, [u8]> {
        self.charset_and_octets().map_or(Cow::Borrowed(&*self.value), |(_, octets)| Cow::Owned(octets))
    }

    /// `charset'language'percent-encoded` (RFC 2231 section 4) taken apart; `None` when not in the extended form.
    /// Without the two quotes the charset is unknown.
    fn charset_and_octets(&self) -> Option<(&[u8], Vec<u8>)> {
        if !self.name.ends_with('*') {
            return None;
        }
        let mut pieces = self.value.splitn(3, |&octet| octet == b'\'');
        Some(match (pieces.next(), pieces.next(), pieces.next()) {
            (Some(charset), Some(_), Some(text)) => (charset, percent_decode(text).collect()),
            _ => (b"", percent_decode(&self.value).collect()),
        })
    }
}

/// The parameter `name` (lower case, without `*`), the extended form first.
pub(super) fn find_parameter<'a>(parameters: &'a [Parameter], name: &str) -> Option<&'a Parameter> {
    let extended = |parameter: &&Parameter| parameter.name.strip_suffix('*') == Some(name);
    parameters.iter().find(extended).or_else(|| parameters.iter().find(|parameter| &*parameter.name == name))
}

/// A parameter name taken apart: `title*1*` is `title`, section 1, extended (RFC 2231 section 7).
struct SectionName<'a> {
    base: &'a str,
    section: Option<u32>,
    is_extended: bool,
}

impl<'a> SectionName<'a> {
    /// `None` when the name has no asterisk or is malformed; the parameter is then left as it is.
    fn parse(name: &'a str) -> Option<Self> {
        let (base, tail) = name.split_once('*')?;
        let (section, is_extended) = match tail.strip_suffix('*') {
            Some(number) => (number, true),
            None => (tail, tail.is_empty()),
        };
        let section = if section.is_empty() { None } else { Some(section.parse().ok()?) };
        Some(Self { base, section, is_extended })
    }
}

/// Joins `a*0`, `a*1`, … in the order of their numbers at the place of the first one seen; sections behind a gap
/// are dropped (RFC 2231 section 3 numbers them from 0 without gaps; some mailers begin at 1).
pub(super) fn join_continuations(pieces: Vec<Parameter>) -> Vec<Parameter> {
    if pieces.iter().all(|piece| !piece.name.contains('*')) {
        return pieces;
    }
    let mut joined: Vec<Parameter> = Vec::with_capacity(pieces.len());
    let mut done: Vec<&str> = Vec::new();
    for piece in &pieces {
        match SectionName::parse(&piece.name) {
            Some(SectionName { base, section: Some(_), .. }) => {
                if !done.contains(&base) {
                    done.push(base);
                    joined.extend(join_sections(base, &pieces));
                }
            }
            _ => joined.push(piece.clone()),
        }
    }
    joined
}

fn join_sections(base: &str, pieces: &[Parameter]) -> Option<Parameter> {
    let mut sections: Vec<(u32, bool, &RawText)> = pieces
        .iter()
        .filter_map(|piece| {
            let name = SectionName::parse(&piece.name)?;
            (name.base == base).then_some((name.section?, name.is_extended, &piece.value))
        })
        .collect();
    sections.sort_by_key(|&(number, ..)| number);
    sections.dedup_by_key(|&mut (number, ..)| number);
    // RFC 2231 section 4.1: only the first section declares the charset.
    let &(first, is_extended, _) = sections.first()?;
    let in_sequence = sections.iter().zip(first.min(1)..).take_while(|((number, ..), expected)| number == expected);
    sections.truncate(in_sequence.count());
    if sections.is_empty() {
        return None;
    }
    let mut value: Vec<u8> = Vec::new();
    for (_, section_is_extended, text) in sections {
        match (is_extended, section_is_extended) {
            (true, false) => value.extend(percent_encode(text, ENCODED).flat_map(str::bytes)),
            (false, true) => value.extend(percent_decode(text)),
            _ => value.extend_from_slice(text),
        }
    }
    value.truncate(FIELD_VALUE_BYTES_MAX);
    let name = if is_extended { format!("{base}*") } else { base.to_owned() };
    Some(Parameter { name: name.into_boxed_str(), value: value.into() })
}

#[cfg(test)]
mod tests {
    use super::super::structured::parse_structured;
    use super::*;

    fn parse(value: &str) -> Vec<(String, String)> {
        let parameters = parse_structured(value.as_bytes()).1;
        let pair = |parameter: &Parameter| {
            (parameter.name.to_string(), String::from_utf8_lossy(&parameter.value).into_owned())
        };
        parameters.iter().map(pair).collect()
    }

    fn file_name(parameters: &str) -> Option<String> {
        let parameters = parse_structured(format!("attachment; {parameters}").as_bytes()).1;
        find_parameter(&parameters, "filename").map(Parameter::decoded)
    }

    #[test]
    fn continuations_are_joined_in_order() {
        let joined = |value: &str| parse(value)[0].clone();
        assert_eq!(parse(r#"x/y; a*1="two"; b=c; a*0="one "; a*3=lost"#).len(), 2);
        assert_eq!(joined(r#"x/y; a*1="two"; b=c; a*0="one "; a*3=lost"#), ("a".into(), "one two".into()));
        assert_eq!(joined("x/y; a*1=one; a*2=two"), ("a".into(), "onetwo".into()));
        assert!(parse("x/y; a*2=two; a*3=three").is_empty());
    }

    #[test]
    fn extended_values_keep_their_form_and_decode() {
        let (_, parameters) =
            parse_structured(b"x/y; title*0*=us-ascii'en'This%20is%20; title*1*=%2A%2A; title*2=\" ok!\"");
        assert_eq!(&*parameters[0].name, "title*");
        assert_eq!(parameters[0].value, "us-ascii'en'This%20is%20%2A%2A%20ok!");
        assert_eq!(parameters[0].decoded(), "This is ** ok!");
    }

    #[test]
    fn file_names_are_decoded_from_every_form_in_use() {
        for (parameters, expected) in [
            ("filename=plain; filename*=iso-8859-1''f%FCr.txt", "für.txt"),
            ("filename*=''f%C3%BCr.txt", "für.txt"),
            ("filename*=f%C3%BCr.txt", "für.txt"),
            ("filename*=utf-8''100%_f%c3%bcr%2", "100%_für%2"),
            ("filename*=\"utf-8''f%C3%BCr.txt\"", "für.txt"),
            ("filename*0*=utf-8''f%C3; filename*1*=%BCr.txt", "für.txt"),
            ("filename*0*=shift_jis''%93; filename*1*=%FA.txt", "日.txt"),
            ("filename*0=f; filename*1*=%C3%BCr.txt", "für.txt"),
            ("filename=\"=?utf-8?Q?f=C3=BCr.txt?=\"", "für.txt"),
            ("filename==?utf-8?Q?f=C3=BCr;_und?= =?utf-8?Q?_mehr.txt?=; x=y", "für; und mehr.txt"),
            ("filename*0=\"=?utf-8?Q?f=C3\"; filename*1=\"=BCr.txt?=\"", "für.txt"),
            ("filename=f\u{fc}r.txt", "für.txt"),
        ] {
            assert_eq!(file_name(parameters).as_deref(), Some(expected), "{parameters}");
        }
    }
}
