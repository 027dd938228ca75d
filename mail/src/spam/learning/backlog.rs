//! What waits to be learned on this node, in memory. Accounts are served round-robin, each in the order of its actions.

use crate::limits::spam::learning::{
    BACKLOG_FOR_UPLOADS_MAX, BACKLOG_MAX, BACKLOG_PER_ACCOUNT_MAX, BATCH_MAX, TRAPPED_MAX,
};
use crate::mailbox::signals::{Observation, Signal};
use model::AccountId;
use model::directory::spam::Sample;
use parking_lot::Mutex;
use std::collections::{BTreeMap, VecDeque};
use std::mem::take;
use std::sync::Arc;
use tokio::sync::Notify;

/// Clones share it. It has one consumer.
#[derive(Clone, Default)]
pub struct Backlog {
    waiting: Arc<Mutex<Waiting>>,
    added: Arc<Notify>,
}

#[derive(Default)]
struct Waiting {
    queues: BTreeMap<AccountId, VecDeque<Observation>>,
    /// The keys of `queues`, in the order in which they are served.
    accounts: VecDeque<AccountId>,
    /// Kept until it is completed, because a shutdown cancels the consumer.
    current: Option<Batch>,
    observations: usize,
    trapped: Vec<Sample>,
    dropped: usize,
}

/// One round of work.
#[derive(Clone)]
pub(super) struct Batch {
    pub observed: Option<(AccountId, Vec<Observation>)>,
    pub trapped: Vec<Sample>,
    /// Messages that found no room since the last batch.
    pub dropped: usize,
}

impl Backlog {
    pub(super) fn push(&self, account: AccountId, observations: Vec<Observation>) {
        self.waiting.lock().push(account, observations);
        self.added.notify_one();
    }

    pub(super) fn push_trapped(&self, sample: Sample) {
        let mut waiting = self.waiting.lock();
        if waiting.trapped.len() < TRAPPED_MAX {
            waiting.trapped.push(sample);
        } else {
            waiting.dropped += 1;
        }
        self.added.notify_one();
    }

    /// Returns the same batch until [`Self::complete`] is called.
    pub(super) fn current(&self) -> Option<Batch> {
        let mut waiting = self.waiting.lock();
        if waiting.current.is_none() && (waiting.observations > 0 || !waiting.trapped.is_empty()) {
            waiting.current = Some(waiting.pop());
        }
        waiting.current.clone()
    }

    pub(super) fn complete(&self) {
        self.waiting.lock().current = None;
    }

    pub(super) async fn added(&self) {
        self.added.notified().await;
    }
}

impl Waiting {
    fn push(&mut self, account: AccountId, mut new: Vec<Observation>) {
        if self.observations + new.len() > BACKLOG_FOR_UPLOADS_MAX {
            new.retain(|observation| observation.signal != Signal::Uploaded);
        }
        let queued = self.queues.get(&account).map_or(0, VecDeque::len);
        let room = (BACKLOG_PER_ACCOUNT_MAX - queued).min(BACKLOG_MAX - self.observations);
        self.dropped += new.len().saturating_sub(room);
        new.truncate(room);
        if new.is_empty() {
            return;
        }
        if queued == 0 {
            self.accounts.push_back(account);
        }
        self.observations += new.len();
        self.queues.entry(account).or_default().extend(new);
    }

    fn pop(&mut self) -> Batch {
        let next = self.accounts.pop_front().and_then(|account| self.queues.remove_entry(&account));
        let observed = next.map(|(account, mut queue)| {
            let first: Vec<_> = queue.drain(..queue.len().min(BATCH_MAX)).collect();
            self.observations -= first.len();
            if !queue.is_empty() {
                self.accounts.push_back(account);
                self.queues.insert(account, queue);
            }
            (account, first)
        });
        Batch { observed, trapped: take(&mut self.trapped), dropped: take(&mut self.dropped) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::BodyHash;

    #[test]
    fn a_migration_leaves_room_for_corrections() {
        let mut waiting = Waiting::default();
        for signal in std::iter::repeat_n(Signal::Uploaded, BACKLOG_MAX).chain([Signal::Junk]) {
            waiting.push(AccountId(1), vec![Observation { body: BodyHash([0; 32]), size: 1, signal }]);
        }
        assert_eq!((waiting.observations, waiting.dropped), (BACKLOG_FOR_UPLOADS_MAX + 1, 0));
    }

    #[test]
    fn a_flood_from_one_account_neither_displaces_nor_delays_another() {
        let (mut waiting, one) =
            (Waiting::default(), Observation { body: BodyHash([0; 32]), size: 1, signal: Signal::Junk });
        waiting.push(AccountId(1), vec![one; BACKLOG_MAX]);
        waiting.push(AccountId(2), vec![one]);
        assert_eq!(waiting.pop().dropped, BACKLOG_MAX - BACKLOG_PER_ACCOUNT_MAX);
        assert_eq!(waiting.pop().observed, Some((AccountId(2), vec![one])));
        assert_eq!(waiting.observations, BACKLOG_PER_ACCOUNT_MAX - BATCH_MAX);
    }
}
