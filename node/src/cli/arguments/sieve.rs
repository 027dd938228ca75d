//! What is done with Sieve scripts.

use super::Listing;
use clap::Subcommand;
use std::path::PathBuf;

const GLOBAL_HELP: &str = "\
The scripts named `before` and `after` run for every message,
before and after the recipient's own script.
Other scripts run only when included: include :global \"NAME\";";

/// `sieve global …`
#[derive(Debug, Subcommand)]
pub enum GlobalCommand {
    /// Create or replace a global script
    #[command(after_help = "Example:\n  mailnode sieve global set before rules.sieve")]
    Set {
        /// Script name
        name: String,
        /// Script file
        script: PathBuf,
    },
    /// List global scripts
    List(Listing),
    /// Print a global script
    Show {
        /// Script name
        name: String,
    },
    /// Remove a global script
    Remove {
        /// Script name
        name: String,
    },
}

/// `sieve …`
#[derive(Debug, Subcommand)]
pub enum SieveCommand {
    /// Check a script for errors
    #[command(
        after_help = "The exit code is 1 when the script has errors.\nExample:\n  mailnode sieve check rules.sieve"
    )]
    Check {
        /// Script file
        script: PathBuf,
    },
    /// Trace a script against a message without storing or sending anything
    #[command(
        after_help = "Assumes that every mailbox exists, no message is a duplicate,\nand there are no contacts or annotations.\n\
        Included scripts are read from the script's directory, as NAME or NAME.sieve.\nExample:\n  mailnode sieve test rules.sieve message.eml --from ann@example.net"
    )]
    Test {
        /// Script file
        script: PathBuf,
        /// Message file (RFC 5322)
        message: PathBuf,
        /// Envelope sender, or "" for a bounce [default: the first address in From]
        #[arg(long)]
        from: Option<String>,
        /// Envelope recipient and owner of the script [default: the first address in To]
        #[arg(long)]
        to: Option<String>,
    },
    /// Show the last runtime error of each of an account's scripts; affected messages went to the inbox
    Errors {
        /// Account address
        address: String,
        /// How they are shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Manage global scripts, which apply to all accounts
    #[command(subcommand, after_help = GLOBAL_HELP)]
    Global(GlobalCommand),
}
