//! `settings`

use super::Listing;
use clap::{Args, Subcommand};
use std::path::PathBuf;

const SET_HELP: &str = "\
Names and values are those of the flags; `settings list` shows all names.
The values replace the whole of a list. Logins are read from the named file and stored.

Examples:
  mailnode settings set greylist true
  mailnode settings set dnsbl zen.spamhaus.org bl.spamcop.net
  mailnode settings set relay smtp.example.net:587
  mailnode settings set relay-login ./login.txt
  mailnode settings set alert-webhook - < url.txt";

/// `settings …`
#[derive(Debug, Subcommand)]
pub enum SettingsCommand {
    /// List the values in force on this node, their sources, and the overrides of other nodes
    List(Listing),
    /// Change a setting on all nodes, without a restart
    #[command(after_help = SET_HELP)]
    Set {
        /// Setting name
        name: String,
        /// The value, or the items of a list; "-" reads them, or a login, from standard input
        #[arg(required = true)]
        values: Vec<String>,
        /// Confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Return settings to their defaults
    Unset {
        /// Setting names
        #[arg(required = true)]
        names: Vec<String>,
        /// Confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Print the cluster's settings as TOML, with placeholders for secrets
    Export,
    /// Check a file and show what `settings apply` would change
    Diff {
        /// TOML file, as written by `settings export`
        file: PathBuf,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Replace all settings by those of a file, atomically; settings that it lacks are unset
    Apply {
        /// TOML file, as written by `settings export`
        file: PathBuf,
        /// Confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Show the latest changes, newest first
    History(Listing),
}

/// Options of the commands that change settings.
#[derive(Debug, Args)]
pub struct ChangeOptions {
    /// Confirm a shorter undelete-retention, an empty file, or keeping the login for another relay
    #[arg(long)]
    pub yes: bool,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}
