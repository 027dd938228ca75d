//! Queues mail for a caller that keeps it on disk, and tells that caller later what became of a proposal (I8).

use super::{Delivery, Message, enqueue, shard_for, unavailable};
use crate::limits::{ACCEPT_PATIENCE, SETTLED_AGE_MS_MAX, SETTLED_LEAD_MS_MAX};
use cluster::ProposeError;
use cluster::runtime::blocking;
use mail_core::replication::propose::propose_until;
use mail_core::{TRACE, ids};
use model::queue::row::Lease;
use model::queue::{NewQueued, QueueCommand, small_body};
use model::{Command, Feature, GroupId, OperationId, Read as _, Reply as Applied, key};
use protocols::smtp::Reply;

/// A proposal that was not confirmed.
#[derive(Debug)]
pub struct Unconfirmed {
    /// Why.
    pub reply: Reply,
    /// Whether it may take effect nevertheless. [`Delivery::settle`] finds out.
    pub is_in_doubt: bool,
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

impl Delivery {
    /// Takes responsibility for all messages or none. The queue reports what fails later, also in mailboxes here.
    ///
    /// # Errors
    /// When they are not durable, or perhaps are.
    pub async fn queue_once(&self, operation: OperationId, messages: &[&Message]) -> Result<(), Unconfirmed> {
        let retry = self.retry.get();
        let rows = messages.iter().flat_map(|message| enqueue::rows(message, None, &retry)).collect();
        self.queue_rows_once(operation, messages, rows).await
    }

    /// As [`Self::queue_once`], with the rows of the messages.
    pub(super) async fn queue_rows_once(
        &self,
        operation: OperationId,
        messages: &[&Message],
        rows: Vec<NewQueued>,
    ) -> Result<(), Unconfirmed> {
        let shard = self.shard_of_operation(operation);
        let rows = self.prepare_rows(rows).await.map_err(|reply| Unconfirmed { reply, is_in_doubt: false })?;
        let is_small = small_body::fit(&rows) && self.cluster.supports_stale(Feature::SmallQueueBodies);
        let command = if is_small { QueueCommand::EnqueueSmall(rows) } else { QueueCommand::Enqueue(rows) };
        let applied = propose_until(&self.cluster, shard, operation, Command::Queue(command), ACCEPT_PATIENCE).await;
        let applied = applied.map_err(|error| Unconfirmed {
            reply: self.refusal(shard, &error),
            is_in_doubt: error == ProposeError::Unknown,
        })?;
        if applied != Applied::Done {
            return Err(Unconfirmed { reply: unavailable(), is_in_doubt: false });
        }
        for message in messages {
            tracing::debug!(target: TRACE, id = %message.id, shard = shard.0, "queued, on a majority of the replicas");
            self.metrics.messages_accepted.increment();
        }
        Ok(())
    }

    /// Decides an earlier [`Self::queue_once`] whose outcome is unknown. `clock` is the one that has dated `operation`.
    ///
    /// # Errors
    /// The reply while the shard does not answer, or the age of the operation cannot be trusted.
    pub async fn settle(&self, operation: OperationId, clock: &dyn cluster::Clock) -> Result<Fate, Reply> {
        let (shard, at, now) = (self.shard_of_operation(operation), operation.millis(), clock.now());
        let is_recent = now.saturating_sub(at) <= SETTLED_AGE_MS_MAX && at.saturating_sub(now) <= SETTLED_LEAD_MS_MAX;
        let first_reply = match is_recent {
            true => Some(self.fence(shard, operation).await?),
            false => self.recall(shard, operation).await?,
        };
        if first_reply == Some(Applied::Done) {
            return Ok(Fate::Queued);
        }
        let now = clock.trusted_now().ok_or_else(|| Reply::try_later("The clock of this node is in doubt"))?;
        Ok(if now.saturating_sub(at) > SETTLED_AGE_MS_MAX { Fate::Forgotten } else { Fate::NotQueued })
    }

    /// Uses the id up with a command that changes nothing, so that a proposal that is still under way has no effect.
    /// If that proposal came first, its reply is returned.
    async fn fence(&self, shard: GroupId, operation: OperationId) -> Result<Applied, Reply> {
        let lease = Lease { holder: self.cluster.node(), until: 0 };
        self.propose_in(shard, operation, Command::Queue(QueueCommand::Claim { messages: Vec::new(), lease })).await
    }

    /// The reply that the shard remembers, once all that is in its log has been applied.
    async fn recall(&self, shard: GroupId, operation: OperationId) -> Result<Option<Applied>, Reply> {
        self.propose_in(shard, ids::operation(self.clock.now()), Command::Noop).await?;
        let rows = self.rows(shard).await?;
        let read = blocking(move || {
            let row = rows.get(&key::operation(operation))?;
            row.map(|row| model::codec::decode::<Applied>(&row)).transpose()
        });
        read.await.map_err(|_| unavailable())?.map_err(|_| unavailable())
    }

    pub(super) async fn propose_in(
        &self,
        shard: GroupId,
        operation: OperationId,
        command: Command,
    ) -> Result<Applied, Reply> {
        let applied = propose_until(&self.cluster, shard, operation, command, ACCEPT_PATIENCE).await;
        applied.map_err(|error| self.refusal(shard, &error))
    }

    /// The same on every node and at any time: each shard remembers its own operations.
    fn shard_of_operation(&self, operation: OperationId) -> GroupId {
        shard_for(self.cluster.shards(), operation, |_| false)
    }
}
