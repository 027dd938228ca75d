//! User names and authorisation identities: what is refused at once, and which are the same. The form in which accounts
//! are found is the directory's.

use std::borrow::Cow;

use super::Failure;
use crate::address::Address;
use crate::limits::sasl::NAME_BYTES_MAX;

/// Checks a user name and leaves it as it is. SASLprep (RFC 4013) would refuse all characters that are younger than
/// Unicode 3.2; the directory maps what looks alike, as RFC 8265 section 3.3 does.
///
/// # Errors
/// `Malformed` when it is empty or has control characters, `TooLong` over the bound.
pub fn prepare_name(name: &str) -> Result<String, Failure> {
    if name.len() > NAME_BYTES_MAX {
        return Err(Failure::TooLong);
    }
    if name.is_empty() || name.chars().any(char::is_control) {
        return Err(Failure::Malformed);
    }
    Ok(name.to_owned())
}

/// Whether two names mean one identity.
pub(super) fn is_same(one: &str, other: &str) -> bool {
    one == other || comparable(one) == comparable(other)
}

/// A name without what does not matter in it: case, quotes, forms of characters and of the domain.
pub(super) fn comparable(name: &str) -> String {
    let folded = |text: &str| stringprep::nameprep(text).map_or_else(|_| text.to_lowercase(), Cow::into_owned);
    match Address::parse(name) {
        Ok(address) => format!("{}@{}", folded(address.local_part()), address.domain()),
        Err(_) => folded(name),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_kept_as_they_are() {
        for name in ["Ann@example.org", "rene\u{301}@example.org", "\"odd two\"@example.org", "\u{1f600}@example.org"] {
            assert_eq!(prepare_name(name).as_deref(), Ok(name));
        }
        for (name, failure) in
            [("", Failure::Malformed), ("a\u{7}", Failure::Malformed), (&*"a".repeat(321), Failure::TooLong)]
        {
            assert_eq!(prepare_name(name), Err(failure));
        }
    }

    #[test]
    fn one_identity_has_many_forms() {
        for other in
            ["REN\u{c9}@b\u{fc}cher.example", "rene\u{301}@XN--BCHER-KVA.example", "\"ren\u{e9}\"@b\u{fc}cher.example"]
        {
            assert!(is_same("ren\u{e9}@b\u{fc}cher.example", other), "{other}");
        }
        assert!(!is_same("ann@example.org", "anne@example.org"));
    }
}
