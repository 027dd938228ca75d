//! `undelete`: finds out whose mail is meant, and lists, restores or erases it page by page.

use super::arguments::UndeleteArguments;
use super::exit::{Exit, Failure};
use super::run::unexpected;
use super::{consent, listing};
use mail_api::undelete::{AddressOwners, DeletedMessage, DeletedPage, RetainedAccount, Selection, UndeleteAction};
use node_server::admin::{AdminCommand, AdminError, AdminReply, Client, ClientError};
use serde_json::json;
use std::time::Duration;

const DAY_SECONDS: u64 = 24 * 3600;

pub fn run(client: &mut Client, arguments: &UndeleteArguments) -> Result<Exit, Failure> {
    let Some(address) = &arguments.address else {
        return if arguments.list { removed_accounts(client, arguments) } else { retention(client, arguments) };
    };
    let owners = owners(client, address)?;
    let mut removed = owners.removed.iter().map(|(id, _)| Some(*id));
    // `None` is the account that has the address now. It never gets an earlier owner's mail without --removed.
    let sources: Vec<Option<u64>> = match arguments.removed {
        Some(id) => vec![Some(id)],
        None if owners.exists => vec![None],
        None if arguments.purge => removed.collect(),
        None => removed.next_back().into_iter().collect(),
    };
    let Some(source) = sources.first().copied() else {
        let reason = format!("{address}: no such account, and no removed one is retained; see: mailnode account list");
        return Err(ClientError::Node(AdminError::Refused(reason)).into());
    };
    for (id, at) in owners.removed.iter().filter(|(id, _)| !sources.contains(&Some(*id))) {
        eprintln!("mailnode: note: an account with this address was removed at {at}; for its mail add --removed {id}");
    }
    let mut undelete = Undelete { client, arguments, address, total: DeletedPage::default() };
    if arguments.list {
        undelete.list(source)
    } else if arguments.purge {
        undelete.purge(&sources)
    } else {
        undelete.restore(source)
    }
}

struct Undelete<'a> {
    client: &'a mut Client,
    arguments: &'a UndeleteArguments,
    address: &'a str,
    /// The sum of the pages so far.
    total: DeletedPage,
}

