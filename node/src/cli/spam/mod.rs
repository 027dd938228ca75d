//! `spam …`

mod learn;
mod messages;
mod output;

use super::arguments::Listing;
use super::arguments::spam::{Entry, Owner, SpamCommand};
use super::consent;
use super::exit::{Exit, Failure};
use super::listing::{json, print};
use super::run::unexpected;
use super::status::count;
use mail_api::admin::{SpamCommand as Request, SpamList, SpamReply, SpamScope};
use node_server::admin::{AdminCommand, AdminReply, Client};
use std::path::Path;

pub fn run(data: &Path, command: SpamCommand) -> Result<Exit, Failure> {
    match command {
        SpamCommand::Status(how) => {
            let SpamReply::Status(status) = call(data, Request::Status)? else { return Err(unexpected()) };
            if how.json { json(&status) } else { print(&output::status(&status)) }
        }
        SpamCommand::Test { file, account, listing: how } => {
            let request = Request::Test { message: messages::single(&file)?, account };
            let SpamReply::Verdict(verdict) = call(data, request)? else { return Err(unexpected()) };
            if how.json { json(&verdict) } else { print(&output::verdict(&verdict)) }
        }
        SpamCommand::Learn(arguments) => learn::learn(data, &arguments),
        SpamCommand::Forget(arguments) => learn::forget(data, &arguments),
        SpamCommand::Allow(entry) => set_entry(data, entry, Some(SpamList::Allow)),
        SpamCommand::Block(entry) => set_entry(data, entry, Some(SpamList::Block)),
        SpamCommand::Unlist(entry) => set_entry(data, entry, None),
        SpamCommand::Lists { owner, listing: how } => lists(data, &owner, how),
        SpamCommand::Held(how) => {
            let SpamReply::Held(holds) = call(data, Request::Held)? else { return Err(unexpected()) };
            output::holds(&holds, how)
        }
        SpamCommand::Release { account, discard, consent, listing: how } => {
            if discard {
                consent::ask(consent, &format!("This deletes all queued mail of {account} to other servers."))?;
            }
            let request = Request::Release { account, discard };
            let SpamReply::Released(released) = call(data, request)? else { return Err(unexpected()) };
            let verb = if discard { "discarded" } else { "released" };
            let text = format!("{verb} {}\n", count(released.messages, "message", "messages"));
            if how.json { json(&released) } else { print(&text) }
        }
    }
}

/// Connects for each request: the node would close a connection that waits for a slow pipe.
fn call(data: &Path, request: Request) -> Result<SpamReply, Failure> {
    match Client::connect(data)?.call(AdminCommand::Spam(request))? {
        AdminReply::Spam(reply) => Ok(reply),
        _ => Err(unexpected()),
    }
}

fn scope(Owner { account, domain }: &Owner) -> Option<SpamScope> {
    account.clone().map(SpamScope::Account).or(domain.clone().map(SpamScope::Domain))
}

fn set_entry(data: &Path, entry: Entry, list: Option<SpamList>) -> Result<Exit, Failure> {
    let scope = scope(&entry.owner).unwrap_or(SpamScope::Cluster);
    let request = Request::SetEntry { scope, sender: entry.sender, list };
    let SpamReply::Sender(sender) = call(data, request)? else { return Err(unexpected()) };
    if entry.listing.json { json(&serde_json::json!({ "sender": sender, "list": list })) } else { Ok(Exit::Done) }
}

fn lists(data: &Path, owner: &Owner, how: Listing) -> Result<Exit, Failure> {
    let (mut entries, mut cursor) = (Vec::new(), None);
    loop {
        let request = Request::Lists { scope: scope(owner), cursor };
        let SpamReply::Lists(page) = call(data, request)? else { return Err(unexpected()) };
        entries.extend(page.items);
        cursor = page.next;
        if cursor.is_none() {
            return output::entries(&entries, how);
        }
    }
}
