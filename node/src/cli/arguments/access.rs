//! What opens an account beside its password.

use super::Listing;
use clap::Subcommand;

/// `session …`
#[derive(Debug, Subcommand)]
pub enum SessionCommand {
    /// Show where somebody is logged in
    List {
        /// Whose
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Log a page out, on every node at once
    #[command(
        after_help = "Examples:\n  mailnode session revoke ann@example.org 17\n  mailnode session revoke ann@example.org --all"
    )]
    Revoke {
        /// Whose
        address: String,
        /// The number in the list
        #[arg(required_unless_present = "all")]
        id: Option<u64>,
        /// Every session of the account
        #[arg(long, conflicts_with = "id")]
        all: bool,
    },
}

/// `app-password …`
#[derive(Debug, Subcommand)]
pub enum AppPasswordCommand {
    /// Make a password for a mail program and print it
    #[command(
        after_help = "Example:\n  mailnode app-password add ann@example.org \"Ann's telephone\" --protocol imap --protocol submission"
    )]
    Add {
        /// Whose
        address: String,
        /// What it is for
        name: String,
        /// A protocol that takes it: imap, pop3, submission, managesieve or jmap; all when none is given
        #[arg(long = "protocol", value_name = "PROTOCOL")]
        protocols: Vec<String>,
    },
    /// Show app passwords and when they were used
    List {
        /// Whose
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Remove one and end the connections that use it
    Remove {
        /// Whose
        address: String,
        /// The number in the list
        #[arg(required_unless_present = "all")]
        id: Option<u64>,
        /// Every app password of the account
        #[arg(long, conflicts_with = "id")]
        all: bool,
    },
}

/// `passkey …`
#[derive(Debug, Subcommand)]
pub enum PasskeyCommand {
    /// Show passkeys and when they were used
    List {
        /// Whose
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Remove one and end the sessions that it has opened
    Remove {
        /// Whose
        address: String,
        /// The number in the list
        id: u64,
    },
}

/// `second-factor …`
#[derive(Debug, Subcommand)]
pub enum SecondFactorCommand {
    /// Ask for a one-time password on pages; mail programs need app passwords then
    #[command(
        after_help = "Prints the secret for an authenticator program and codes for who has lost it. An earlier second factor ends,\nand so do all sessions and the connections that logged in with the password."
    )]
    On {
        /// Whose
        address: String,
    },
    /// The password alone logs in again
    Off {
        /// Whose
        address: String,
    },
}
