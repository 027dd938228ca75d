//! Moves other users' subscriptions to the shared folders of a renamed account, whose names contain its address.

use super::Admin;
use crate::accounts::Account;
use model::mailbox::{MailboxCommand, row, sharing};
use model::txn::scan_prefix;
use model::{AccountId, GroupId, Read, ReadError, key};
use protocols::StoreError;
use protocols::imap::mailbox_name::{OTHER_USERS, SHARED};
use std::ops::ControlFlow;

/// Reads all subscriptions if the account shares anything: a folder may be shared with anyone.
pub(super) async fn follow_rename(admin: &Admin, owner: &Account, old: &str) -> Result<(), StoreError> {
    let (mailboxes, id) = (&admin.services.mailboxes, owner.id);
    if mailboxes.read(owner.shard, move |rows| sharing::acls(rows, id)).await?.is_empty() {
        return Ok(());
    }
    for shard in admin.services.cluster.shards() {
        let prefixes = [OTHER_USERS, SHARED].map(|namespace| format!("{namespace}{old}/"));
        for (user, name) in mailboxes.read(shard, move |rows| below(rows, shard, &prefixes)).await? {
            for (name, on) in [(name.replacen(old, &owner.address, 1), true), (name, false)] {
                mailboxes.change(&user, MailboxCommand::Subscribe { account: user.id, name, on }).await?;
            }
        }
    }
    Ok(())
}

fn below(rows: &dyn Read, shard: GroupId, prefixes: &[String]) -> Result<Vec<(Account, String)>, ReadError> {
    let (start, mut names, mut found) = (key::subscription(AccountId(0), ""), Vec::new(), Vec::new());
    scan_prefix(rows, &start[..1], &mut |key, _| {
        let name = String::from_utf8_lossy(key.get(start.len()..).unwrap_or_default());
        if prefixes.iter().any(|prefix| name.starts_with(prefix)) {
            names.extend(key::number_at(key, 1).map(|id| (AccountId(id), name.into_owned())));
        }
        ControlFlow::Continue(())
    })?;
    for (id, name) in names {
        let user = row::account(rows, id)?.filter(|row| !row.removed);
        found.extend(user.map(|row| (Account { id, shard, address: row.address }, name)));
    }
    Ok(found)
}
