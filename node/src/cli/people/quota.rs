//! `quota …`

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use crate::cli::run::done;
use clap::{ArgGroup, Subcommand};
use mail_api::admin::{QuotaItem, command};
use mail_core::units::plausible::small_size;
use node_server::admin::Client;
use node_server::terminal::Destructive;
use std::cmp::Reverse;

const EXAMPLES: &str = "\
Examples:
  mailnode quota set default 5G                    per account
  mailnode quota set example.net 20G               per account in this domain
  mailnode quota set ann@example.org 50G --messages 500000
  mailnode quota set ann@example.org --unlimited";

/// `quota …`
#[derive(Debug, Subcommand)]
pub enum QuotaCommand {
    /// Set a per-account quota; the most specific quota applies
    #[command(after_help = EXAMPLES)]
    #[command(override_usage = "mailnode quota set [OPTIONS] <SCOPE> <SIZE|--messages <MESSAGES>|--unlimited>")]
    #[command(group(ArgGroup::new("limit").required(true).multiple(true).args(["size", "messages", "unlimited"])))]
    Set {
        /// Account address, domain (applies to each of its accounts), or `default`
        #[arg(value_name = "SCOPE")]
        of: String,
        /// Maximum total size of messages, events and vCards, such as 500M, 5G or 1T; 0 means no limit
        #[arg(value_parser = parse_size)]
        size: Option<u64>,
        /// Maximum number of messages; 0 means no limit
        #[arg(long)]
        messages: Option<u64>,
        /// Set no limit, overriding the domain and default quotas
        #[arg(long, conflicts_with_all = ["size", "messages"])]
        unlimited: bool,
    },
    /// Remove a quota, so that the domain or default quota applies
    #[command(add = Destructive)]
    Remove {
        /// Account address, domain, or `default`
        #[arg(value_name = "SCOPE")]
        of: String,
    },
    /// Show a quota and current usage
    Show {
        /// Account address, domain, or `default`
        #[arg(value_name = "SCOPE")]
        of: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// List all configured quotas; `account list --sort size` shows what every account stores
    List {
        /// Order [default: the default, domains, accounts]
        #[arg(long, value_name = "ORDER")]
        sort: Option<QuotaOrder>,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
}

/// `quota list --sort`
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
pub enum QuotaOrder {
    /// The largest mailbox first
    Size,
    /// The mailbox that is closest to a limit first
    Fullness,
}

impl QuotaOrder {
    fn weight(self, item: &QuotaItem) -> Option<u128> {
        let share = |used: Option<u64>, limit: Option<u64>| (u128::from(used?) << 64).checked_div(limit?.into());
        match self {
            QuotaOrder::Size => item.used_bytes.map(u128::from),
            QuotaOrder::Fullness => share(item.used_bytes, item.bytes).max(share(item.used_messages, item.messages)),
        }
    }
}

fn parse_size(text: &str) -> Result<u64, &'static str> {
    mail_core::units::bytes(text).ok_or("expected a size such as 500M or 5G: a whole number and K, M, G or T")
}

pub fn run(client: &mut Client, command: QuotaCommand) -> Result<Exit, Failure> {
    match command {
        QuotaCommand::Set { of, size, messages, unlimited: _ } => {
            // As in Dovecot, 0 is no limit.
            let limit = |given: Option<u64>| given.filter(|limit| *limit > 0);
            done(client, command::QuotaSet { of, bytes: limit(size), messages: limit(messages) })?;
            if let Some(warning) = size.and_then(|bytes| small_size("the quota", bytes)) {
                super::address::warn(&warning);
            }
            match (size, messages) {
                (Some(0), Some(0)) => listing::print("0 means no limit on the size and number of messages\n"),
                (Some(0), _) => listing::print("0 means no limit on the total size\n"),
                (_, Some(0)) => listing::print("0 means no limit on the number of messages\n"),
                _ => Ok(Exit::Done),
            }
        }
        QuotaCommand::Remove { of } => done(client, command::QuotaRemove { of }),
        QuotaCommand::Show { of, listing: how } => listing::quotas(&client.call(command::QuotaShow { of })?, how),
        QuotaCommand::List { sort, listing: how } => {
            let mut items = client.call(command::QuotaList)?;
            items.sort_by_key(|item| Reverse(sort.and_then(|order| order.weight(item))));
            listing::quotas(&items, how)
        }
    }
}
