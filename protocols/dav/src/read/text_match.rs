//! `text-match` with its collations (RFC 4791 section 7.5, RFC 6352 section 8.3).

use crate::error::Error;
use crate::limits::dav::MATCH_TEXT_BYTES_MAX;
use crate::xml::{Element, Name};
use std::borrow::Cow;
use unicode_normalization::UnicodeNormalization;

pub(super) const COLLATIONS: [(&str, Collation); 3] =
    [("i;ascii-casemap", Collation::Ascii), ("i;octet", Collation::Octet), ("i;unicode-casemap", Collation::Unicode)];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Collation {
    Octet,
    Ascii,
    Unicode,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum MatchType {
    Equals,
    Contains,
    StartsWith,
    EndsWith,
}

pub(super) struct TextMatch {
    /// Folded by the collation.
    needle: String,
    collation: Collation,
    match_type: MatchType,
    is_negated: bool,
}

impl Collation {
    fn fold(self, text: &str) -> Cow<'_, str> {
        match self {
            Collation::Octet => Cow::Borrowed(text),
            // RFC 5051 section 2, with upper case in place of title case.
            Collation::Unicode if !text.is_ascii() => text.nfkd().flat_map(char::to_uppercase).collect(),
            Collation::Ascii | Collation::Unicode => Cow::Owned(text.to_ascii_uppercase()),
        }
    }
}

impl TextMatch {
    /// Reads a `text-match`, or the `match` of a search for principals. Apple's clients use `match-type` in all three.
    pub fn parse(element: &Element) -> Result<TextMatch, Error> {
        let is_calendar = element.name.namespace == Name::CALDAV;
        let collation = match element.attribute("collation") {
            None | Some("default") if is_calendar => Collation::Ascii,
            None | Some("default") => Collation::Unicode,
            Some(name) => COLLATIONS.iter().find(|(known, _)| *known == name).map(|it| it.1).ok_or_else(|| {
                let condition = if is_calendar { Name::caldav } else { Name::carddav };
                Error::precondition(403, condition("supported-collation"), "This collation is not supported.")
            })?,
        };
        let match_type = match element.attribute("match-type") {
            None | Some("contains") => MatchType::Contains,
            Some("equals") => MatchType::Equals,
            Some("starts-with") => MatchType::StartsWith,
            Some("ends-with") => MatchType::EndsWith,
            Some(_) => return Err(Error::bad_request("This match-type is not supported.")),
        };
        let text = element.text();
        if text.len() > MATCH_TEXT_BYTES_MAX {
            return Err(Error::Status(413, format!("A text to match is limited to {MATCH_TEXT_BYTES_MAX} bytes.")));
        }
        let is_negated = element.attribute("negate-condition") == Some("yes");
        Ok(TextMatch { needle: collation.fold(&text).into_owned(), collation, match_type, is_negated })
    }

    /// Whether one of the values matches, or none if the condition is negated.
    pub fn holds<'a>(&self, values: impl IntoIterator<Item = &'a str>) -> bool {
        let needle = self.needle.as_str();
        let is_found = values.into_iter().map(|value| self.collation.fold(value)).any(|value| match self.match_type {
            MatchType::Equals => value == needle,
            MatchType::Contains => value.len() >= needle.len() && value.contains(needle),
            MatchType::StartsWith => value.starts_with(needle),
            MatchType::EndsWith => value.ends_with(needle),
        });
        is_found != self.is_negated
    }

    /// What [`letters`] of the resource must contain for a value to match, if that is known.
    pub fn required_letters(&self) -> Option<String> {
        // Unicode folds other characters to ASCII, and a line break is written with the letter `n`.
        let is_literal = !self.is_negated && self.collation != Collation::Unicode && !self.needle.contains('\n');
        is_literal.then(|| letters(self.needle.as_bytes()))
    }

    /// The only value that matches, if there is just one.
    pub fn exact(&self) -> Option<&str> {
        let is_exact = self.collation == Collation::Octet && self.match_type == MatchType::Equals && !self.is_negated;
        is_exact.then_some(self.needle.as_str())
    }
}

/// The ASCII letters and digits in upper case, which are the same however a text is folded and escaped.
pub(super) fn letters(bytes: &[u8]) -> String {
    bytes.iter().filter(|byte| byte.is_ascii_alphanumeric()).map(|byte| char::from(byte.to_ascii_uppercase())).collect()
}
