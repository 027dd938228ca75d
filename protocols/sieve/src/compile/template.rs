//! Strings of a script: constant, or with variables that are put in when the string is used (RFC 5229 section 3). Encoded characters
//! (RFC 5228 section 2.4.2.4) are decoded here, before variables are looked for.

use super::Compiler;
use crate::error::{Position, ScriptError};
use crate::extension::Extension;
use crate::limits::sieve::MATCH_VARIABLES_MAX;
use memchr::memmem;
use std::fmt;

/// A string of a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Template {
    Constant(String),
    Pieces(Vec<Piece>),
}

/// A part of a string that is not constant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Piece {
    Text(String),
    Variable(Variable),
    /// A match variable.
    Match(usize),
}

/// The name of a variable, in lower case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Variable {
    /// Shared among the scripts of a run (RFC 6609 section 3.4).
    pub(crate) is_global: bool,
    pub(crate) name: String,
}

impl Template {
    pub(super) fn new(text: String, at: Position, compiler: &mut Compiler) -> Result<Template, ScriptError> {
        if !text.contains("${") {
            return Ok(Template::Constant(text));
        }
        let is_encoded = compiler.has_required(Extension::EncodedCharacter);
        let text = if is_encoded { decode(&text).map_err(|error| ScriptError::new(at, error))? } else { text };
        if !compiler.has_required(Extension::Variables) {
            return Ok(Template::Constant(text));
        }
        let (mut pieces, mut constant, mut rest) = (Vec::new(), String::new(), text.as_str());
        while let Some(start) = memmem::find(rest.as_bytes(), b"${") {
            constant.push_str(&rest[..start]);
            rest = &rest[start..];
            match reference(&rest[2..]) {
                Some(name) => {
                    rest = &rest[name.len() + 3..];
                    if !constant.is_empty() {
                        pieces.push(Piece::Text(std::mem::take(&mut constant)));
                    }
                    pieces.push(piece(name, at, compiler)?);
                }
                None => {
                    constant.push('$');
                    rest = &rest[1..];
                }
            }
        }
        constant.push_str(rest);
        if pieces.is_empty() {
            return Ok(Template::Constant(constant));
        }
        if !constant.is_empty() {
            pieces.push(Piece::Text(constant));
        }
        Ok(Template::Pieces(pieces))
    }

    /// The text, when it has no variables.
    pub(crate) fn as_constant(&self) -> Option<&str> {
        match self {
            Template::Constant(text) => Some(text),
            Template::Pieces(_) => None,
        }
    }
}

/// As it is written in the script, without escapes.
impl fmt::Display for Template {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pieces = match self {
            Template::Constant(text) => return formatter.write_str(text),
            Template::Pieces(pieces) => pieces,
        };
        pieces.iter().try_for_each(|piece| match piece {
            Piece::Text(text) => formatter.write_str(text),
            Piece::Variable(Variable { is_global: true, name }) => write!(formatter, "${{global.{name}}}"),
            Piece::Variable(Variable { name, .. }) => write!(formatter, "${{{name}}}"),
            Piece::Match(number) => write!(formatter, "${{{number}}}"),
        })
    }
}

/// `variable-ref = "${" [namespace] variable-name "}"`: the name behind the `${`, if one is there.
fn reference(text: &str) -> Option<&str> {
    let is_part = |octet: &u8| octet.is_ascii_alphanumeric() || matches!(octet, b'_' | b'.');
    let length = text.bytes().take_while(|octet| is_part(octet)).count();
    let name = text.get(..length).filter(|_| text[length..].starts_with('}'))?;
    let mut parts = name.split('.');
    let is_valid = if name.contains('.') { parts.next().is_some_and(is_identifier) } else { true };
    (is_valid && parts.all(|part| is_identifier(part) || is_number(part))).then_some(name)
}

/// `identifier = (ALPHA / "_") *(ALPHA / DIGIT / "_")`
pub(crate) fn is_identifier(name: &str) -> bool {
    !name.is_empty()
        && !name.starts_with(|first: char| first.is_ascii_digit())
        && name.bytes().all(|octet| octet.is_ascii_alphanumeric() || octet == b'_')
}

fn is_number(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(|octet| octet.is_ascii_digit())
}

