//! `account send-as` and `account from-check`

use super::Listing;
use clap::{Subcommand, ValueEnum};

const EXAMPLE: &str = "\
An account can always send as its own address and as aliases that lead to it.
A domain includes the addresses of other accounts in it, but no subdomains.
It does not have to be local.

Examples:
  mailnode account send-as add printer@example.org scanner@example.org
  mailnode account send-as add shop@example.org @shop.example";

/// `account send-as …`
#[derive(Debug, Subcommand)]
pub enum SendAsCommand {
    /// Allow addresses or whole domains in From and as the envelope sender
    #[command(after_help = EXAMPLE)]
    Add {
        /// Account address
        address: String,
        /// Addresses, or @DOMAIN for all addresses of a domain
        #[arg(required = true)]
        senders: Vec<String>,
    },
    /// Remove addresses or domains from an account's list
    Remove {
        /// Account address
        address: String,
        /// Entries as shown by `account send-as list`
        #[arg(required = true)]
        senders: Vec<String>,
    },
    /// List the additional addresses and domains that an account may send as
    List {
        /// Account address
        address: String,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
}

/// What SMTP submission does with a `From` address that the account may not use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum FromCheckMode {
    /// Reject the message
    Enforce,
    /// Accept the message and log a warning
    Log,
}
