//! Tells a caller that keeps mail on disk what became of a proposal whose outcome was unknown (I8).

use crate::delivery::commit::shards::Shards;
use crate::delivery::replies::unavailable;
use crate::limits::{SETTLED_AGE_MS_MAX, SETTLED_LEAD_MS_MAX};
use cluster::runtime::blocking;
use model::queue::QueueCommand;
use model::queue::row::Lease;
use model::{Command, GroupId, OperationId, Read as _, Reply as Applied, key};
use protocols::smtp::Reply;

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

/// `clock` is the one that has dated `operation`.
pub async fn settle(shards: &Shards, operation: OperationId, clock: &dyn cluster::Clock) -> Result<Fate, Reply> {
    let (shard, at, now) = (shards.shard_of_operation(operation), operation.millis(), clock.now());
    let is_recent = now.saturating_sub(at) <= SETTLED_AGE_MS_MAX && at.saturating_sub(now) <= SETTLED_LEAD_MS_MAX;
    let first_reply = match is_recent {
        true => Some(fence(shards, shard, operation).await?),
        false => recall(shards, shard, operation).await?,
    };
    if first_reply == Some(Applied::Done) {
        return Ok(Fate::Queued);
    }
    let now = clock.trusted_now().ok_or_else(|| Reply::try_later("The clock of this node is in doubt"))?;
    Ok(if now.saturating_sub(at) > SETTLED_AGE_MS_MAX { Fate::Forgotten } else { Fate::NotQueued })
}

/// Uses the id up with a command that changes nothing, so that a proposal that is still under way has no effect.
/// If that proposal came first, its reply is returned.
async fn fence(shards: &Shards, shard: GroupId, operation: OperationId) -> Result<Applied, Reply> {
    let lease = Lease { holder: shards.cluster.node(), until: 0 };
    shards.propose_in(shard, operation, Command::Queue(QueueCommand::Claim { messages: Vec::new(), lease })).await
}

/// The reply that the shard remembers, once all that is in its log has been applied.
async fn recall(shards: &Shards, shard: GroupId, operation: OperationId) -> Result<Option<Applied>, Reply> {
    shards.propose_in(shard, shards.operation(), Command::Noop).await?;
    let rows = shards.rows(shard).await?;
    let read = blocking(move || {
        let row = rows.get(&key::operation(operation))?;
        row.map(|row| model::codec::decode::<Applied>(&row)).transpose()
    });
    read.await.map_err(|_| unavailable())?.map_err(|_| unavailable())
}
