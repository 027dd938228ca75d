//! Lists that are kept elsewhere (RFC 6134). There is one: the contacts of the account.

use super::{Halt, Run};
use crate::error::quoted;
use protocols_base::mime::unescape;
use std::borrow::Cow;

/// RFC 6134 section 2.5: a name that begins with a colon is short for one that begins with this.
const SHORT_FOR: &str = "urn:ietf:params:sieve:";
const CONTACTS: &str = "urn:ietf:params:sieve:addrbook:default";
/// What the addresses of contacts cost: an address book has some thousand cards, and each is read.
const CONTACTS_WORK: usize = 20_000_000;
/// What looking up one address costs.
const CONTACT_WORK: usize = 20_000;

/// Whether this server has the list.
pub(crate) fn is_list(name: &str) -> bool {
    let whole = match name.strip_prefix(':') {
        Some(rest) => Cow::Owned(format!("{SHORT_FOR}{rest}")),
        None => Cow::Borrowed(name),
    };
    unescape(whole.as_bytes(), b'%').eq_ignore_ascii_case(CONTACTS.as_bytes())
}

/// The same with a reason for the script's author.
pub(crate) fn check_list(name: &str) -> Result<(), String> {
    if is_list(name) {
        Ok(())
    } else {
        Err(format!("unknown list {}; use \":addrbook:default\" for contacts", quoted(name)))
    }
}

impl Run<'_> {
    /// The addresses in a list.
    pub(crate) fn list(&mut self, name: &str) -> Result<Vec<String>, Halt> {
        check_list(name).map_err(Halt::error)?;
        self.spend(CONTACTS_WORK)?;
        Ok(self.account.contacts()?)
    }

    /// Whether any value is in any of the lists. `${0}` is what the list has.
    pub(super) fn is_in_lists<V: AsRef<str>>(
        &mut self,
        values: &[V],
        lists: &[Cow<'_, str>],
    ) -> Result<Option<String>, Halt> {
        for name in lists {
            check_list(name).map_err(Halt::error)?;
            for value in values {
                self.spend(CONTACT_WORK + value.as_ref().len())?;
                if let Some(member) = self.account.contact(value.as_ref().trim())? {
                    return Ok(Some(member));
                }
            }
        }
        Ok(None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_contacts_have_several_names() {
        for name in [":addrbook:default", ":AddrBook:%44%65%66ault", "urn:ietf:params:sieve:addrbook:DEFAULT"] {
            assert!(is_list(name), "{name}");
        }
        for name in ["", ":", "addrbook:default", ":addrbook:personal", "tag:example.com,2011-01-01:x"] {
            assert!(!is_list(name), "{name}");
        }
    }
}
