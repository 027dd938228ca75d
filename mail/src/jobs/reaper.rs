//! Finishes the cleanup that a crash or a change of leader interrupted: deleted folders, abandoned COPYs, expired uploads.

use crate::accounts::Proposer;
use crate::limits::COPY_LOOK_INTERVAL;
use crate::mailbox::parts;
use crate::mailbox::reaper::{reap, repeat};
use crate::replication::leadership::Gains;
use model::mailbox::{MailboxCommand, upload};
use model::{AccountId, GroupId, Read, ReadError, key};
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// Reaps what earlier runs and earlier leaders did not finish, whenever this node begins to lead a shard. Never ends.
pub async fn resume(proposer: Proposer) {
    let mut gains = Gains::new(proposer.cluster.clone());
    loop {
        for shard in gains.next().await.into_iter().filter(|group| !group.is_directory()) {
            resume_in(&proposer, shard).await;
        }
    }
}

async fn resume_in(proposer: &Proposer, shard: GroupId) {
    let Ok(view) = proposer.cluster.read(shard).await else { return };
    match cluster::runtime::blocking(move || accounts_waiting(&view)).await {
        Ok(Ok(accounts)) => {
            for account in accounts {
                reap(proposer, shard, account).await;
            }
        }
        Ok(Err(error)) => tracing::error!(%shard, %error, "failed to read pending deletions"),
        Err(error) => tracing::error!(%shard, %error, "task reading pending deletions failed"),
    }
}

/// Undoes COPYs that lost their session, and forgets uploads whose time is over, in the shards that this node leads. Never ends.
pub async fn undo_abandoned(proposer: Proposer) {
    loop {
        cluster::runtime::sleep(COPY_LOOK_INTERVAL).await;
        for shard in proposer.cluster.groups().filter(|group| !group.is_directory()) {
            if proposer.cluster.leads(shard) {
                undo_in(&proposer, shard).await;
            }
        }
    }
}

async fn undo_in(proposer: &Proposer, shard: GroupId) {
    let Ok(view) = proposer.cluster.read(shard).await else { return };
    let Some(now) = proposer.clock.trusted_now() else { return };
    let look = move || Ok::<_, ReadError>((parts::abandoned(&view, now)?, upload::any_over(&view, now)?));
    match cluster::runtime::blocking(look).await {
        Ok(Ok((copies, are_uploads_over))) => {
            if are_uploads_over {
                repeat(proposer, shard, MailboxCommand::ForgetUploads).await;
            }
            for (account, copy) in copies {
                tracing::info!(%shard, ?account, %copy, "rolling back a COPY or MULTIAPPEND whose session was lost");
                repeat(proposer, shard, MailboxCommand::UndoCopy { account, copy }).await;
            }
        }
        Ok(Err(error)) => tracing::error!(%shard, %error, "failed to read unfinished COPY commands"),
        Err(error) => tracing::error!(%shard, %error, "task reading unfinished COPY commands failed"),
    }
}

/// Accounts with folders waiting to be reaped.
fn accounts_waiting(from: &dyn Read) -> Result<BTreeSet<AccountId>, ReadError> {
    let mut accounts = BTreeSet::new();
    let prefix = key::Key::table(b'G').done();
    model::txn::scan_prefix(from, &prefix, &mut |key, _| {
        accounts.extend(key::number_at(key, 1).map(AccountId));
        ControlFlow::Continue(())
    })?;
    Ok(accounts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mailbox::sample::Sample;

    #[test]
    fn accounts_with_garbage_are_found() {
        let mut sample = Sample::new();
        assert!(accounts_waiting(sample.rows()).unwrap().is_empty());
        sample.apply(MailboxCommand::DeleteFolder { account: sample.account, name: "Junk".into() });
        assert_eq!(accounts_waiting(sample.rows()).unwrap(), BTreeSet::from([sample.account]));
    }
}
