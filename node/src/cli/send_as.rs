//! `account send-as …`, `account from-check`, and `account show`, which includes the send-as entries.

use super::arguments::{FromCheckMode, Listing, SendAsCommand};
use super::exit::{Exit, Failure};
use super::listing;
use super::run::{done, unexpected};
use mail_api::admin::AccountDetails;
use node_server::admin::{AdminCommand, AdminReply, Client};
use node_server::terminal::table;

pub fn run(client: &mut Client, command: SendAsCommand) -> Result<Exit, Failure> {
    match command {
        SendAsCommand::Add { address, senders } => {
            done(client, AdminCommand::AccountSendAs { address, senders, add: true })
        }
        SendAsCommand::Remove { address, senders } => {
            done(client, AdminCommand::AccountSendAs { address, senders, add: false })
        }
        SendAsCommand::List { address, listing: how } => {
            let senders = details(client, address)?.send_as;
            if how.json {
                return listing::json(&senders);
            }
            listing::print(&senders.into_iter().map(|sender| sender + "\n").collect::<String>())
        }
    }
}

pub fn from_check(client: &mut Client, mode: Option<FromCheckMode>, how: Listing) -> Result<Exit, Failure> {
    let enforce = mode.map(|mode| mode == FromCheckMode::Enforce);
    let AdminReply::FromCheck(mode) = client.call(AdminCommand::FromCheck { enforce })? else {
        return Err(unexpected());
    };
    if how.json { listing::json(&serde_json::json!({ "mode": mode })) } else { listing::print(&(mode + "\n")) }
}

pub fn show_account(client: &mut Client, address: String, how: Listing) -> Result<Exit, Failure> {
    let account = details(client, address)?;
    if how.json {
        return listing::json(&account);
    }
    let AccountDetails { item, send_as, forward, .. } = account;
    let forward = forward.map(|to| to.targets.join(" ") + if to.keeps_copy { " (keeps a copy)" } else { " (no copy)" });
    let yes_no = |is_so| if is_so { "yes" } else { "no" }.to_owned();
    let rows = [
        ("address", item.address),
        ("name", item.name),
        ("shard", item.shard.to_string()),
        ("created", item.created),
        ("admin", yes_no(item.admin)),
        ("role", item.role.map(|role| role.to_string()).unwrap_or_default()),
        ("enabled", yes_no(item.enabled)),
        ("source", item.sources.join(" ")),
        ("shared", yes_no(item.shared)),
        ("send-as", send_as.join(" ")),
        ("forward", forward.unwrap_or_default()),
    ];
    listing::print(&table(&rows.map(|(label, value)| vec![label.to_owned(), value])))
}

fn details(client: &mut Client, address: String) -> Result<AccountDetails, Failure> {
    match client.call(AdminCommand::AccountShow { address })? {
        AdminReply::Account(details) => Ok(details),
        _ => Err(unexpected()),
    }
}
