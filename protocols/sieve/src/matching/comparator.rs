//! Comparators (RFC 4790, RFC 5051): which texts are equal, which contain each other, and their order.

use crate::extension::Extension;
use protocols_base::casemap::unicode_casemap;
use std::borrow::Cow;
use std::cmp::Ordering;

/// A comparator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Comparator {
    Octet,
    #[default]
    AsciiCasemap,
    AsciiNumeric,
    UnicodeCasemap,
}

impl Comparator {
    /// By its name, with the extension it needs.
    pub(super) fn named(name: &str) -> Option<(Comparator, Option<Extension>)> {
        match name {
            "i;octet" => Some((Comparator::Octet, None)),
            "i;ascii-casemap" => Some((Comparator::AsciiCasemap, None)),
            "i;ascii-numeric" => Some((Comparator::AsciiNumeric, Some(Extension::AsciiNumeric))),
            "i;unicode-casemap" => Some((Comparator::UnicodeCasemap, Some(Extension::UnicodeCasemap))),
            _ => None,
        }
    }

    /// Two texts are equal when their folded forms are; a text contains another when its folded form does.
    pub(super) fn fold(self, text: &str) -> Cow<'_, str> {
        match self {
            Comparator::Octet | Comparator::AsciiNumeric => Cow::Borrowed(text),
            // RFC 4790 section 9.2.1: the order is that of upper case.
            Comparator::AsciiCasemap => Cow::Owned(text.to_ascii_uppercase()),
            Comparator::UnicodeCasemap => Cow::Owned(unicode_casemap(text)),
        }
    }

    pub(super) fn is_equal(self, left: &str, right: &str) -> bool {
        match self {
            Comparator::Octet => left == right,
            Comparator::AsciiCasemap => left.eq_ignore_ascii_case(right),
            Comparator::AsciiNumeric | Comparator::UnicodeCasemap => self.order(left, right).is_eq(),
        }
    }

    pub(super) fn order(self, left: &str, right: &str) -> Ordering {
        match self {
            Comparator::AsciiNumeric => number(left).cmp(&number(right)),
            _ => self.fold(left).as_bytes().cmp(self.fold(right).as_bytes()),
        }
    }
}

/// The number at the start of a text; a text without one is larger than all numbers (RFC 4790 section 9.1.1).
fn number(text: &str) -> (bool, usize, &str) {
    let length = text.bytes().take_while(u8::is_ascii_digit).count();
    let digits = text[..length].trim_start_matches('0');
    (length == 0, digits.len(), digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_ordered_by_value() {
        let order = |left, right| Comparator::AsciiNumeric.order(left, right);
        assert_eq!(order("9", "10"), Ordering::Less);
        assert_eq!(order("007 a", "7"), Ordering::Equal);
        assert_eq!(order("99999999999999999999999999", "99999999999999999999999998"), Ordering::Greater);
        assert_eq!(order("a", "10"), Ordering::Greater);
        assert_eq!(order("", "a"), Ordering::Equal);
        assert_eq!(order("0", "00"), Ordering::Equal);
    }

    #[test]
    fn case_is_folded_in_ascii_or_in_unicode() {
        assert_eq!(Comparator::AsciiCasemap.order("Frédéric", "FRéDéRIC"), Ordering::Equal);
        assert_ne!(Comparator::AsciiCasemap.order("é", "É"), Ordering::Equal);
        assert_eq!(Comparator::UnicodeCasemap.order("É", "e\u{301}"), Ordering::Equal);
        assert_ne!(Comparator::Octet.order("a", "A"), Ordering::Equal);
        assert_eq!(Comparator::AsciiCasemap.order("a", "B"), Ordering::Less);
    }
}
