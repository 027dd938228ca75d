//! The commands of the spam filter. Their text goes into logs and the audit log, so it has nothing of a message.

use super::SpamMessage;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// A command of the spam filter. Accounts are named by their addresses.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SpamCommand {
    /// Rates and the state of the model.
    Status,
    /// Judges a message without delivering or learning it.
    Test { message: SpamMessage, account: Option<String> },
    /// Learns from an account's Inbox and Junk.
    LearnAccount { account: String },
    /// Learns messages, for one account or as the operator.
    Learn { label: SpamLabel, messages: Vec<SpamMessage>, account: Option<String> },
    /// Removes the samples that these messages gave, for one account or as the operator.
    Unlearn { messages: Vec<SpamMessage>, account: Option<String> },
    /// Removes the samples of one account, or all.
    Forget { account: Option<String> },
    /// Puts an address or a domain on a list; `None` removes its entry.
    SetEntry { scope: SpamScope, sender: String, list: Option<SpamList> },
    /// A page of the entries of one scope, or of all that the caller may see.
    Lists { scope: Option<SpamScope>, cursor: Option<String> },
    /// The accounts whose outgoing mail is held.
    Held,
    /// Ends an account's hold, and sends or discards its held mail.
    Release { account: String, discard: bool },
}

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

impl SpamCommand {
    /// Whether it changes anything.
    pub fn changes(&self) -> bool {
        use SpamCommand::*;
        !matches!(self, Status | Test { .. } | Lists { .. } | Held)
    }
}

impl fmt::Display for SpamCommand {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        use SpamCommand::*;
        let flag = |account: &Option<String>| account.as_ref().map(|name| format!(" --account {name}"));
        match self {
            Status => write!(out, "spam status"),
            Test { account, .. } => write!(out, "spam test{}", flag(account).unwrap_or_default()),
            LearnAccount { account } => write!(out, "spam learn {account}"),
            Learn { label, messages, account } => {
                let label = if *label == SpamLabel::Spam { "spam" } else { "ham" };
                write!(out, "spam learn --{label}{} (messages: {})", flag(account).unwrap_or_default(), messages.len())
            }
            Unlearn { messages, account } => {
                write!(out, "spam forget{} (messages: {})", flag(account).unwrap_or_default(), messages.len())
            }
            Forget { account } => write!(out, "spam forget{}", flag(account).as_deref().unwrap_or(" --all")),
            SetEntry { scope, sender, list } => {
                write!(out, "spam {} {sender}", list.map_or("unlist", SpamList::name))?;
                match scope {
                    SpamScope::Cluster => Ok(()),
                    SpamScope::Domain(name) => write!(out, " --domain {name}"),
                    SpamScope::Account(name) => write!(out, " --account {name}"),
                }
            }
            Lists { .. } => write!(out, "spam lists"),
            Held => write!(out, "spam held"),
            Release { account, discard } => {
                write!(out, "spam release {account}{}", if *discard { " --discard" } else { "" })
            }
        }
    }
}
