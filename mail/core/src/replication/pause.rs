//! The pause after an entry that changes many messages. A shard applies one entry at a time, so other users' mail has
//! waited behind it. The proposer gets its reply only when they have had time to catch up.
//!
//! Every series of such entries is paced this way, also one that a client sends as separate requests.

use crate::limits::{BULK_ITEMS_MIN, BULK_PAUSE_FACTOR_MAX, BULK_PAUSE_MAX};
use cluster::Cluster;
use cluster::runtime::{Instant, sleep};
use model::mailbox::MailboxCommand;
use model::mailbox::salvage::Salvaged;
use model::{Command, GroupId, UidSet};
use std::time::Duration;

/// A bulk entry that is being proposed.
pub(super) struct BulkEntry {
    shard: GroupId,
    proposed: Instant,
    /// The last index of the local log at that time.
    index: Option<u64>,
}

impl BulkEntry {
    /// To be called right before the proposal. `None` for a small command.
    pub fn begin(cluster: &Cluster, shard: GroupId, command: &Command) -> Option<BulkEntry> {
        is_bulk(command).then(|| BulkEntry { shard, proposed: Instant::now(), index: cluster.last_log_index(shard) })
    }

    /// To be called when it is applied.
    pub async fn pause(self, cluster: &Cluster) {
        let entries = cluster.last_log_index(self.shard).zip(self.index).map(|(now, then)| now.saturating_sub(then));
        let pause = pause_after(self.proposed.elapsed(), entries);
        if !pause.is_zero() {
            sleep(pause).await;
        }
    }
}

/// Twice as long as the entry `took`, for each other entry that has reached the local log meanwhile. `entries` includes
/// its own. A node without a replica cannot count them, and pauses as long as it took.
fn pause_after(took: Duration, entries: Option<u64>) -> Duration {
    let factor = entries.map_or(1, |entries| entries.saturating_sub(1).saturating_mul(2));
    (took * factor.min(BULK_PAUSE_FACTOR_MAX) as u32).min(BULK_PAUSE_MAX)
}

fn is_bulk(command: &Command) -> bool {
    match command.inner() {
        Command::Mailbox(command) | Command::MailboxBy(_, command) | Command::Threaded(_, _, command) => {
            items(command) >= BULK_ITEMS_MIN
        }
        _ => false,
    }
}

/// How many messages or objects of one account a command may change. `u64::MAX` if it finds them by itself.
fn items(command: &MailboxCommand) -> u64 {
    use MailboxCommand::*;
    match command {
        Store { uids, .. } | Copy { uids, .. } | ExpungeUnchanged { uids, .. } => uids.len(),
        Expunge { uids, .. } => uids.as_ref().map_or(u64::MAX, UidSet::len),
        CopyPart { part, .. } => part.uids.len(),
        Append { messages, .. }
        | AppendAt { messages, .. }
        | AppendByName { messages, .. }
        | AppendPart { messages, .. } => messages.len() as u64,
        Emails { changes, .. } => changes.changes.len() as u64,
        Objects { changes, .. } => changes.changes.len() as u64,
        Dav { transaction, .. } => transaction.resources.len() as u64,
        Index { part, .. } => part.messages.len() as u64,
        Undelete { items, .. } => items.len() as u64,
        PurgeRetained { ids, .. } => ids.len() as u64,
        Salvage { item, .. } => match &**item {
            Salvaged::Removed(items) => items.len() as u64,
            _ => 1,
        },
        Reap { .. } | ReapPart { .. } | UndoParts { .. } | ExpireRetained { .. } | ForgetUploads => u64::MAX,
        _ => 1,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::mailbox::email::EmailId;
    use model::mailbox::email_set::{EmailChange, EmailChanges};
    use model::{AccountId, FORMAT, FolderId};

    #[test]
    fn the_pause_grows_with_the_entries_that_have_waited() {
        let took = Duration::from_millis(5);
        let pause = |entries| pause_after(took, entries);
        assert_eq!([0, 1, 2, 3].map(Some).map(pause), [Duration::ZERO, Duration::ZERO, 2 * took, 4 * took]);
        assert_eq!(pause(Some(u64::MAX)), took * BULK_PAUSE_FACTOR_MAX as u32);
        assert_eq!(pause(None), took);
        assert_eq!(pause_after(Duration::from_secs(8), Some(2)), BULK_PAUSE_MAX);
    }

    #[test]
    fn only_commands_on_many_messages_are_followed_by_a_pause() {
        let (account, folder) = (AccountId(1), FolderId(1));
        let commands = |count: u64| {
            let changes = vec![EmailChange::Destroy(EmailId([0; 20])); count as usize];
            let by_jmap = MailboxCommand::Emails { account, changes: EmailChanges { if_in_state: None, changes } };
            let by_imap = MailboxCommand::Expunge { account, folder, uids: Some(UidSet::range(1, count as u32)) };
            [by_jmap, by_imap].map(|command| Command::mailbox(FORMAT, Vec::new(), command))
        };
        assert!(commands(BULK_ITEMS_MIN).iter().all(is_bulk));
        assert!(!commands(BULK_ITEMS_MIN - 1).iter().any(is_bulk));
    }
}
