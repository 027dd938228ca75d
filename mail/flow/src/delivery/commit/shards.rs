//! Reads and proposals for a sender that waits. Each takes at most [`ACCEPT_PATIENCE`], and fails with the SMTP reply
//! for that sender: without a quorum, for example, with `451 4.4.0` (I10).

use crate::limits::ACCEPT_PATIENCE;
use crate::limits::queue::QUEUE_SHARD_TURN_MS;
use cluster::limits::ENTRY_BYTES_MAX;
use cluster::runtime::blocking;
use cluster::{Clock, Cluster, ProposeError, ReadView};
use mail_core::accounts::Account;
use mail_core::ids;
use mail_core::replication::propose::propose_until;
use mail_core::replication::reading::read_until;
use mail_core::replication::rules::by_latest_rules;
use model::mailbox::deliver::has_delivered;
use model::mailbox::{FilingRecipient, MailboxCommand};
use model::{AccountId, Command, GroupId, MessageId, OperationId, Read, ReadError, Reply as Applied, codec, key};
use protocols_smtp::{EnhancedCode, Reply};
use std::fmt::Display;
use std::sync::Arc;

/// The Raft groups, and the clock that dates operation ids.
#[derive(Clone)]
pub struct Shards {
    pub cluster: Cluster,
    pub clock: Arc<dyn Clock>,
}

impl Shards {
    /// A fresh operation id.
    pub fn operation(&self) -> OperationId {
        ids::operation(self.clock.now())
    }

    /// The rows behind a read barrier.
    pub async fn rows(&self, shard: GroupId) -> Result<ReadView, Reply> {
        read_until(&self.cluster, shard, ACCEPT_PATIENCE).await.map_err(|_| unavailable())
    }

    /// Reads [`Self::rows`] on a blocking thread.
    pub async fn read<T: Send + 'static>(
        &self,
        shard: GroupId,
        read: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
    ) -> Result<T, Reply> {
        let rows = self.rows(shard).await?;
        try_blocking(move || read(&rows)).await
    }

    pub async fn propose_in(&self, shard: GroupId, operation: OperationId, command: Command) -> Result<Applied, Reply> {
        let applied = propose_until(&self.cluster, shard, operation, command, ACCEPT_PATIENCE).await;
        applied.map_err(|error| self.refusal(shard, &error))
    }

    /// Proposes under a fresh operation id, by the latest rules of the active format.
    pub async fn change_in(&self, shard: GroupId, command: MailboxCommand) -> Result<Applied, Reply> {
        let command = by_latest_rules(&self.cluster, command).await.map_err(|error| self.refusal(shard, &error))?;
        self.propose_in(shard, self.operation(), command).await
    }

    /// Makes an account in its shard, which does not know an account that has had no mail yet.
    pub async fn make(&self, account: &Account) -> Result<(), Reply> {
        let made = account.make(&self.cluster, self.operation(), ACCEPT_PATIENCE).await;
        made.map(drop).map_err(|error| self.refusal(account.shard, &error))
    }

    /// Whether the account has a record under `id` (I7).
    pub async fn is_recorded(&self, shard: GroupId, id: MessageId, account: AccountId) -> Result<bool, Reply> {
        self.read(shard, move |rows| has_delivered(rows, id, account)).await
    }

    /// Gives accounts a record under `id`, and stores nothing.
    pub async fn record(&self, shard: GroupId, id: MessageId, accounts: &[AccountId]) -> Result<(), Reply> {
        let recipients = accounts.iter().map(|&account| FilingRecipient { account, copies: Vec::new() }).collect();
        self.change_in(shard, MailboxCommand::File { message: id, bodies: Vec::new(), recipients }).await.map(drop)
    }

    /// The same on every node and at any time: each shard remembers its own operations.
    pub fn shard_of_operation(&self, operation: OperationId) -> GroupId {
        shard_for(self.cluster.shards(), operation, |_| false)
    }

    /// Whether [`Self::queue_under`] has taken effect for `id`.
    pub async fn is_queued(&self, id: MessageId) -> Result<bool, Reply> {
        self.read(self.shard_of_operation(id), move |rows| is_done(rows, id)).await
    }

    /// Proposes a command once for each operation id (I8).
    pub async fn queue_under(&self, operation: MessageId, command: Command) -> Result<(), Reply> {
        match self.propose_in(self.shard_of_operation(operation), operation, command).await? {
            Applied::Done => Ok(()),
            _ => Err(unavailable()),
        }
    }

    /// Whether any shard can take a message; a client that hears of it at MAIL need not send one in vain.
    ///
    /// # Errors
    /// The reply that refuses it.
    pub fn check_quorum(&self) -> Result<(), Reply> {
        // A large message would wait for this node's disk until its sender gives up.
        // With old data or after a reinstallation, valid recipients would be rejected.
        if self.cluster.disk().writes_hang
            || self.cluster.has_unknown_peers()
            || !self.cluster.former_peers().is_empty()
        {
            return Err(unavailable());
        }
        if self.cluster.is_witness_full() {
            let text = "A server is away and the disk of the witness is full, try again later";
            return Err(Reply::new(452, EnhancedCode::new(4, 3, 1), text));
        }
        let lost = self.cluster.lost_quorums();
        let is_any_left = lost.is_empty() || GroupId::shards().any(|shard| !lost.contains_key(&shard));
        if is_any_left { Ok(()) } else { Err(no_quorum()) }
    }

    /// The reply to a message whose entry for `shard` was not carried out, or perhaps was.
    pub fn refusal(&self, shard: GroupId, error: &ProposeError) -> Reply {
        match error {
            ProposeError::TooLarge { .. } => {
                let text = format!("Too many recipients at once (limit: {ENTRY_BYTES_MAX} bytes per delivery)");
                Reply::new(554, EnhancedCode::new(5, 5, 3), text)
            }
            ProposeError::DiskFull => Reply::new(452, EnhancedCode::new(4, 3, 1), "The disk is full, try again later"),
            _ if self.cluster.has_lost_quorum(shard) => no_quorum(),
            _ => unavailable(),
        }
    }

    /// The shard whose queue takes a new message.
    pub fn queue_shard(&self, message: MessageId) -> GroupId {
        let is_open = |shard: &GroupId| !self.cluster.is_blocked(*shard);
        let is_any_open = self.cluster.shards().any(|shard| is_open(&shard));
        let shards = self.cluster.shards().filter(|shard| !is_any_open || is_open(shard));
        shard_for(shards, message, |shard| self.cluster.leads(shard))
    }
}

