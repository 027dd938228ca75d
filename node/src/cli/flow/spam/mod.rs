//! `spam …`

pub mod dns_lists;
mod learn;
mod messages;
mod output;

use crate::cli::arguments::{Consent, Listing};
use crate::cli::consent;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use crate::cli::operation::status::count;
use crate::cli::run::call;
use clap::{ArgGroup, Args, Subcommand};
use mail_api::admin::{SpamList, SpamScope, command};
use node_server::terminal::Destructive;
use std::path::{Path, PathBuf};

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
    /// Learn spam, good mail and correspondents from the folders of accounts, or learn files
    #[command(after_help = LEARN_HELP)]
    Learn(Learn),
    /// Forget learned files, an account's samples, or all samples
    #[command(add = Destructive)]
    Forget(Forget),
    /// Keep a sender's authenticated mail out of Junk
    Allow(Entry),
    /// File a sender's mail in Junk
    Block(Entry),
    /// Remove a sender from the allow or block list
    #[command(add = Destructive)]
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
    /// Choose and test DNS lists such as Spamhaus
    #[command(subcommand)]
    DnsLists(dns_lists::DnsListsCommand),
    /// Move a message that a Junk digest lists to the inbox
    Rescue {
        /// Account address
        account: String,
        /// The message's ID or link, as the digest gives it
        #[arg(value_name = "ID|LINK")]
        message: String,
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
        #[arg(long, add = Destructive)]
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
    #[arg(long, conflicts_with_all = ["files", "account"], add = Destructive)]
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

pub fn run(data: &Path, command: SpamCommand) -> Result<Exit, Failure> {
    match command {
        SpamCommand::Status(how) => {
            let status = call(data, command::SpamStatus)?;
            if how.json { json(&status) } else { print(&output::status(&status)) }
        }
        SpamCommand::Test { file, account, listing: how } => {
            let verdict = call(data, command::SpamTest { message: messages::single(&file)?, account })?;
            if how.json { json(&verdict) } else { print(&output::verdict(&verdict)) }
        }
        SpamCommand::Learn(arguments) => learn::learn(data, &arguments),
        SpamCommand::Forget(arguments) => learn::forget(data, &arguments),
        SpamCommand::Allow(entry) => set_entry(data, entry, Some(SpamList::Allow)),
        SpamCommand::Block(entry) => set_entry(data, entry, Some(SpamList::Block)),
        SpamCommand::Unlist(entry) => set_entry(data, entry, None),
        SpamCommand::Lists { owner, listing: how } => lists(data, &owner, how),
        SpamCommand::DnsLists(command) => dns_lists::run(data, command),
        SpamCommand::Rescue { account, message, listing: how } => {
            let id = call(data, command::SpamRescue { account, message })?;
            if how.json { json(&serde_json::json!({ "id": id })) } else { print("the message is in the inbox\n") }
        }
        SpamCommand::Held(how) => output::holds(&call(data, command::SpamHeld)?, how),
        SpamCommand::Release { account, discard, consent, listing: how } => {
            if discard {
                consent::require(consent, &format!("This deletes all queued mail of {account} to other servers."))?;
            }
            let released = call(data, command::SpamRelease { account, discard })?;
            let verb = if discard { "discarded" } else { "released" };
            let text = format!("{verb} {}\n", count(released.messages, "message", "messages"));
            if how.json { json(&released) } else { print(&text) }
        }
    }
}

fn scope(Owner { account, domain }: &Owner) -> Option<SpamScope> {
    account.clone().map(SpamScope::Account).or(domain.clone().map(SpamScope::Domain))
}

fn set_entry(data: &Path, entry: Entry, list: Option<SpamList>) -> Result<Exit, Failure> {
    let scope = scope(&entry.owner).unwrap_or(SpamScope::Cluster);
    let sender = call(data, command::SpamSetEntry { scope, sender: entry.sender, list })?;
    if entry.listing.json {
        return json(&serde_json::json!({ "sender": sender, "list": list }));
    }

    if list == Some(SpamList::Allow) {
        eprintln!("note: the entry counts only for mail that SPF or DKIM confirms for the domain in From");
    }
    Ok(Exit::Done)
}

fn lists(data: &Path, owner: &Owner, how: Listing) -> Result<Exit, Failure> {
    let (mut entries, mut cursor) = (Vec::new(), None);
    loop {
        let page = call(data, command::SpamLists { scope: scope(owner), cursor })?;
        entries.extend(page.items);
        cursor = page.next;
        if cursor.is_none() {
            return output::entries(&entries, how);
        }
    }
}
