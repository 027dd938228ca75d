//! `mailnode queue …`: the listing, and changes of one message or of many.

use crate::cli::arguments::{Consent, Listing};
use crate::cli::exit::{Exit, Failure};
use crate::cli::operation::status::count;
use crate::cli::run::done;
use crate::cli::{consent, listing};
use clap::{ArgGroup, Args, Subcommand};
use cluster::{Clock, SystemClock};
use mail_api::admin::command;
use mail_core::hold_reason::HoldReason;
use node_server::admin::{Client, QueueChange, QueueFilter, QueueItem, SendingLimitChange};
use node_server::terminal::Destructive;
use node_server::terminal::printable::printable;
use std::cell::Cell;

const LIMIT_EXAMPLES: &str = "\
Examples:
  mailnode queue limit example.net --connections 5 --per-minute 100
  mailnode queue limit 'mx:*.protection.outlook.com' --per-minute 60
  mailnode queue limit default --connections 10
  mailnode queue limit source:192.0.2.7 --per-minute 30

Limits not set for a destination come from `default` (initially 20 connections and no rate limit).
All domains whose MX hosts match mx:HOSTS share that limit, unless they have their own.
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
    Release {
        /// Which
        #[command(flatten)]
        meant: Meant,
        /// Also release quarantined mail, which may be a virus, and spam that was not forwarded
        #[arg(long, conflicts_with = "ids", add = Destructive)]
        include_quarantined: bool,
        /// Leave those on hold, which is the default
        #[arg(long, conflicts_with_all = ["ids", "include_quarantined"])]
        skip_quarantined: bool,
    },
    /// Redirect a pending recipient to another address
    #[command(after_help = "Example:\n  mailnode queue redirect 019b3c… bob@exmaple.net bob@example.net\n\n\
        Delivery status notifications still show the original address.")]
    #[command(add = Destructive)]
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
        /// Domain, relay such as mx.example.net:25, `mx:HOSTS`, `default`, `source:ADDRESS` (see --source-address), or `source:all`
        #[arg(value_name = "DESTINATION")]
        of: String,
        /// Maximum concurrent connections
        #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
        connections: Option<u32>,
        /// Maximum messages per minute; 0 for no limit
        #[arg(long)]
        per_minute: Option<u32>,
        /// Remove the limit, so that the default applies
        #[arg(long, conflicts_with_all = ["connections", "per_minute"], add = Destructive)]
        remove: bool,
    },
    /// List configured delivery limits
    Limits(Listing),
    /// Delete messages without notifying their senders
    #[command(add = Destructive)]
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
    #[arg(long, add = Destructive)]
    pub all: bool,
}

/// Runs one of them.
pub fn run(client: &mut Client, command: QueueCommand) -> Result<Exit, Failure> {
    match command {
        QueueCommand::List { from, to, held, listing: how } => listing::queue(
            &list(client, &QueueFilter { from, to, held: held.then_some(true), ..QueueFilter::default() })?,
            how,
        ),
        QueueCommand::Show { id, listing: how } => {
            listing::queued_message(&client.call(command::QueueShow { id })?, how)
        }
        QueueCommand::Retry(meant) => change_all(client, meant, Some(false), &QueueChange::Retry),
        QueueCommand::Hold(meant) => change_all(client, meant, Some(false), &QueueChange::Hold),
        QueueCommand::Release { meant, include_quarantined, skip_quarantined: _ } => {
            let ids = find_releasable(client, meant, include_quarantined)?;
            // Otherwise the node does it, with the first message.
            if ids.is_empty() {
                crate::cli::operation::alert::resume_if_paused(client);
            }
            change(client, ids, &QueueChange::Release)
        }
        QueueCommand::Redirect { id, from, to } => {
            done(client, command::QueueChange { id, change: QueueChange::Redirect { from, to } })
        }
        QueueCommand::Limit { of, connections, per_minute, remove } => {
            let set = SendingLimitChange::Set { connections, per_minute };
            let change = if remove { SendingLimitChange::Remove } else { set };
            done(client, command::SendingLimit { of, change })
        }
        QueueCommand::Limits(how) => listing::sending_limits(&client.call(command::SendingLimitList)?, how),
        QueueCommand::Remove { meant, consent } => {
            let ids = find(client, meant, None, &QueueChange::Remove, |_| false)?;
            let what = if let [id] = &ids[..] { id.clone() } else { format!("{} messages", ids.len()) };
            consent::require(consent, &format!("{what} will be deleted without notifying the senders."))?;
            change(client, ids, &QueueChange::Remove)
        }
    }
}

