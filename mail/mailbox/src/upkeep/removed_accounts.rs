//! Deletes the mailboxes of accounts that the directory no longer has. The node that removes an account does so at once;
//! if it is interrupted, or a late delivery creates them again, the leader of the shard finds the orphaned mailboxes.

use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use crate::limits::REAP_ENTRIES_MAX;
use crate::reaper::next_step;
use crate::upkeep::shard_removal::remove_from_shard;
use cluster::runtime::blocking;
use cluster::{Clock, Cluster, ProposeError};
use faults::Fault;
use mail_core::accounts::Proposer;
use mail_core::ids;
use mail_core::replication::propose::propose_until;
use mail_core::replication::rules::by_latest_rules;
use mail_core::runner::Outcome;
use model::directory::import::was_removed;
use model::directory::view;
use model::txn::scan_prefix;
use model::{AccountId, GroupId, ReadError, Reply, key};
use std::ops::ControlFlow;

/// Removes the shard's mailboxes whose account the directory no longer knows.
pub async fn reap_orphans(Proposer { cluster, clock }: &Proposer, shard: GroupId) -> Outcome {
    if faults::planted(Fault::OrphansKept) {
        return Ok(());
    }
    // The shard first: an account is in the directory before it is in its shard.
    let mailboxes = cluster.read(shard).await?;
    let directory = cluster.read(GroupId::DIRECTORY).await?;
    for account in blocking(move || orphans(&mailboxes, &directory)).await?? {
        remove_mailboxes(cluster, &**clock, shard, account).await?;
        tracing::info!(%shard, ?account, "deleted the mail of a removed account");
    }
    Ok(())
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
    remove_from_shard(cluster, clock, shard, account).await?;
    for _ in 0..REAP_ENTRIES_MAX {
        let command = by_latest_rules(cluster, next_step(account)).await?;
        let reply = propose_until(cluster, shard, ids::operation(clock.now()), command, ADMIN_PROPOSE_TIMEOUT).await?;
        if reply != (Reply::Reaped { more: true }) {
            break;
        }
    }
    Ok(())
}
