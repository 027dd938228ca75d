//! Writes messages to the outbound queue. All rows of a proposal are one entry, so all recipients are queued or none.

use super::bodies::as_file;
use super::shards::{Shards, unavailable};
use crate::delivery::plan::enqueue;
use crate::delivery::{Message, Withheld};
use crate::limits::queue::INLINE_ROWS_MAX;
use crate::limits::{ACCEPT_PATIENCE, SETTLED_AGE_MS_MAX, SETTLED_LEAD_MS_MAX};
use cluster::ProposeError;
use mail_core::TRACE;
use mail_core::live::Live;
use mail_core::metrics::Metrics;
use mail_core::replication::propose::propose_until;
use mail_core::retry::Retry;
use model::queue::row::Lease;
use model::queue::{NewQueued, QueueCommand, small_body};
use model::{AccountId, BodyRef, Command, GroupId, MessageId, OperationId, Reply as Applied};
use protocols_smtp::Reply;
use std::sync::Arc;

/// A proposal that was not confirmed.
#[derive(Debug)]
pub struct Unconfirmed {
    /// Why.
    pub reply: Reply,
    /// Whether it may take effect nevertheless. [`settle`] finds out.
    pub is_in_doubt: bool,
}

/// Proposes queue rows.
#[derive(Clone)]
pub struct Enqueuer {
    pub shards: Shards,
    /// For how long queued messages are tried.
    pub retry: Live<Retry>,
    pub metrics: Arc<Metrics>,
}

impl Enqueuer {
    pub fn rows(&self, message: &Message, withheld: Option<&Withheld>) -> Vec<NewQueued> {
        enqueue::rows(message, withheld, &self.retry.get())
    }

    /// The rows of a message as they are proposed: in the active format, and with small bodies staged as files if the
    /// rows are many, since the entry would carry a copy for each.
    ///
    /// # Errors
    /// The reply when they cannot be staged.
    pub async fn prepare_rows(&self, mut queued: Vec<NewQueued>) -> Result<Vec<NewQueued>, Reply> {
        if queued.len() <= INLINE_ROWS_MAX {
            return Ok(queued);
        }
        let mut bodies: Vec<BodyRef> = queued.iter().map(|new| new.body.clone()).collect();
        bodies.dedup_by_key(|body| body.hash);
        for body in bodies {
            let file = as_file(&self.shards.cluster, body).await?;
            queued.iter_mut().filter(|new| new.body.hash == file.hash).for_each(|new| new.body = file.clone());
        }
        Ok(queued)
    }

    /// Queues `rows` for `messages` in the shard that follows from `operation`, so that any node can repeat it (I8).
    pub async fn queue_once(
        &self,
        operation: OperationId,
        messages: &[&Message],
        rows: Vec<NewQueued>,
    ) -> Result<(), Unconfirmed> {
        let shard = self.shards.shard_of_operation(operation);
        self.propose(shard, operation, rows, None).await?;

        for message in messages {
            trace_queued(message.id, shard);
            self.metrics.messages_accepted.increment();
        }
        Ok(())
    }

    /// Proposes rows in the most compact command of the active format.
    pub async fn propose(
        &self,
        shard: GroupId,
        operation: OperationId,
        rows: Vec<NewQueued>,
        submitter: Option<AccountId>,
    ) -> Result<(), Unconfirmed> {
        let cluster = &self.shards.cluster;
        let rows = self.prepare_rows(rows).await.map_err(|reply| Unconfirmed { reply, is_in_doubt: false })?;

        let is_small = small_body::fit(&rows);
        let command = match submitter {
            Some(account) => QueueCommand::EnqueueFrom { account, small: is_small, messages: rows },
            _ if is_small => QueueCommand::EnqueueSmall(rows),
            _ => QueueCommand::Enqueue(rows),
        };

        match propose_until(cluster, shard, operation, Command::Queue(command), ACCEPT_PATIENCE).await {
            Ok(Applied::Done) => Ok(()),
            Ok(_) => Err(Unconfirmed { reply: unavailable(), is_in_doubt: false }),
            Err(error) => Err(Unconfirmed {
                reply: self.shards.refusal(shard, &error),
                is_in_doubt: error == ProposeError::Unknown,
            }),
        }
    }
}

pub fn trace_queued(id: MessageId, shard: GroupId) {
    tracing::debug!(target: TRACE, %id, shard = shard.0, "queued, on a majority of the replicas");
}

/// What became of a proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It took effect.
    Queued,
    /// It did not, and no longer can. Another attempt needs another id.
    NotQueued,
    /// It is too old for the shard to remember.
    Forgotten,
}

/// Decides an [`Enqueuer::queue_once`] whose outcome is unknown (I8). `clock` is the one that has dated
/// `operation`.
pub async fn settle(shards: &Shards, operation: OperationId, clock: &dyn cluster::Clock) -> Result<Fate, Reply> {
    let shard = shards.shard_of_operation(operation);
    let at = operation.millis();
    let now = clock.now();
    let is_recent = now.saturating_sub(at) <= SETTLED_AGE_MS_MAX && at.saturating_sub(now) <= SETTLED_LEAD_MS_MAX;

    let is_queued = if is_recent {
        // Uses the id up with a command that changes nothing, so that a proposal that is still under way has no effect.
        // If that proposal came first, its reply is returned.
        let lease = Lease { holder: shards.cluster.node(), until: 0 };
        let fence = Command::Queue(QueueCommand::Claim { messages: Vec::new(), lease });
        shards.propose_in(shard, operation, fence).await? == Applied::Done
    } else {
        // What the shard remembers, once all that is in its log has been applied.
        shards.propose_in(shard, shards.operation(), Command::Noop).await?;
        shards.is_queued(operation).await?
    };
    if is_queued {
        return Ok(Fate::Queued);
    }
    let now = clock.trusted_now().ok_or_else(|| Reply::try_later("The clock of this node is in doubt"))?;
    Ok(if now.saturating_sub(at) > SETTLED_AGE_MS_MAX { Fate::Forgotten } else { Fate::NotQueued })
}
