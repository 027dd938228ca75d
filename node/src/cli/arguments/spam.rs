//! `spam …`

use super::{Consent, Listing};
use clap::{ArgGroup, Args, Subcommand};
use std::path::PathBuf;

const LEARN_HELP: &str = "\
A FILE is one message, an mbox, or - for standard input.

Examples:
  mailnode spam learn --all
  mailnode spam learn ann@example.org
  mailnode spam learn --spam junk/*.eml";

/// `spam …`
#[derive(Debug, Subcommand)]
pub enum SpamCommand {
    /// Show rates, corrections and what the model has learned
    Status(Listing),
    /// Explain the verdict on a message, without delivering or learning it
    Test {
        /// The message, or - for standard input
        file: PathBuf,
        /// Also use this account's lists, history and part of the model
        #[arg(long, value_name = "ADDRESS")]
        account: Option<String>,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Learn from the Inbox and Junk folders of accounts, or from files
    #[command(after_help = LEARN_HELP)]
    Learn(Learn),
    /// Forget learned files, an account's samples, or all samples
    Forget(Forget),
    /// Keep a sender's authenticated mail out of Junk
    Allow(Entry),
    /// File a sender's mail in Junk
    Block(Entry),
    /// Remove a sender from the allow or block list
    Unlist(Entry),
    /// List allowed and blocked senders
    Lists {
        /// The only list to show
        #[command(flatten)]
        owner: Owner,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// List the accounts whose outgoing mail is held
    Held(Listing),
    /// End an account's hold and send its held mail
    Release {
        /// Account address
        account: String,
        /// Delete its held, deferred and scheduled mail to other servers instead
        #[arg(long)]
        discard: bool,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
}

/// `spam learn`
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("label").args(["spam", "ham"])))]
pub struct Learn {
    /// Account addresses; with --spam or --ham, files
    #[arg(value_name = "ACCOUNT|FILE", required_unless_present = "all")]
    pub sources: Vec<PathBuf>,
    /// Learn from all accounts
    #[arg(long, conflicts_with_all = ["sources", "label", "account"])]
    pub all: bool,
    /// The files are spam
    #[arg(long)]
    pub spam: bool,
    /// The files are good mail
    #[arg(long)]
    pub ham: bool,
    /// Learn the files as this account's mail
    #[arg(long, value_name = "ADDRESS", requires = "label")]
    pub account: Option<String>,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}

/// `spam forget`
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("samples").args(["files", "account", "all"]).required(true).multiple(true)))]
pub struct Forget {
    /// Messages to forget
    #[arg(value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// The account that the files were learned for; without files, forget all its samples
    #[arg(long, value_name = "ADDRESS")]
    pub account: Option<String>,
    /// Forget everything that the model has learned
    #[arg(long, conflicts_with_all = ["files", "account"])]
    pub all: bool,
    /// Confirmation
    #[command(flatten)]
    pub consent: Consent,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}

/// An entry of a list.
#[derive(Debug, Args)]
pub struct Entry {
    /// Address, or domain with its subdomains; applies to all accounts by default
    pub sender: String,
    /// The list
    #[command(flatten)]
    pub owner: Owner,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}

/// The owner of a list.
#[derive(Debug, Args)]
pub struct Owner {
    /// Use this account's list
    #[arg(long, value_name = "ADDRESS", conflicts_with = "domain")]
    pub account: Option<String>,
    /// Use this local domain's list
    #[arg(long)]
    pub domain: Option<String>,
}
