//! Cancels the scheduled messages of a removed account, whose Emails are deleted with it.

use crate::ids;
use crate::limits::{ADMIN_PROPOSE_TIMEOUT, READ_PATIENCE};
use crate::replication::propose::propose_until;
use crate::replication::reading::read_until;
use cluster::runtime::blocking;
use cluster::{Clock, Cluster, ProposeError};
use model::queue::QueueCommand;
use model::{AccountId, Command, GroupId};
use protocols::jmap::scheduled::waiting;

/// Must succeed before the shard removes the account: only its submissions tell which messages are scheduled.
pub(crate) async fn cancel_scheduled(
    cluster: &Cluster,
    clock: &dyn Clock,
    shard: GroupId,
    account: AccountId,
) -> Result<(), ProposeError> {
    let rows = read_until(cluster, shard, READ_PATIENCE).await.map_err(|_| ProposeError::Unavailable)?;
    let messages = blocking(move || waiting(&rows, account)).await.map_err(|_| ProposeError::Unavailable)?;
    let messages = messages.map_err(|error| {
        tracing::warn!(%shard, ?account, %error, "failed to read the submissions of a removed account");
        ProposeError::Unavailable
    })?;
    for message in messages {
        let command = Command::Queue(QueueCommand::Remove { message });
        propose_until(cluster, shard, ids::operation(clock.now()), command, ADMIN_PROPOSE_TIMEOUT).await?;
        tracing::info!(id = %message, "scheduled message cancelled: its account was removed");
    }
    Ok(())
}