impl Undelete<'_> {
    fn list(&mut self, removed: Option<u64>) -> Result<Exit, Failure> {
        self.all_pages(removed, &UndeleteAction::List)?;
        let row = |item: &DeletedMessage| {
            let DeletedMessage { id, deleted, folder, size, from, subject } = item.clone();
            vec![id, deleted, folder, size.to_string(), from, subject]
        };
        let titles = ["ID", "DELETED", "FOLDER", "SIZE", "FROM", "SUBJECT"];
        listing::show(&self.total.messages, self.arguments.listing, &titles, row)
    }

    fn purge(&mut self, sources: &[Option<u64>]) -> Result<Exit, Failure> {
        consent::ask(self.arguments.consent, &format!("Deleted mail of {} will be erased for good.", self.address))?;
        let done = sources.iter().try_for_each(|removed| self.all_pages(*removed, &UndeleteAction::Purge));
        self.report("erased", None, done)
    }

    fn restore(&mut self, removed: Option<u64>) -> Result<Exit, Failure> {
        let into = self.arguments.into.as_deref().unwrap_or(self.address).to_owned();
        let mut password = None;
        if let Some(removed) = removed
            && !owners(self.client, &into)?.exists
        {
            let (address, new_address) = (self.address.to_owned(), into.clone());
            // A listing rejects a malformed selection before anything is created.
            self.page(Some(removed), &UndeleteAction::List, None)?;
            let reply = self.client.call(AdminCommand::UndeleteAccount { address, removed, new_address })?;
            let AdminReply::Password(new) = reply else { return Err(unexpected()) };
            if !self.arguments.listing.json {
                listing::print(&format!("created {into}\npassword: {new}\n"))?;
            }
            password = Some(new);
        }
        let done = self.all_pages(removed, &UndeleteAction::Restore(into));
        if let (Some(id), Some(_), Err(_)) = (removed, &password, &done) {
            eprintln!("mailnode: note: to continue, repeat the command with --removed {id}");
        }
        self.report("restored", password, done)
    }

    /// Also reports what was done before a failure.
    fn report(&self, verb: &str, password: Option<String>, done: Result<(), Failure>) -> Result<Exit, Failure> {
        let count = self.total.count;
        if done.is_ok() || count > 0 || password.is_some() {
            match (self.arguments.listing.json, password) {
                (true, Some(password)) => listing::json(&json!({ verb: count, "password": password })),
                (true, None) => listing::json(&json!({ verb: count })),
                (false, _) => listing::print(&format!("{verb} {count} message{}\n", if count == 1 { "" } else { "s" })),
            }?;
        }
        if done.is_ok() && count == 0 {
            eprintln!("mailnode: note: no deleted message matches; --list without a selection shows what there is");
            eprintln!("mailnode: note: deleted mail is erased early when a disk runs low; the node logs that");
        }
        done.map(|()| Exit::Done)
    }

    fn all_pages(&mut self, removed: Option<u64>, action: &UndeleteAction) -> Result<(), Failure> {
        let mut cursor = None;
        loop {
            let page = self.page(removed, action, cursor)?;
            self.total.messages.extend(page.messages);
            self.total.count += page.count;
            cursor = page.next;
            if cursor.is_none() {
                return Ok(());
            }
        }
    }

    fn page(
        &mut self,
        removed: Option<u64>,
        action: &UndeleteAction,
        cursor: Option<String>,
    ) -> Result<DeletedPage, Failure> {
        let UndeleteArguments { folder, since, id, .. } = self.arguments;
        let ids = (!id.is_empty()).then(|| id.clone());
        let selection = Selection { folder: folder.clone(), since: *since, ids, cursor };
        let (address, action) = (self.address.to_owned(), action.clone());
        match self.client.call(AdminCommand::Undelete { address, removed, selection, action })? {
            AdminReply::Deleted(page) => Ok(page),
            _ => Err(unexpected()),
        }
    }
}

fn owners(client: &mut Client, address: &str) -> Result<AddressOwners, Failure> {
    match client.call(AdminCommand::UndeleteOwners { address: address.to_owned() })? {
        AdminReply::Owners(owners) => Ok(owners),
        _ => Err(unexpected()),
    }
}

fn removed_accounts(client: &mut Client, arguments: &UndeleteArguments) -> Result<Exit, Failure> {
    let AdminReply::RetainedAccounts(items) = client.call(AdminCommand::UndeleteRemoved)? else {
        return Err(unexpected());
    };
    let row = |item: &RetainedAccount| vec![item.address.clone(), item.id.to_string(), item.removed.clone()];
    listing::show(&items, arguments.listing, &["ADDRESS", "ID", "REMOVED"], row)
}

fn retention(client: &mut Client, arguments: &UndeleteArguments) -> Result<Exit, Failure> {
    let mut call = |seconds| match client.call(AdminCommand::UndeleteRetention { seconds })? {
        AdminReply::Retention(seconds) => Ok(seconds),
        _ => Err(unexpected()),
    };
    let mut seconds = call(None)?;
    if let Some(new) = arguments.retention.flatten() {
        if new < seconds {
            consent::ask_or_warn(
                arguments.consent,
                &format!(
                    "Mail that was deleted more than {} ago will be erased for good.",
                    super::status::duration(new)
                ),
            )?;
        }
        seconds = call(Some(new))?;
    }
    if arguments.listing.json {
        return listing::json(&json!({ "retention_seconds": seconds }));
    }
    listing::print(&match seconds {
        0 => "deleted mail is not kept\n".to_owned(),
        _ if seconds.is_multiple_of(DAY_SECONDS) => format!("deleted mail is kept for {}d\n", seconds / DAY_SECONDS),
        _ => format!("deleted mail is kept for {}\n", humantime::format_duration(Duration::from_secs(seconds))),
    })
}
