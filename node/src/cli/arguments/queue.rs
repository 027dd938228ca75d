//! What is done with queued messages.

use super::{Consent, Listing};
use clap::{ArgGroup, Args, Subcommand};

const LIMIT_EXAMPLES: &str = "\
Examples:
  mailnode queue limit example.net --connections 5 --per-minute 100
  mailnode queue limit default --connections 10
  mailnode queue limit source:192.0.2.7 --per-minute 30

Limits not set for a destination come from `default` (initially 20 connections and no rate limit).
Source limits apply across all destinations.";

/// `queue …`
#[derive(Debug, Subcommand)]
pub enum QueueCommand {
    /// List queued messages, oldest first
    List {
        /// Filter by sender address or domain; `<>` matches bounces
        #[arg(long)]
        from: Option<String>,
        /// Filter by pending recipient address or domain
        #[arg(long)]
        to: Option<String>,
        /// Show only messages on hold
        #[arg(long)]
        held: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Show a queued message and its recipients
    Show {
        /// Message ID
        id: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Retry delivery now
    #[command(after_help = "Examples:\n  mailnode queue retry --to example.net\n  mailnode queue retry --all")]
    Retry(Meant),
    /// Put messages on hold
    #[command(after_help = "Example:\n  mailnode queue hold --from ann@example.org")]
    Hold(Meant),
    /// Release messages from hold
    Release(Meant),
    /// Redirect a pending recipient to another address
    #[command(after_help = "Example:\n  mailnode queue redirect 019b3c… bob@exmaple.net bob@example.net\n\n\
        Delivery status notifications still show the original address.")]
    Redirect {
        /// Message ID
        id: String,
        /// Current recipient address
        from: String,
        /// New recipient address
        to: String,
    },
    /// Set cluster-wide delivery limits for a destination or source address
    #[command(after_help = LIMIT_EXAMPLES)]
    #[command(group(ArgGroup::new("change").required(true).multiple(true).args(["connections", "per_minute", "remove"])))]
    Limit {
        /// Domain, relay such as mx.example.net:25, `default`, `source:ADDRESS` (see --source-address), or `source:all`
        #[arg(value_name = "DESTINATION")]
        of: String,
        /// Maximum concurrent connections
        #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
        connections: Option<u32>,
        /// Maximum messages per minute; 0 for no limit
        #[arg(long)]
        per_minute: Option<u32>,
        /// Remove the limit, so that the default applies
        #[arg(long, conflicts_with_all = ["connections", "per_minute"])]
        remove: bool,
    },
    /// List configured delivery limits
    Limits(Listing),
    /// Delete messages without notifying their senders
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
    /// Message IDs
    #[arg(required_unless_present_any = ["from", "to", "all"], conflicts_with_all = ["from", "to", "all"])]
    pub ids: Vec<String>,
    /// Select by sender address or domain; `<>` matches bounces
    #[arg(long)]
    pub from: Option<String>,
    /// Select by pending recipient address or domain
    #[arg(long)]
    pub to: Option<String>,
    /// Select all messages
    #[arg(long)]
    pub all: bool,
}
