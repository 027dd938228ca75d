//! Removes expired spam that is held in the queue for the outside members of an alias. Its sender is probably
//! forged, so there is no bounce. It stays until [`super::withheld_list`] has told the postmaster.

use crate::limits::spam::outgoing::{EXPIRY_BATCH, PROPOSE_TIMEOUT};
use futures::future::join_all;
use mail_core::hold_reason::HoldReason;
use mail_core::ids;
use mail_core::replication::propose::propose_until;
use mail_core::runner::JobContext;
use mail_junk::spam::digest::ledger::{HeldLedger, may_expire};
use mail_mailbox::mailbox::read_group;
use model::mailbox::row::seconds;
use model::queue::{QueueCommand, view};
use model::{Command, Feature, GroupId, MessageId, Reply};
use protocols::imap::store::StoreError;

/// Removes what was accepted before `before`, in UTC seconds.
pub async fn expire(context: &JobContext, shard: GroupId, before: i64) -> Result<(), StoreError> {
    if !context.cluster.supports_stale(Feature::JunkDigest) {
        return Ok(());
    }
    let mut after = None;
    loop {
        let mut page = read_group(&context.cluster, shard, move |from| view::list(from, after, EXPIRY_BATCH)).await?;
        // The oldest come first.
        page.retain(|(_, row)| seconds(row.accepted_at) < before);
        let Some(&(last, _)) = page.last() else { return Ok(()) };
        after = Some(last);
        page.retain(|(_, row)| matches!(HoldReason::of(row), Some(HoldReason::WithheldSpam(_))));
        if page.is_empty() {
            continue;
        }
        let (ledgers, now) = (HeldLedger::read_all(&context.cluster).await?, context.clock.now());
        page.retain(|(message, row)| may_expire(&ledgers, *message, row, now));
        let removals = Vec::from_iter(page.into_iter().map(|(message, _)| remove(context, shard, message)));
        join_all(removals).await.into_iter().collect::<Result<(), _>>()?;
    }
}

async fn remove(context: &JobContext, shard: GroupId, message: MessageId) -> Result<(), StoreError> {
    let (operation, command) = (ids::operation(context.clock.now()), Command::Queue(QueueCommand::Expire { message }));
    let reply = propose_until(&context.cluster, shard, operation, command, PROPOSE_TIMEOUT).await;
    if reply.map_err(|_| StoreError::Unavailable)? == Reply::Done {
        tracing::info!(id = %message, "expired junk removed from the queue");
    }
    Ok(())
}
