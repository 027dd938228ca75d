//! What is done with queued messages.

use super::{Consent, Listing};
use clap::{ArgGroup, Args, Subcommand};

const LIMIT_EXAMPLES: &str = "\
Examples:
  mailnode queue limit example.net --connections 5 --per-minute 100
  mailnode queue limit default --connections 10
  mailnode queue limit source:192.0.2.7 --per-minute 30

What is not given for a destination is as in the default: 20 connections and no limit per minute.
The limits of a source count over all destinations.";

/// `queue …`
#[derive(Debug, Subcommand)]
pub enum QueueCommand {
    /// Show queued messages, oldest first
    List {
        /// The sender: an address or a domain, `<>` for reports
        #[arg(long)]
        from: Option<String>,
        /// A pending recipient: an address or a domain
        #[arg(long)]
        to: Option<String>,
        /// Only messages on hold
        #[arg(long)]
        held: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Show one message with its recipients
    Show {
        /// Its id
        id: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Try messages now
    #[command(after_help = "Examples:\n  mailnode queue retry --to example.net\n  mailnode queue retry --all")]
    Retry(Meant),
    /// Keep messages until they are released
    #[command(after_help = "Example:\n  mailnode queue hold --from ann@example.org")]
    Hold(Meant),
    /// Send messages that are on hold
    Release(Meant),
    /// Give a pending recipient another address
    #[command(after_help = "Example:\n  mailnode queue redirect 019b3c… bob@exmaple.net bob@example.net\n\n\
        The sender still hears of the first address.")]
    Redirect {
        /// The message's id
        id: String,
        /// The recipient's address
        from: String,
        /// The new address
        to: String,
    },
    /// Limit how much mail goes to a destination or leaves from an address, for all nodes together
    #[command(after_help = LIMIT_EXAMPLES)]
    #[command(group(ArgGroup::new("change").required(true).multiple(true).args(["connections", "per_minute", "remove"])))]
    Limit {
        /// A domain, a relay such as mx.example.net:25, `default`, `source:ADDRESS` as in --source-address, or `source:all`
        of: String,
        /// Connections at a time
        #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
        connections: Option<u32>,
        /// Messages per minute; 0 for no limit
        #[arg(long)]
        per_minute: Option<u32>,
        /// Let the default count again
        #[arg(long, conflicts_with_all = ["connections", "per_minute"])]
        remove: bool,
    },
    /// Show the limits that are set
    Limits(Listing),
    /// Delete messages without a report to their senders
    Remove {
        /// Which
        #[command(flatten)]
        meant: Meant,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
    },
}

/// Queued messages, by their ids or by what they have in common.
#[derive(Clone, Debug, Args)]
pub struct Meant {
    /// Ids of messages
    #[arg(required_unless_present_any = ["from", "to", "all"], conflicts_with_all = ["from", "to", "all"])]
    pub ids: Vec<String>,
    /// All from this sender: an address or a domain, `<>` for reports
    #[arg(long)]
    pub from: Option<String>,
    /// All with this pending recipient: an address or a domain
    #[arg(long)]
    pub to: Option<String>,
    /// All messages
    #[arg(long)]
    pub all: bool,
}
