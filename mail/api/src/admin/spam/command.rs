//! Arguments of the commands of the spam filter.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// What a message is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SpamLabel {
    /// Unwanted mail.
    Spam,
    /// Good mail.
    Ham,
}

/// What a list does with a sender's mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SpamList {
    /// It stays out of Junk if the sender is authenticated.
    Allow,
    /// It goes to Junk.
    Block,
}

/// The recipients to which a list applies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SpamScope {
    /// All accounts.
    Cluster,
    /// The accounts of a local domain.
    Domain(String),
    /// One account.
    Account(String),
}

impl SpamList {
    /// As in JSON and on the command line.
    pub fn name(self) -> &'static str {
        match self {
            SpamList::Allow => "allow",
            SpamList::Block => "block",
        }
    }
}

impl SpamScope {
    /// The domain or the account's address.
    pub fn owner(&self) -> Option<&String> {
        match self {
            SpamScope::Cluster => None,
            SpamScope::Domain(name) | SpamScope::Account(name) => Some(name),
        }
    }
}
