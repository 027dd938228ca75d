//! `account send-as …`, `alias send-as`, `account from-check`, and `account show`, which includes the grants.

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use crate::cli::run::done;
use clap::{Args, Subcommand, ValueEnum};
use mail_api::admin::{AccountDetails, command};
use node_server::admin::Client;
use node_server::terminal::{Destructive, table};

const EXAMPLE: &str = "\
An account needs no grant for its own address, or for most aliases that lead
to it; see: mailnode alias send-as --help
A domain includes the addresses of other accounts in it, but no subdomains.
It does not have to be local. '*' allows any address; only a full administrator
can grant it.

Examples:
  mailnode account send-as add printer@example.org scanner@example.org
  mailnode account send-as add shop@example.org @shop.example
  mailnode account send-as add mailman@example.org '*'";

const ALIAS_HELP: &str = "\
While it is on, which is the default, a member may send as the alias if both are
in one tenant and, for a list, the member may write to it. Grants of `account
send-as add` apply in either mode.

Example:
  mailnode alias send-as all@example.org off";

/// `alias send-as`
#[derive(Debug, Args)]
#[command(after_help = ALIAS_HELP)]
pub struct AliasSendAs {
    /// Alias address
    address: String,
    /// New mode; without it, the current one is shown
    #[arg(value_parser = ["on", "off"])]
    mode: Option<String>,
}

/// `account send-as …`
#[derive(Debug, Subcommand)]
pub enum SendAsCommand {
    /// Allow addresses or whole domains in From and as the envelope sender
    #[command(after_help = EXAMPLE)]
    Add {
        /// Account address
        address: String,
        /// Addresses, @DOMAIN for all addresses of a domain, or '*' for any address
        #[arg(required = true)]
        senders: Vec<String>,
    },
    /// Remove addresses or domains from an account's list
    #[command(add = Destructive)]
    Remove {
        /// Account address
        address: String,
        /// Entries as shown by `account send-as list`
        #[arg(required = true)]
        senders: Vec<String>,
    },
    /// List an account's grants, and the lists that it may send as; --json has only the grants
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

pub fn run(client: &mut Client, command: SendAsCommand) -> Result<Exit, Failure> {
    match command {
        SendAsCommand::Add { address, senders } => done(client, command::AccountSendAs { address, senders, add: true }),
        SendAsCommand::Remove { address, senders } => {
            done(client, command::AccountSendAs { address, senders, add: false })
        }
        SendAsCommand::List { address, listing: how } => {
            let senders = client.call(command::AccountShow { address: address.clone() })?.send_as;
            if how.json {
                return listing::json(&senders);
            }
            let lists = client.call(command::AccountSendAsLists { address })?;
            let lines = senders.into_iter().chain(lists.into_iter().map(|list| list + "  (as a member)"));
            listing::print(&lines.map(|line| line + "\n").collect::<String>())
        }
    }
}

pub fn of_alias(client: &mut Client, AliasSendAs { address, mode }: AliasSendAs) -> Result<Exit, Failure> {
    let is_allowed = client.call(command::AliasSendAs { address, allowed: mode.map(|mode| mode == "on") })?;
    listing::print(if is_allowed { "on\n" } else { "off\n" })
}

pub fn from_check(client: &mut Client, mode: Option<FromCheckMode>, how: Listing) -> Result<Exit, Failure> {
    let enforce = mode.map(|mode| mode == FromCheckMode::Enforce);
    let mode = client.call(command::FromCheck { enforce })?;
    if how.json { listing::json(&serde_json::json!({ "mode": mode })) } else { listing::print(&(mode + "\n")) }
}

pub fn show_account(client: &mut Client, address: String, how: Listing) -> Result<Exit, Failure> {
    #[derive(serde::Serialize)]
    struct Shown<'a> {
        #[serde(flatten)]
        account: &'a AccountDetails,
        inventory: &'a Option<Vec<mail_api::admin::InventoryItem>>,
    }
    let account = client.call(command::AccountShow { address: address.clone() })?;
    let inventory = crate::cli::inventory::of_account(client, &address, false);
    if how.json {
        return listing::json(&Shown { account: &account, inventory: &inventory });
    }
    let AccountDetails { item, send_as, forward, second_factor, warnings, .. } = account;
    for note in warnings {
        super::address::warn(&note.text);
    }
    let forward = forward.map(|to| to.targets.join(" ") + if to.keeps_copy { " (keeps a copy)" } else { " (no copy)" });
    let size = listing::size(&item);
    let yes_no = |is_so| if is_so { "yes" } else { "no" }.to_owned();
    let rows = [
        ("address", item.address),
        ("name", item.name),
        ("shard", item.shard.to_string()),
        ("created", item.created),
        ("last login", item.last_login.unwrap_or_default()),
        ("size", size),
        ("admin", yes_no(item.admin)),
        ("role", item.role.map(|role| role.to_string()).unwrap_or_default()),
        ("enabled", yes_no(item.enabled)),
        ("source", item.sources.join(" ")),
        ("shared", yes_no(item.shared)),
        ("second-factor", yes_no(second_factor)),
        ("send-as", send_as.join(" ")),
        ("forward", forward.unwrap_or_default()),
    ];
    listing::print(&table(&rows.map(|(label, value)| vec![label.to_owned(), value])))?;
    let inventory =
        inventory.map_or("the inventory cannot be read\n".to_owned(), |all| crate::cli::inventory::text(&all));
    listing::print(&format!("\n{inventory}"))
}
