//! What is said of domains, accounts and aliases. Plain data; a field is only ever added with a
//! default.

use super::address::Forwarding;
use crate::admin::Note;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A local domain.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DomainItem {
    /// Its name.
    pub name: String,
    /// Where mail to unknown addresses goes.
    pub catch_all: Option<String>,
    /// Accounts in it.
    pub accounts: u64,
    /// The domain whose addresses it has too.
    pub alias_of: Option<String>,
    /// Its own tenant, or that of the domain whose alias it is.
    pub tenant: Option<String>,
    /// The DNS records that were missing or wrong at the last periodic check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dns_faults: Option<String>,
}

/// An account.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AccountItem {
    /// Its address.
    pub address: String,
    /// Its id.
    pub id: u64,
    /// Where it lives.
    pub shard: u32,
    /// Whether it may administer.
    pub admin: bool,
    /// Whether it may log in.
    pub enabled: bool,
    /// When it was made, RFC 3339.
    pub created: String,
    /// The name of its owner, may be empty.
    pub name: String,
    /// Whether it belongs to no person.
    pub shared: bool,
    /// What it may administer.
    pub role: Option<crate::admin::Role>,
    /// The login sources that it is linked to.
    pub sources: Vec<String>,
    /// Bytes of its messages; absent while its shard cannot be read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub used_bytes: Option<u64>,
    /// Its messages; absent likewise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub used_messages: Option<u64>,
    /// The UTC day of its last login, such as `2027-01-31`; absent when none is recorded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_login: Option<String>,
}

/// An account, with what listings leave out.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AccountDetails {
    /// As in listings.
    #[serde(flatten)]
    pub item: AccountItem,
    /// Addresses, and domains as `@domain`, that it may send as besides its own; sorted.
    pub send_as: Vec<String>,
    /// Where its mail is forwarded.
    pub forward: Option<Forwarding>,
    /// Whether it has an authenticator app.
    pub second_factor: bool,
    /// The PAM or LDAP source that has its password, address and name.
    pub password_source: Option<String>,
    /// The ids of the removed accounts that it continues, after an undelete or a restore.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Option<Vec<u64>>)]
    pub former_ids: Vec<u64>,
    /// Sentences about the routes that concern its address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Option<Vec<String>>)]
    pub warnings: Vec<Note>,
}

/// An account that comes from another server, as a line of a file gives it.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportItem {
    /// Its address.
    pub address: String,
    /// The name of its owner, may be empty.
    #[serde(default)]
    pub name: String,
    /// Its password; either this or `hash`.
    #[serde(default)]
    pub password: Option<String>,
    /// Its hash in Dovecot's notation.
    #[serde(default)]
    pub hash: Option<String>,
    /// Further addresses of it.
    #[serde(default)]
    pub aliases: Vec<String>,
    /// Whether it may administer.
    #[serde(default)]
    pub admin: bool,
    /// Whether it may not log in.
    #[serde(default)]
    pub disabled: bool,
    /// Addresses and domains that it may send as besides its own.
    #[serde(default)]
    pub send_as: Vec<String>,
}

impl ImportItem {
    /// Its own address and its aliases.
    pub fn addresses(&self) -> Vec<String> {
        std::iter::once(&self.address).chain(&self.aliases).cloned().collect()
    }

    /// Bytes of its text.
    pub fn bytes(&self) -> usize {
        let optional = |text: &Option<String>| text.as_ref().map_or(0, String::len);
        let addresses: usize = self.aliases.iter().chain(&self.send_as).map(String::len).sum();
        self.address.len() + self.name.len() + optional(&self.password) + optional(&self.hash) + addresses
    }
}

/// Shows whose, never a password or hash.
impl std::fmt::Debug for ImportItem {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "ImportItem({})", self.address)
    }
}

/// What became of an account of an import, or would.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ImportOutcome {
    /// It was made.
    Made,
    /// An account with this address exists; it was not changed.
    AlreadyThere,
    /// It cannot be made, and why.
    Wrong(String),
}

/// An alias.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AliasItem {
    /// Its address.
    pub address: String,
    /// Where its mail goes.
    pub targets: Vec<String>,
    /// Who may write to it: `anyone`, or any of `members`, `accounts`, addresses and `@domain`s.
    pub senders: Vec<String>,
    /// Those of its targets that lead nowhere.
    pub dead_ends: Vec<String>,
}

/// A page of an export.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExportPage {
    pub items: Vec<ImportItem>,
    /// Where the next page begins; `None` at the end.
    pub next: Option<u64>,
}

/// A page of a listing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Page {
    /// The last item of the page before; `None` for the first page.
    pub after: Option<String>,
}
