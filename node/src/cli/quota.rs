//! `quota …`

use super::arguments::{Listing, QuotaCommand};
use super::exit::{Exit, Failure};
use super::listing;
use super::run::{done, unexpected};
use node_server::admin::{AdminCommand, AdminReply, Client, QuotaChange};

pub fn run(client: &mut Client, command: QuotaCommand) -> Result<Exit, Failure> {
    match command {
        QuotaCommand::Set { of, size, messages, unlimited: _ } => {
            // As in Dovecot, 0 is no limit.
            let limit = |given: Option<u64>| given.filter(|limit| *limit > 0);
            let change = QuotaChange::Set { bytes: limit(size), messages: limit(messages) };
            done(client, AdminCommand::Quota { of, change })?;
            match (size, messages) {
                (Some(0), Some(0)) => listing::print("0 means no limit on the size and number of messages\n"),
                (Some(0), _) => listing::print("0 means no limit on the total size\n"),
                (_, Some(0)) => listing::print("0 means no limit on the number of messages\n"),
                _ => Ok(Exit::Done),
            }
        }
        QuotaCommand::Remove { of } => done(client, AdminCommand::Quota { of, change: QuotaChange::Remove }),
        QuotaCommand::Show { of, listing: how } => {
            show(client, AdminCommand::Quota { of, change: QuotaChange::Show }, how)
        }
        QuotaCommand::List(how) => show(client, AdminCommand::QuotaList, how),
    }
}

fn show(client: &mut Client, command: AdminCommand, how: Listing) -> Result<Exit, Failure> {
    match client.call(command)? {
        AdminReply::Quotas(items) => listing::quotas(&items, how),
        _ => Err(unexpected()),
    }
}
