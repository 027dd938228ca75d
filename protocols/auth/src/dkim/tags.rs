//! Lists of tags, as in DKIM-Signature fields and key records.
//!
//! ```abnf
//! tag-list  = tag-spec *( ";" tag-spec ) [ ";" ]                    ; RFC 6376 section 3.2
//! tag-spec  = [FWS] tag-name [FWS] "=" [FWS] tag-value [FWS]
//! tag-name  = ALPHA *ALNUMPUNC
//! ```

use base64::Engine as _;
use base64::alphabet;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use std::ops::Range;

/// Tags of one list; more are an error. RFC 6376 defines twelve.
const TAGS_MAX: usize = 64;

/// Signatures of others may end without `=`, which alters nothing.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_padding_mode(DecodePaddingMode::Indifferent)
        .with_decode_allow_trailing_bits(true),
);

/// A list with its values as they stand.
#[derive(Debug)]
pub(super) struct Tags<'a> {
    list: &'a str,
    /// Names, and where between `=` and `;` the value is.
    tags: Vec<(&'a str, Range<usize>)>,
}

impl<'a> Tags<'a> {
    /// `None` when it is no such list. RFC 6376 section 3.2: a tag that comes twice makes the whole list invalid.
    pub(super) fn parse(list: &'a str) -> Option<Tags<'a>> {
        let mut tags: Vec<(&str, Range<usize>)> = Vec::new();
        let mut at = 0;
        for spec in list.split(';') {
            let end = at + spec.len();
            match spec.split_once('=') {
                Some((name, value)) => {
                    let name = name.trim_ascii();
                    if !is_name(name) || tags.iter().any(|(other, _)| *other == name) || tags.len() == TAGS_MAX {
                        return None;
                    }
                    tags.push((name, end - value.len()..end));
                }
                None if end == list.len() && spec.trim_ascii().is_empty() => {}
                None => return None,
            }
            at = end + 1;
        }
        (!tags.is_empty()).then_some(Tags { list, tags })
    }

    /// The value of a tag without the white space around it.
    pub(super) fn get(&self, name: &str) -> Option<&'a str> {
        self.range(name).and_then(|range| self.list.get(range)).map(str::trim_ascii)
    }

    /// Where the value is in the list, with the white space around it.
    pub(super) fn range(&self, name: &str) -> Option<Range<usize>> {
        self.tags.iter().find(|(other, _)| *other == name).map(|(_, range)| range.clone())
    }

    /// The name of the first tag.
    pub(super) fn first(&self) -> Option<&'a str> {
        self.tags.first().map(|(name, _)| *name)
    }

    /// A value in base64, which may be folded anywhere.
    pub(super) fn decoded(&self, name: &str) -> Option<Vec<u8>> {
        let text: Vec<u8> = self.get(name)?.bytes().filter(|octet| !octet.is_ascii_whitespace()).collect();
        BASE64.decode(text).ok()
    }
}

fn is_name(name: &str) -> bool {
    let allowed = |octet: u8| octet.is_ascii_alphanumeric() || octet == b'_';
    name.starts_with(|first: char| first.is_ascii_alphabetic()) && name.bytes().all(allowed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_are_read_with_their_folds() {
        let tags = Tags::parse(" v=1; b = aGk\r\n\t=;\r\n d=x.example ; x=; ").unwrap();
        assert_eq!((tags.get("v"), tags.get("d"), tags.get("x")), (Some("1"), Some("x.example"), Some("")));
        assert_eq!((tags.decoded("b").as_deref(), tags.first()), (Some(&b"hi"[..]), Some("v")));
    }

    #[test]
    fn what_is_no_list_is_refused() {
        for wrong in ["", ";", "a", "a=1;;b=2", "a=1;a=2", "1=a", "a b=1", "=1"] {
            assert!(Tags::parse(wrong).is_none(), "{wrong}");
        }
    }
}
