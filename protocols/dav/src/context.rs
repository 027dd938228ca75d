//! What a request needs from the directory and from other accounts. `mail` gathers it.

pub mod profile;

use super::collection::Listing;
use model::mailbox::sharing::Grantee;
use model::{AccountId, UnixMillis};
use protocols_ical::content::Property;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A principal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    pub account: AccountId,
    /// The display name.
    pub name: String,
    pub address: String,
    /// The main address, then the account's own aliases, in lower case.
    pub addresses: Vec<String>,
}

impl Person {
    /// The display name for mail from `address`. Any other address than a listed one or its sub-address may be a mask.
    pub fn name_as(&self, address: &str) -> Option<&str> {
        let (local, domain) = address.rsplit_once('@')?;
        let plain = format!("{}@{domain}", local.split('+').next().unwrap_or(local));
        let is_listed = self.addresses.iter().any(|own| own == address || *own == plain);
        Some(self.name.as_str()).filter(|name| is_listed && !name.is_empty())
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Context {
    pub now: UnixMillis,
    /// Who is logged in.
    pub user: Person,
    /// Whose account the store is.
    pub owner: Person,
    /// All grantees that cover the user, after the tenant rules.
    pub access: Vec<Grantee>,
    /// Collections of others that the user may read. Only for a home.
    pub shares: Vec<Listing>,
    /// Other principals that may be shown.
    pub others: Vec<Person>,
    /// Addresses to which no scheduling message can be sent.
    pub undeliverable: BTreeSet<String>,
    /// Those addresses of [`super::sharing::named`] with which the owner may share.
    pub grantees: BTreeMap<String, Grantee>,
}

impl Context {
    /// Whether the user works in another account.
    pub fn is_guest(&self) -> bool {
        self.user.account != self.owner.account
    }

    /// Now, in UTC seconds.
    pub(super) fn seconds(&self) -> i64 {
        i64::try_from(self.now / 1000).unwrap_or_default()
    }

    /// The ORGANIZER of a meeting that the user makes in the owner's name.
    pub(super) fn organizer(&self) -> Property {
        let mut organizer = Property::new("ORGANIZER", &format!("mailto:{}", self.owner.address));
        organizer.set_parameter("CN", self.owner.name_as(&self.owner.address));
        organizer.set_parameter("SENT-BY", self.is_guest().then(|| format!("mailto:{}", self.user.address)).as_deref());
        organizer
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{ANN, person};

    #[test]
    fn mail_from_an_unlisted_address_has_no_name() {
        let ann = person(ANN);
        let names = ["a.smith@example.org", "ann+tax@example.org", "x7f3@example.org"].map(|from| ann.name_as(from));
        assert_eq!(names, [Some("Ann"), Some("Ann"), None]);
    }
}
