//! Updates what names a renamed account in the shards.

use super::{Account, Proposer};
use crate::limits::READ_PATIENCE;
use crate::replication::reading::read_until;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::{MailboxCommand, row, sharing};
use model::txn::scan_prefix;
use model::{AccountId, GroupId, Read, ReadError, key};
use protocols_base::store::StoreError;
use protocols_imap::mailbox_name::{OTHER_USERS, SHARED};
use serde_json::{Map, Value};
use std::ops::ControlFlow;

/// Moves other users' subscriptions to its shared folders, whose names contain its address.
/// Reads all subscriptions if the account shares anything: a folder may be shared with anyone.
pub async fn move_subscriptions(proposer: &Proposer, owner: &Account, old: &str) -> Result<(), StoreError> {
    let id = owner.id;
    if read(proposer, owner.shard, move |rows| sharing::acls(rows, id)).await?.is_empty() {
        return Ok(());
    }
    let prefixes = [OTHER_USERS, SHARED].map(|namespace| format!("{namespace}{old}/"));
    let (old, new) = (old.to_owned(), owner.address.clone());
    let is_below = move |name: &str| prefixes.iter().any(|prefix| name.starts_with(prefix));
    rename_subscriptions(proposer, move |name| is_below(name).then(|| name.replacen(&old, &new, 1))).await
}

/// As [`move_subscriptions`], for all accounts of a renamed domain at once.
pub async fn move_domain_subscriptions(proposer: &Proposer, old: &str, new: &str) -> Result<(), StoreError> {
    let (old, new) = (format!("@{old}"), format!("@{new}"));
    let renamed = move |name: &str| {
        let namespace = [OTHER_USERS, SHARED].into_iter().find(|namespace| name.starts_with(namespace))?;
        let (owner, folder) = name.strip_prefix(namespace)?.split_once('/')?;
        Some(format!("{namespace}{}{new}/{folder}", owner.strip_suffix(&old)?))
    };
    rename_subscriptions(proposer, renamed).await
}

async fn rename_subscriptions(
    proposer: &Proposer,
    renamed: impl Fn(&str) -> Option<String> + Clone + Send + 'static,
) -> Result<(), StoreError> {
    for shard in proposer.cluster.shards() {
        let renamed = renamed.clone();
        for (user, old, new) in read(proposer, shard, move |rows| subscriptions(rows, shard, renamed)).await? {
            for (name, on) in [(new, true), (old, false)] {
                proposer.propose(user.shard, MailboxCommand::Subscribe { account: user.id, name, on }).await?;
            }
        }
    }
    Ok(())
}

/// Lets the account's own identity default to the new address, if it has stored the old one.
pub async fn reset_identity(proposer: &Proposer, owner: &Account, old: &str) -> Result<(), StoreError> {
    let (account, kind, id) = (owner.id, Kind::IDENTITY, b"own");
    let Some(row) = read(proposer, owner.shard, move |rows| object::object(rows, account, kind, id)).await? else {
        return Ok(());
    };
    let mut identity: Map<String, Value> = serde_json::from_slice(&row.value).unwrap_or_default();
    identity.retain(|name, value| name != "email" || *value != old);
    let action =
        ObjectAction::Update { value: Value::Object(identity).to_string().into(), unchanged_since: Some(row.changed) };
    let changes = ObjectChanges { kind, if_in_state: None, changes: vec![ObjectChange { id: id.to_vec(), action }] };
    proposer.propose(owner.shard, MailboxCommand::Objects { account, changes }).await.map(drop)
}

async fn read<T: Send + 'static>(
    proposer: &Proposer,
    shard: GroupId,
    query: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
) -> Result<T, StoreError> {
    let rows = read_until(&proposer.cluster, shard, READ_PATIENCE).await.map_err(|_| StoreError::Unavailable)?;
    let result = cluster::runtime::blocking(move || query(&rows)).await.map_err(|_| StoreError::Internal)?;
    result.map_err(|_| StoreError::Unavailable)
}

/// Those that get a new name, each with its old and its new one.
fn subscriptions(
    rows: &dyn Read,
    shard: GroupId,
    renamed: impl Fn(&str) -> Option<String>,
) -> Result<Vec<(Account, String, String)>, ReadError> {
    let (start, mut names, mut found) = (key::subscription(AccountId(0), ""), Vec::new(), Vec::new());
    scan_prefix(rows, &start[..1], &mut |key, _| {
        let name = String::from_utf8_lossy(key.get(start.len()..).unwrap_or_default());
        if let Some(new) = renamed(&name) {
            names.extend(key::number_at(key, 1).map(|id| (AccountId(id), name.into_owned(), new)));
        }
        ControlFlow::Continue(())
    })?;
    for (id, old, new) in names {
        let user = row::account(rows, id)?.filter(|row| !row.removed);
        found.extend(user.map(|row| (Account { id, shard, address: row.address }, old, new)));
    }
    Ok(found)
}
