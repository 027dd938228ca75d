//! Deletes the mailboxes of accounts that the directory no longer has. The node that removes an account does so at once;
//! if it is interrupted, or a late delivery creates them again, the leader of the shard finds the orphaned mailboxes.

use crate::ids;
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use crate::limits::jobs::{ORPHAN_RETRIES, ORPHAN_RETRY_WAIT, REAP_ENTRIES_MAX};
use crate::replication::leadership::Gains;
use crate::replication::propose::propose_until;
use crate::replication::rules::by_latest_rules;
use cluster::runtime::{Instant, timeout_at};
use cluster::{Clock, Cluster, ProposeError};
use faults::Fault;
use model::directory::import::was_removed;
use model::directory::view;
use model::mailbox::MailboxCommand;
use model::txn::scan_prefix;
use model::{AccountId, GroupId, ReadError, Reply, key};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

/// Takes away the mail of accounts whose removal was cut short: when this node begins to lead a shard, and then at each interval.
pub(super) async fn run(cluster: Cluster, clock: Arc<dyn Clock>, interval: Duration) {
    if faults::planted(Fault::OrphansKept) {
        return;
    }
    let mut gains = Gains::new(cluster.clone());
    let mut next_scan = Instant::now() + interval;
    loop {
        let shards = timeout_at(next_scan, gains.next()).await.unwrap_or_else(|_| {
            next_scan = Instant::now() + interval;
            cluster.leaderships().into_iter().map(|(group, _)| group).collect()
        });
        let reap = || reap_orphans(&cluster, &*clock, shards.iter().copied());
        let mut reaped = reap().await;
        for _ in 0..ORPHAN_RETRIES {
            if reaped.is_ok() {
                break;
            }
            cluster::runtime::sleep(ORPHAN_RETRY_WAIT).await;
            reaped = reap().await;
        }
        match reaped {
            Ok(0) => {}
            Ok(accounts) => tracing::info!(accounts, "deleted mail of removed accounts"),
            Err(error) => tracing::warn!(error, "failed to scan for mail of removed accounts"),
        }
    }
}

/// Removes mailboxes in these groups whose account the directory no longer knows.
///
/// # Errors
/// When a group cannot be read or does not take proposals.
async fn reap_orphans(
    cluster: &Cluster,
    clock: &dyn Clock,
    groups: impl IntoIterator<Item = GroupId>,
) -> Result<u64, String> {
    let mut reaped = 0;
    for shard in groups.into_iter().filter(|group| !group.is_directory()) {
        // The shard first: an account is in the directory before it is in its shard.
        let mailboxes = cluster.read(shard).await.map_err(|error| error.to_string())?;
        let directory = cluster.read(GroupId::DIRECTORY).await.map_err(|error| error.to_string())?;
        let looked = cluster::runtime::blocking(move || orphans(&mailboxes, &directory)).await;
        let orphans = looked.map_err(|error| error.to_string())?.map_err(|error| error.to_string())?;
        for account in orphans {
            remove_mailboxes(cluster, clock, shard, account).await.map_err(|error| error.to_string())?;
            reaped += 1;
        }
    }
    Ok(reaped)
}

fn orphans(mailboxes: &dyn model::Read, directory: &dyn model::Read) -> Result<Vec<AccountId>, ReadError> {
    let mut accounts = Vec::new();
    scan_prefix(mailboxes, b"A", &mut |row, _| {
        accounts.extend(key::number_at(row, 1).map(AccountId));
        ControlFlow::Continue(())
    })?;
    // The directory may be older than the mailboxes then, and they are all that is left of these accounts.
    let kept_upto = view::recovery(directory)?.map_or(0, |recovery| recovery.accounts_upto);
    let mut orphans = Vec::new();
    for account in accounts.into_iter().filter(|account| account.0 > kept_upto) {
        if was_removed(directory, account)? {
            orphans.push(account);
        }
    }
    Ok(orphans)
}

pub async fn remove_mailboxes(
    cluster: &Cluster,
    clock: &dyn Clock,
    shard: GroupId,
    account: AccountId,
) -> Result<(), ProposeError> {
    let propose = |command| async move {
        let command = by_latest_rules(cluster, command).await?;
        let operation = ids::operation(clock.now());
        propose_until(cluster, shard, operation, command, ADMIN_PROPOSE_TIMEOUT).await
    };
    // Refused only when the shard never had it or removed it before; the reaping tells.
    propose(MailboxCommand::RemoveAccount { account }).await?;
    for _ in 0..REAP_ENTRIES_MAX {
        if propose(MailboxCommand::Reap { account }).await? != (Reply::Reaped { more: true }) {
            break;
        }
    }
    Ok(())
}
