//! `alias …`, and the commands of `account` about its names, forwarding and vacation reply

use super::Listing;
use crate::cli::time::{parse_end, parse_start};
use clap::{Args, Subcommand};
use model::UnixMillis;
use std::path::PathBuf;

const SENDERS_HELP: &str = "\
Senders:
  anyone     no restriction (the default)
  members    those who get the list's mail
  accounts   every account of this cluster
  ADDRESS    one address; an alias stands for its members
  @DOMAIN    every address of a domain

Senders of local domains must log in. Those of other domains must not fail SPF.

Example:
  mailnode alias senders all@example.org board@example.org @partner.example";

const RENAME_HELP: &str = "\
Mail, passwords, rights and sessions stay. The user name is the new address from now on,
so it must be changed in mail programs.

Example:
  mailnode account rename ann.lee@example.org ann.berg@example.org";

const VACATION_HELP: &str = "\
The user sees and can change the same reply in the webmail.
While a reply is on, options that you leave out keep their values.

Examples:
  mailnode account vacation ann@example.org --text 'Back on Monday.' --until 2027-01-31
  mailnode account vacation ann@example.org --off";

/// `alias …`
#[derive(Debug, Subcommand)]
pub enum AliasCommand {
    /// Create or replace an alias; one with several targets is a list
    #[command(after_help = "Example:\n  mailnode alias add sales@example.org ann@example.org bob@example.net")]
    Add {
        /// Alias address
        address: String,
        /// Target addresses, or group:NAME
        #[arg(required = true)]
        targets: Vec<String>,
    },
    /// Add or remove single members of a list
    #[command(subcommand)]
    Member(MemberCommand),
    /// Set who may write to a list
    #[command(after_help = SENDERS_HELP)]
    Senders {
        /// Alias address
        address: String,
        /// All who may write
        #[arg(required = true)]
        senders: Vec<String>,
    },
    /// List aliases
    List(Listing),
    /// Remove an alias
    Remove {
        /// Alias address
        address: String,
    },
}

/// `alias member …`
#[derive(Debug, Subcommand)]
pub enum MemberCommand {
    /// Add members and keep the others
    Add(Members),
    /// Remove members and keep the others
    Remove(Members),
}

/// Some members of an alias.
#[derive(Debug, Args)]
pub struct Members {
    /// Alias address
    pub address: String,
    /// Local or remote addresses, or group:NAME
    #[arg(required = true)]
    pub members: Vec<String>,
}

/// A part of `account …`
#[derive(Debug, Subcommand)]
pub enum AccountAddressCommand {
    /// Change an account's address; the old one stays as an alias
    #[command(after_help = RENAME_HELP)]
    Rename {
        /// Account address
        address: String,
        /// New address, in any local domain
        new_address: String,
    },
    /// Set an account's display name
    #[command(after_help = "Example:\n  mailnode account name ann@example.org 'Ann Berg'")]
    Name {
        /// Account address
        address: String,
        /// Display name; empty for none
        name: String,
    },
    /// Forward an account's mail, and keep a copy unless --no-copy is given
    #[command(after_help = "Example:\n  mailnode account forward ann@example.org bob@example.org ann@example.net")]
    Forward {
        /// Account address
        address: String,
        /// Local or remote addresses
        #[arg(required_unless_present = "off")]
        targets: Vec<String>,
        /// Do not deliver to the account itself; its filters and vacation reply do not run
        #[arg(long)]
        no_copy: bool,
        /// Stop forwarding
        #[arg(long, conflicts_with_all = ["targets", "no_copy"])]
        off: bool,
    },
    /// Show, set or turn off an account's vacation reply
    #[command(after_help = VACATION_HELP)]
    Vacation(VacationArguments),
}

/// `account vacation`
#[derive(Debug, Args)]
pub struct VacationArguments {
    /// Account address
    pub address: String,
    /// Turn the reply on, with this text
    #[arg(long, group = "reply")]
    pub text: Option<String>,
    /// Turn the reply on, with the text of this file
    #[arg(long, group = "reply")]
    pub file: Option<PathBuf>,
    /// Subject [default: that of the incoming message]
    #[arg(long)]
    pub subject: Option<String>,
    /// First day, or a local time such as "2027-01-15 12:00" [default: now]
    #[arg(long, value_name = "DATE", value_parser = parse_start)]
    pub from: Option<UnixMillis>,
    /// Last day, or a local time [default: no end]
    #[arg(long, value_name = "DATE", value_parser = parse_end)]
    pub until: Option<UnixMillis>,
    /// Turn the reply off and keep its text
    #[arg(long, conflicts_with_all = ["reply", "subject", "from", "until"])]
    pub off: bool,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}
