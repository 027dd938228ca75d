//! Commands about what an address is called, where it leads and what it answers.

use serde::{Deserialize, Serialize};
use std::fmt::{Display, Formatter, Result};
use utoipa::ToSchema;

/// Each is answered with [`AddressChange`], and those about vacation with [`Vacation`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AddressCommand {
    /// Gives an account a new address. The old one becomes an alias. Repeating it completes an interrupted rename.
    Rename {
        /// The account.
        old: String,
        /// Its new address.
        new: String,
    },
    /// Sets the display name of an account.
    Name {
        /// The account.
        address: String,
        /// Empty for none.
        name: String,
    },
    /// Forwards the mail of an account.
    Forward {
        /// The account.
        address: String,
        /// `None` stops forwarding.
        forward: Option<Forwarding>,
    },
    /// Shows the vacation reply of an account.
    VacationShow {
        /// The account.
        address: String,
    },
    /// Sets the vacation reply of an account. While one is on, its fields that are not given stay.
    VacationSet {
        /// The account.
        address: String,
        /// `None` turns it off and keeps its text.
        vacation: Option<Vacation>,
    },
    /// Adds or removes members of an alias.
    Members {
        /// The alias.
        address: String,
        /// Addresses, local or not.
        members: Vec<String>,
        /// Whether they are added.
        add: bool,
    },
    /// Says who may write to an alias.
    Senders {
        /// The alias.
        address: String,
        /// `anyone` alone, or any of `members`, `accounts`, addresses and `@domain`s.
        senders: Vec<String>,
    },
    /// Gives a domain all addresses of another one. It is added if it is not local yet.
    DomainAlias {
        /// The alias.
        domain: String,
        /// `None` makes it independent again.
        target: Option<String>,
    },
}

/// Where an account's mail goes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Forwarding {
    /// Addresses, local or not.
    pub targets: Vec<String>,
    /// Whether the account gets the mail as well.
    pub keeps_copy: bool,
}

/// The vacation reply that the account's owner sees in the webmail (RFC 8621 section 8).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Vacation {
    /// Whether it is sent between its times.
    pub enabled: bool,
    /// When it begins, RFC 3339.
    pub from: Option<String>,
    /// When it ends, RFC 3339.
    pub until: Option<String>,
    /// Without one, the reply repeats the subject of the message.
    pub subject: Option<String>,
    /// The plain text.
    pub text: Option<String>,
}

/// What a change did besides the obvious.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AddressChange {
    /// The targets or senders that were there before, if they were others.
    pub replaced: Vec<String>,
    /// What named the old address of a renamed account, and now names the new one.
    pub updated: Vec<String>,
    /// Sentences about what probably was not meant.
    pub warnings: Vec<String>,
}

impl Display for AddressCommand {
    fn fmt(&self, out: &mut Formatter<'_>) -> Result {
        use AddressCommand::*;
        match self {
            Rename { old, new } => write!(out, "account rename {old} {new}"),
            Name { address, name } => write!(out, "account name {address} {name}"),
            Forward { address, forward: None } => write!(out, "account forward {address} --off"),
            Forward { address, forward: Some(Forwarding { targets, keeps_copy }) } => {
                let copy = if *keeps_copy { "" } else { " --no-copy" };
                write!(out, "account forward {address} {}{copy}", targets.join(" "))
            }
            VacationShow { address } => write!(out, "account vacation {address}"),
            VacationSet { address, vacation: Some(_) } => write!(out, "account vacation {address} --text"),
            VacationSet { address, vacation: None } => write!(out, "account vacation {address} --off"),
            Members { address, members, add } => {
                write!(out, "alias member {} {address} {}", if *add { "add" } else { "remove" }, members.join(" "))
            }
            Senders { address, senders } => write!(out, "alias senders {address} {}", senders.join(" ")),
            DomainAlias { domain, target } => {
                write!(out, "domain alias {domain} {}", target.as_deref().unwrap_or("--off"))
            }
        }
    }
}