fn list(client: &mut Client, filter: &QueueFilter) -> Result<Vec<QueueItem>, Failure> {
    let ask = |page| command::QueueList { page, filter: filter.clone() };
    Ok(client.list(ask, |item| item.id.clone())?)
}

/// The ids of the messages that are meant.
fn find(
    client: &mut Client,
    meant: Meant,
    held: Option<bool>,
    how: &QueueChange,
    is_skipped: impl Fn(&QueueItem) -> bool,
) -> Result<Vec<String>, Failure> {
    let Meant { ids, from, to, all: _ } = meant;
    if !ids.is_empty() {
        return Ok(ids);
    }
    let is_broad_release = *how == QueueChange::Release && from.is_none();
    let mut found = list(client, &QueueFilter { from, to, held, ..QueueFilter::default() })?;
    if is_broad_release {
        leave_out_held_accounts(&mut found);
    }
    // What a user has scheduled is sent early only by its id.
    let now = mail_core::time::rfc3339(SystemClock.now());
    let is_left = |item: &QueueItem| *how == QueueChange::Retry && item.attempts == 0 && item.next_attempt > now;
    Ok(found.into_iter().filter(|item| !is_left(item) && !is_skipped(item)).map(|item| item.id).collect())
}

/// Ending a hold must not send what a scanner has stopped.
fn find_releasable(client: &mut Client, meant: Meant, include_quarantined: bool) -> Result<Vec<String>, Failure> {
    let skipped = Cell::new(0);
    let is_skipped = |item: &QueueItem| {
        let is_quarantined = HoldReason::of_item(item).and_then(HoldReason::quarantine_text).is_some();
        let is_skipped = is_quarantined && !include_quarantined;
        skipped.set(skipped.get() + u64::from(is_skipped));
        is_skipped
    };
    let ids = find(client, meant, Some(true), &QueueChange::Release, is_skipped)?;
    if skipped.get() > 0 {
        let left = count(skipped.get(), "quarantined message", "quarantined messages");
        eprintln!("skipped {left}; release by ID or with --include-quarantined");
    }
    Ok(ids)
}

/// Releasing the queue after maintenance or a restore must not send the spam of a stolen account.
fn leave_out_held_accounts(items: &mut Vec<QueueItem>) {
    let before = items.len();
    items.retain(|item| !item.is_held_with_account());
    if items.len() < before {
        let left = count((before - items.len()) as u64, "message", "messages");
        eprintln!("skipped {left} of held accounts; release by ID or --from, or see: mailnode spam held");
    }
}

fn change_all(client: &mut Client, meant: Meant, held: Option<bool>, how: &QueueChange) -> Result<Exit, Failure> {
    let ids = find(client, meant, held, how, |_| false)?;
    change(client, ids, how)
}

/// Changes each; what cannot be changed is named and holds up no other.
fn change(client: &mut Client, ids: Vec<String>, change: &QueueChange) -> Result<Exit, Failure> {
    let many = ids.len();
    let mut refused = None;
    let mut changed = 0_usize;
    for id in ids {
        match client.call(command::QueueChange { id, change: change.clone() }) {
            Ok(_) => changed += 1,
            Err(error) if error.is_refusal() && many > 1 => {
                eprintln!("{}", printable(&error.to_string()));
                refused = Some(error);
            }
            Err(error) => return Err(error.into()),
        }
    }
    if many != 1 {
        listing::print(&format!("{changed} of {many} messages\n"))?;
    }
    refused.map_or(Ok(Exit::Done), |error| Err(error.into()))
}
