//! Adds what accounts store to listings. A listing needs no quorum, so the figures may lag, or be absent.

use super::Admin;
use super::errors::blocking;
use crate::limits::console::ANSWER_TIMEOUT;
use cluster::runtime::timeout;
use futures::future::join_all;
use mail::quota::usage_of;
use mail_api::admin::AccountItem;
use model::directory::quota::Usage;
use model::{AccountId, GroupId, ReadError};
use std::collections::BTreeMap;

/// Fills in the usage of these accounts.
pub(super) async fn fill(admin: &Admin, items: &mut [AccountItem]) {
    let accounts = Vec::from_iter(items.iter().map(|item| (GroupId(item.shard), AccountId(item.id))));
    let found = of(admin, accounts).await;
    for item in items {
        let used = found.get(&AccountId(item.id));
        (item.used_bytes, item.used_messages) = (used.map(|used| used.bytes), used.map(|used| used.messages));
    }
}

/// Leaves out the accounts of shards that cannot be read.
pub(super) async fn of(admin: &Admin, accounts: Vec<(GroupId, AccountId)>) -> BTreeMap<AccountId, Usage> {
    let mut by_shard: BTreeMap<GroupId, Vec<AccountId>> = BTreeMap::new();
    for (shard, account) in accounts {
        by_shard.entry(shard).or_default().push(account);
    }
    let reads = Vec::from_iter(by_shard.into_iter().map(|(shard, accounts)| in_shard(admin, shard, accounts)));
    join_all(reads).await.into_iter().flatten().flatten().collect()
}

async fn in_shard(admin: &Admin, shard: GroupId, accounts: Vec<AccountId>) -> Option<Vec<(AccountId, Usage)>> {
    let Ok(rows) = admin.services.cluster.read_stale(shard) else {
        return timeout(ANSWER_TIMEOUT, admin.services.mailboxes.usages(shard, accounts)).await.ok()?.ok();
    };
    let read = move || -> Result<Vec<(AccountId, Usage)>, ReadError> {
        accounts.into_iter().map(|account| usage_of(&rows, account).map(|used| (account, used))).collect()
    };
    blocking(read).await.ok()
}