fn piece(name: &str, at: Position, compiler: &mut Compiler) -> Result<Piece, ScriptError> {
    if !is_number(name) {
        return Ok(Piece::Variable(compiler.variable(name, at)?));
    }
    match name.parse::<usize>() {
        Ok(number) if number < MATCH_VARIABLES_MAX => Ok(Piece::Match(number)),
        _ => Err(ScriptError::new(
            at,
            format!("${{{name}}} is beyond the last match variable, ${{{}}}", MATCH_VARIABLES_MAX - 1),
        )),
    }
}

/// Replaces `${hex:…}` and `${unicode:…}`. What is not of this form stays as it is.
fn decode(text: &str) -> Result<String, String> {
    let (mut octets, mut rest) = (Vec::with_capacity(text.len()), text);
    while let Some(start) = memmem::find(rest.as_bytes(), b"${") {
        octets.extend_from_slice(&rest.as_bytes()[..start]);
        rest = &rest[start..];
        if let Some(length) = encoded(&rest[2..], &mut octets)? {
            rest = &rest[2 + length..];
        } else {
            octets.push(b'$');
            rest = &rest[1..];
        }
    }
    octets.extend_from_slice(rest.as_bytes());
    String::from_utf8(octets).map_err(|_| "${hex:...} is not valid UTF-8".to_owned())
}

/// ```abnf
/// encoded-arb-octets   = "${hex:" hex-pair-seq "}"
/// encoded-unicode-char = "${unicode:" unicode-hex-seq "}"
/// ```
/// Decodes what is behind the `${` and returns its length.
fn encoded(text: &str, into: &mut Vec<u8>) -> Result<Option<usize>, String> {
    let begins = |name: &str| text.get(..name.len()).is_some_and(|start| start.eq_ignore_ascii_case(name));
    let (is_hex, start) = match (begins("hex:"), begins("unicode:")) {
        (true, _) => (true, "hex:".len()),
        (_, true) => (false, "unicode:".len()),
        _ => return Ok(None),
    };
    let is_part = |octet: &u8| octet.is_ascii_hexdigit() || b" \t\r\n".contains(octet);
    let length = text[start..].bytes().take_while(|octet| is_part(octet)).count();
    let values = &text[start..start + length];
    let is_sound = values.split_ascii_whitespace().all(|digits| !is_hex || digits.len() <= 2);
    if !text[start + length..].starts_with('}') || !is_sound || values.trim().is_empty() {
        return Ok(None);
    }
    for digits in values.split_ascii_whitespace() {
        let value = u32::from_str_radix(digits, 16).unwrap_or(u32::MAX);
        match (is_hex, char::from_u32(value)) {
            (true, _) => into.push(value as u8),
            (false, Some(character)) => into.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes()),
            (false, None) => return Err(format!("{digits} is not a valid Unicode character")),
        }
    }
    Ok(Some(start + length + 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The examples of RFC 5228 section 2.4.2.4.
    #[test]
    fn encoded_characters_are_decoded_when_they_are_well_formed() {
        for (text, decoded) in [
            ("$${hex:40}", "$@"),
            ("${hex: 40 }", "@"),
            ("${HEX: 40}", "@"),
            ("${hex:40", "${hex:40"),
            ("${hex:400}", "${hex:400}"),
            ("${hex:4${hex:30}}", "${hex:40}"),
            ("${unicode:40}", "@"),
            ("${ unicode:40}", "${ unicode:40}"),
            ("${UNICODE:40}", "@"),
            ("${UnICoDE:0000040}", "@"),
            ("${Unicode:40}", "@"),
            ("${Unicode:Cool}", "${Unicode:Cool}"),
            ("${hex:}", "${hex:}"),
            ("${hex:c3}${hex:a9}${hex: C3\r\n\tA9}", "éé"),
            ("${unicode:e9 1F4EC}", "é\u{1f4ec}"),
        ] {
            assert_eq!(decode(text).as_deref(), Ok(decoded), "{text}");
        }
        for text in ["${unicode:200000}", "${Unicode:DF01}", "${unicode:123456789a}", "${hex:ff}"] {
            assert!(decode(text).is_err(), "{text}");
        }
    }

    #[test]
    fn references_are_told_from_other_text() {
        for (text, name) in [
            ("a}", Some("a")),
            ("A_1} b", Some("A_1")),
            ("global.a}", Some("global.a")),
            ("07}", Some("07")),
            ("}", None),
            ("doh!}", None),
            ("1a}", None),
            ("1.a}", None),
            ("a.}", None),
            ("a", None),
            ("é}", None),
        ] {
            assert_eq!(reference(text), name, "{text}");
        }
    }
}
