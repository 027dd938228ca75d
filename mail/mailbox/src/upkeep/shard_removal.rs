//! Removes an account from its shard. Its scheduled messages are cancelled, since their Emails are deleted with it.

use cluster::runtime::blocking;
use cluster::{Clock, Cluster, ProposeError};
use mail_core::hold_reason::HoldReason;
use mail_core::ids;
use mail_core::limits::{ADMIN_PROPOSE_TIMEOUT, READ_PATIENCE};
use mail_core::replication::propose::propose_until;
use mail_core::replication::reading::read_until;
use mail_core::replication::rules::by_latest_rules;
use model::mailbox::MailboxCommand;
use model::queue::QueueCommand;
use model::{AccountId, Command, GroupId};
use protocols_jmap::scheduled::{Cancellation, cancel_all};

/// Leaves its mail to be reaped.
pub async fn remove_from_shard(
    cluster: &Cluster,
    clock: &dyn Clock,
    shard: GroupId,
    account: AccountId,
) -> Result<(), ProposeError> {
    let propose = |command| propose_until(cluster, shard, ids::operation(clock.now()), command, ADMIN_PROPOSE_TIMEOUT);
    let rows = read_until(cluster, shard, READ_PATIENCE).await.map_err(|_| ProposeError::Unavailable)?;
    let now = clock.now();
    let cancel = move || cancel_all(&rows, account, now, |row| HoldReason::of(row) == Some(HoldReason::Leaver));
    let found = blocking(cancel).await.map_err(|_| ProposeError::Unavailable)?;
    let Cancellation { marks, messages } = found.map_err(|error| {
        tracing::warn!(%shard, ?account, %error, "failed to read the submissions of a removed account");
        ProposeError::Unavailable
    })?;
    // The Emails may be undeleted, and must not look sent then.
    for mark in marks {
        propose(by_latest_rules(cluster, mark).await?).await?;
    }
    for message in messages {
        propose(Command::Queue(QueueCommand::Discard { message })).await?;
        tracing::info!(id = %message, "scheduled message cancelled: its account was removed");
    }
    // Refused only when the shard never had it or has removed it before.
    propose(by_latest_rules(cluster, MailboxCommand::RemoveAccount { account }).await?).await?;
    Ok(())
}
