//! The index of accounts: those made by the rules of the first release are indexed while they are used, and every account
//! counts the messages that it has.

use crate::world::{World, groups};
use cluster::ReadView;
use model::mailbox::email::EmailId;
use model::mailbox::{lookup, upgrade, view};
use model::txn::scan_prefix;
use model::{AccountId, GroupId, ReadError, UidSet, key};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

/// How long a leader may take to find old accounts and index their mail.
const PATIENCE: Duration = Duration::from_secs(60);

/// Waits until all accounts are indexed, and compares their indices with their mail on every machine.
pub async fn check(world: &Arc<World>) {
    let is_indexed = |rows: &ReadView| upgrade::accounts_waiting(rows, None, 1).is_ok_and(|waiting| waiting.is_empty());
    let shards = || groups().filter(|group| !group.is_directory());
    if !world.until(PATIENCE, || shards().all(|shard| rows_of(world, shard).iter().all(is_indexed))).await {
        world.violation("liveness: accounts are not indexed".into());
        return;
    }
    for (shard, rows) in shards().flat_map(|shard| rows_of(world, shard).into_iter().map(move |rows| (shard, rows))) {
        match difference(&rows) {
            Ok(None) => {}
            Ok(Some(what)) => world.violation(format!("index: {shard}: {what}")),
            Err(error) => world.violation(format!("index: {shard} cannot be read: {error}")),
        }
    }
}

/// The rows of a shard on every machine that has them.
fn rows_of(world: &World, shard: GroupId) -> Vec<ReadView> {
    let stores = world.stores_with(shard).into_iter();
    stores.filter_map(|(_, store)| store.state(shard).ok()?.read().ok()).map(ReadView::from).collect()
}

/// What an index says that is not so.
fn difference(rows: &ReadView) -> Result<Option<String>, ReadError> {
    let mut accounts = Vec::new();
    scan_prefix(rows, b"A", &mut |row, _| {
        accounts.extend(key::number_at(row, 1).map(AccountId));
        ControlFlow::Continue(())
    })?;
    for account in accounts {
        let Some(index) = lookup::index(rows, account)? else {
            return Ok(Some(format!("account {} has no index", account.0)));
        };
        let mut messages = 0;
        for folder in view::folders(rows, account)? {
            let mut emails = Vec::new();
            view::messages_of(rows, account, folder.id, &UidSet::from_ranges([(1, u32::MAX)]), &mut |uid, row| {
                emails.push((uid, EmailId::of(&row.hash)));
                Ok(())
            })?;
            messages += emails.len() as u64;
            for (uid, id) in emails {
                let email = lookup::email(rows, account, id)?;
                if !email.is_some_and(|email| email.locations.iter().any(|at| (at.folder, at.uid) == (folder.id, uid)))
                {
                    return Ok(Some(format!("account {}: UID {uid} of {} has no Email", account.0, folder.row.name)));
                }
            }
        }
        if index.messages != messages {
            return Ok(Some(format!("account {} has {messages} messages and counts {}", account.0, index.messages)));
        }
    }
    Ok(None)
}
