//! What opens an account beside its password.

use super::Listing;
use clap::Subcommand;

/// `session …`
#[derive(Debug, Subcommand)]
pub enum SessionCommand {
    /// List an account's webmail sessions
    List {
        /// Account address
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Revoke a session on all nodes
    #[command(
        after_help = "Examples:\n  mailnode session revoke ann@example.org 17\n  mailnode session revoke ann@example.org --all"
    )]
    Revoke {
        /// Account address
        address: String,
        /// Session ID from `session list`
        #[arg(required_unless_present = "all")]
        id: Option<u64>,
        /// Revoke all sessions of the account
        #[arg(long, conflicts_with = "id")]
        all: bool,
    },
}

/// `app-password …`
#[derive(Debug, Subcommand)]
pub enum AppPasswordCommand {
    /// Generate an app password and print it
    #[command(
        after_help = "Example:\n  mailnode app-password add ann@example.org \"Ann's phone\" --protocol imap --protocol submission"
    )]
    Add {
        /// Account address
        address: String,
        /// Label, such as the name of the device
        name: String,
        /// Restrict to imap, pop3, submission, managesieve or jmap; may be repeated [default: all]
        #[arg(long = "protocol", value_name = "PROTOCOL")]
        protocols: Vec<String>,
    },
    /// List app passwords and when they were last used
    List {
        /// Account address
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Remove an app password and close the connections that use it
    Remove {
        /// Account address
        address: String,
        /// App password ID from `app-password list`
        #[arg(required_unless_present = "all")]
        id: Option<u64>,
        /// Remove all app passwords of the account
        #[arg(long, conflicts_with = "id")]
        all: bool,
    },
}

/// `passkey …`
#[derive(Debug, Subcommand)]
pub enum PasskeyCommand {
    /// List passkeys and when they were last used
    List {
        /// Account address
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Remove a passkey and revoke the sessions opened with it
    Remove {
        /// Account address
        address: String,
        /// Passkey ID from `passkey list`
        id: u64,
    },
}

/// `second-factor …`
#[derive(Debug, Subcommand)]
pub enum SecondFactorCommand {
    /// Require a one-time code for webmail login; mail clients then need app passwords
    #[command(
        after_help = "Prints the secret for an authenticator app, and recovery codes. Replaces any existing second factor,\nrevokes all sessions and closes connections that logged in with the password."
    )]
    On {
        /// Account address
        address: String,
    },
    /// Turn off two-factor authentication
    Off {
        /// Account address
        address: String,
    },
}
