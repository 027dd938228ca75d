//! Addresses of header fields, as the raw pieces that IMAP's envelope wants; display names stay encoded.

mod author;
mod list;
mod plain;

pub use author::{ambiguous_from, claimed_authors, is_unambiguous, with_plain_from, with_quoted_from};
pub(super) use list::parse_addresses;

use serde::{Deserialize, Serialize};

use super::header::unfold;
use super::raw_text::RawText;
use crate::limits::mime::ADDRESSES_MAX;

/// The addresses of a field's value, a bounded number of them.
pub fn addresses(value: &[u8]) -> Vec<Address> {
    let mut found = Vec::new();
    parse_addresses(&unfold(value), &mut found, ADDRESSES_MAX);
    found
}

/// One entry of an address list in the shape of RFC 9051 section 7.5.2.
/// `host` is `None` for the two group markers: a group's start has its name in `mailbox`, its end has none.
/// An address without a domain has an empty `host`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Address {
    /// Display name, quotes and escapes removed, encoded words kept; for `a@b (Name)` the comment.
    pub name: Option<RawText>,
    /// Source route such as `@a,@b`.
    pub route: Option<RawText>,
    /// Local part without quotes, or a group's name.
    pub mailbox: Option<RawText>,
    /// Domain or address literal.
    pub host: Option<RawText>,
}

impl Address {
    /// Whether this entry opens or closes a group and names nobody.
    pub fn is_group_marker(&self) -> bool {
        self.host.is_none()
    }

    /// The display name, decoded.
    pub fn decoded_name(&self) -> Option<String> {
        self.name.as_ref().map(RawText::decoded)
    }

    /// `mailbox@host`, or `None` for a group marker. Without a domain it is the mailbox alone.
    pub fn address(&self) -> Option<String> {
        let host = String::from_utf8_lossy(self.host.as_ref()?);
        let mailbox = self.mailbox.as_ref().map_or("".into(), |mailbox| String::from_utf8_lossy(mailbox));
        Some(if host.is_empty() { mailbox.into_owned() } else { format!("{mailbox}@{host}") })
    }
}
