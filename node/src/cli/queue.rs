//! `mailnode queue …`: the listing, and changes of one message or of many.

use super::arguments::{Meant, QueueCommand};
use super::exit::{Exit, Failure};
use super::run::{done, unexpected};
use super::status::count;
use super::{consent, listing};
use cluster::{Clock, SystemClock};
use node_server::admin::{
    AdminCommand, AdminError, AdminReply, Client, ClientError, QueueChange, QueueFilter, QueueItem, SendingLimitChange,
};

/// Runs one of them.
pub fn run(client: &mut Client, command: QueueCommand) -> Result<Exit, Failure> {
    match command {
        QueueCommand::List { from, to, held, listing: how } => listing::queue(
            &list(client, &QueueFilter { from, to, held: held.then_some(true), ..QueueFilter::default() })?,
            how,
        ),
        QueueCommand::Show { id, listing: how } => match client.call(AdminCommand::QueueShow { id })? {
            AdminReply::Queue(items) => listing::queued_message(&items, how),
            _ => Err(unexpected()),
        },
        QueueCommand::Retry(meant) => change_all(client, meant, Some(false), &QueueChange::Retry),
        QueueCommand::Hold(meant) => change_all(client, meant, Some(false), &QueueChange::Hold),
        QueueCommand::Release(meant) => change_all(client, meant, Some(true), &QueueChange::Release),
        QueueCommand::Redirect { id, from, to } => {
            done(client, AdminCommand::QueueChange { id, change: QueueChange::Redirect { from, to } })
        }
        QueueCommand::Limit { of, connections, per_minute, remove } => {
            let set = SendingLimitChange::Set { connections, per_minute };
            let change = if remove { SendingLimitChange::Remove } else { set };
            done(client, AdminCommand::SendingLimit { of, change })
        }
        QueueCommand::Limits(how) => match client.call(AdminCommand::SendingLimitList)? {
            AdminReply::SendingLimits(items) => listing::sending_limits(&items, how),
            _ => Err(unexpected()),
        },
        QueueCommand::Remove { meant, consent } => {
            let ids = find(client, meant, None, &QueueChange::Remove)?;
            let what = if let [id] = &ids[..] { id.clone() } else { format!("{} messages", ids.len()) };
            consent::ask(consent, &format!("{what} will be deleted without notifying the senders."))?;
            change(client, ids, &QueueChange::Remove)
        }
    }
}

fn list(client: &mut Client, filter: &QueueFilter) -> Result<Vec<QueueItem>, Failure> {
    let ask = |page| AdminCommand::QueueList { page, filter: filter.clone() };
    let take = |reply| if let AdminReply::Queue(items) = reply { Some(items) } else { None };
    Ok(client.list(ask, take, |item| item.id.clone())?)
}

/// The ids of the messages that are meant.
fn find(client: &mut Client, meant: Meant, held: Option<bool>, how: &QueueChange) -> Result<Vec<String>, Failure> {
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
    let now = mail::time::rfc3339(SystemClock.now());
    let is_left = |item: &QueueItem| *how == QueueChange::Retry && item.attempts == 0 && item.next_attempt > now;
    Ok(found.into_iter().filter(|item| !is_left(item)).map(|item| item.id).collect())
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
    let ids = find(client, meant, held, how)?;
    change(client, ids, how)
}

/// Changes each; what cannot be changed is named and holds up no other.
fn change(client: &mut Client, ids: Vec<String>, change: &QueueChange) -> Result<Exit, Failure> {
    let many = ids.len();
    let mut refused = None;
    let mut changed = 0_usize;
    for id in ids {
        match client.call(AdminCommand::QueueChange { id, change: change.clone() }) {
            Ok(_) => changed += 1,
            Err(error @ ClientError::Node(AdminError::Refused(_))) if many > 1 => {
                eprintln!("{error}");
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