/// Whether a shard remembers that it has carried an operation out.
pub fn is_done(rows: &dyn Read, operation: MessageId) -> Result<bool, ReadError> {
    let reply: Option<Applied> = rows.get(&key::operation(operation))?.map(|row| codec::decode(&row)).transpose()?;
    Ok(reply == Some(Applied::Done))
}

/// The shard whose queue takes a message: one led here if there is one, which the time in the id chooses. Messages that
/// arrive together share appends and claims, and over time they spread evenly.
/// Once chosen it stays: a proposal whose outcome is unknown must not be made to another.
fn shard_for(shards: impl Iterator<Item = GroupId>, message: MessageId, leads: impl Fn(GroupId) -> bool) -> GroupId {
    let all: Vec<GroupId> = shards.collect();
    let led: Vec<GroupId> = all.iter().copied().filter(|shard| leads(*shard)).collect();
    let choice = if led.is_empty() { all } else { led };
    choice.get((message.millis() / QUEUE_SHARD_TURN_MS) as usize % choice.len().max(1)).copied().unwrap_or(GroupId(1))
}

/// I10: a minority acknowledges nothing.
fn no_quorum() -> Reply {
    let text = "Other cluster nodes are unreachable, try again later";
    Reply::new(451, EnhancedCode::new(4, 4, 0), text)
}

/// I10: nothing is acknowledged that is not certain.
pub fn unavailable() -> Reply {
    Reply::new(451, EnhancedCode::new(4, 4, 0), "The message cannot be stored now, try again later")
}

/// The reply when a script cannot be run, or what it wrote cannot be kept.
pub fn unread(error: impl Display) -> Reply {
    tracing::error!(%error, "failed to filter a message");
    unavailable()
}

/// Runs `work` on a blocking thread. Its failure or panic is logged, and defers the message.
pub async fn try_blocking<T: Send + 'static, E: Display + Send + 'static>(
    work: impl FnOnce() -> Result<T, E> + Send + 'static,
) -> Result<T, Reply> {
    blocking(work).await.map_err(unread)?.map_err(unread)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn queued_messages_go_to_shards_led_here_and_spread_over_them() {
        let message = |number: u8| MessageId::new(u64::from(number) * QUEUE_SHARD_TURN_MS, [0; 10]);
        let chosen = |leads: fn(GroupId) -> bool| {
            (0..=255).map(|n| shard_for(GroupId::shards(), message(n), leads)).collect::<Vec<_>>()
        };
        let led = chosen(|shard| shard.0 % 8 == 0);
        assert!(led.iter().all(|shard| shard.0 % 8 == 0));
        assert_eq!(led.iter().filter(|shard| shard.0 == 8).count(), 64);
        assert_eq!(chosen(|_| false).iter().filter(|shard| shard.0 == 8).count(), 8);
    }
}
