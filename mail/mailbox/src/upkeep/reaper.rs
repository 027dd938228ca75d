//! Finishes the cleanup that a crash or a change of leader interrupted: deleted folders, abandoned COPYs, expired uploads.

use crate::reaper::{reap, repeat};
use crate::undo;
use cluster::runtime::blocking;
use mail_core::accounts::Proposer;
use mail_core::runner::Outcome;
use model::mailbox::{MailboxCommand, upload};
use model::{AccountId, Feature, GroupId, Read, ReadError, key};
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// Reaps what earlier runs and earlier leaders did not finish.
pub async fn resume(proposer: &Proposer, shard: GroupId) -> Outcome {
    let view = proposer.cluster.read(shard).await?;
    for account in blocking(move || accounts_waiting(&view)).await?? {
        reap(proposer, shard, account).await;
    }
    Ok(())
}

/// Undoes COPYs that lost their session, and forgets uploads whose time is over.
pub async fn undo_abandoned(proposer: &Proposer, shard: GroupId) -> Outcome {
    let view = proposer.cluster.read(shard).await?;
    let Some(now) = proposer.clock.trusted_now() else { return Ok(()) };
    let look = move || Ok::<_, ReadError>((undo::abandoned(&view, now)?, upload::any_over(&view, now)?));
    let (copies, are_uploads_over) = blocking(look).await??;
    if are_uploads_over {
        repeat(proposer, shard, MailboxCommand::ForgetUploads).await;
    }
    if !proposer.cluster.supports_stale(Feature::LastPlaces) {
        return Ok(());
    }
    for (account, whole) in copies {
        tracing::info!(%shard, ?account, %whole, "removing the spare copies of a command whose session was lost");
        repeat(proposer, shard, MailboxCommand::UndoParts { account, whole }).await;
    }
    Ok(())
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
    use crate::sample::Sample;

    #[test]
    fn accounts_with_garbage_are_found() {
        let mut sample = Sample::new();
        assert!(accounts_waiting(sample.rows()).unwrap().is_empty());
        sample.apply(MailboxCommand::DeleteFolder { account: sample.account, name: "Junk".into() });
        assert_eq!(accounts_waiting(sample.rows()).unwrap(), BTreeSet::from([sample.account]));
    }
}
