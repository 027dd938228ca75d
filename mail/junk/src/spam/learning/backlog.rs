//! What waits to be learned on this node, in memory. Accounts are served round-robin, each in the order of its actions.

use crate::limits::spam::learning::{
    BACKLOG_FOR_UPLOADS_MAX, BACKLOG_MAX, BACKLOG_PER_ACCOUNT_MAX, BATCH_MAX, MIGRATION_PAUSE, MIGRATION_UPLOADS_MIN,
    TRAPPED_MAX,
};
use cluster::runtime::{Instant, timeout};
use mail_mailbox::signals::{Observation, Signal};
use model::AccountId;
use model::directory::spam::Sample;
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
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
    /// Accounts that got mail in bulk. Each waits until its queue is empty, so that a long upload is read once.
    filled: BTreeSet<AccountId>,
    /// Series of uploads that are under way: their number, and the time of the last.
    uploads: BTreeMap<AccountId, (usize, Instant)>,
    dropped: usize,
}

/// One round of work.
#[derive(Clone)]
pub(super) struct Batch {
    pub observed: Option<(AccountId, Vec<Observation>)>,
    pub trapped: Vec<Sample>,
    /// Accounts whose folders are to be read.
    pub filled: Vec<AccountId>,
    /// Messages that found no room since the last batch.
    pub dropped: usize,
}

impl Backlog {
    pub(super) fn push(&self, account: AccountId, observations: Vec<Observation>) {
        let mut waiting = self.waiting.lock();
        waiting.count_uploads(account, &observations, Instant::now());
        waiting.push(account, observations);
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

    pub(super) fn push_filled(&self, account: AccountId) {
        self.waiting.lock().filled.insert(account);
        self.added.notify_one();
    }

    /// Returns the same batch until [`Self::complete`] is called.
    pub(super) fn current(&self) -> Option<Batch> {
        let mut waiting = self.waiting.lock();
        waiting.end_uploads(Instant::now());
        let has_work = waiting.observations > 0 || !waiting.trapped.is_empty() || !waiting.filled.is_empty();
        if waiting.current.is_none() && has_work {
            waiting.current = Some(waiting.pop());
        }
        waiting.current.clone()
    }

    pub(super) fn complete(&self) {
        self.waiting.lock().current = None;
    }

    /// Also returns when a series of uploads may have ended.
    pub(super) async fn added(&self) {
        let has_uploads = !self.waiting.lock().uploads.is_empty();
        if has_uploads {
            let _ = timeout(MIGRATION_PAUSE, self.added.notified()).await;
        } else {
            self.added.notified().await;
        }
    }
}

impl Waiting {
    fn count_uploads(&mut self, account: AccountId, new: &[Observation], now: Instant) {
        let count = new.iter().filter(|observation| observation.signal == Signal::Uploaded).count();
        if count > 0 {
            let before = self.uploads.get(&account).map_or(0, |(before, _)| *before);
            self.uploads.insert(account, (before + count, now));
        }
    }

    fn end_uploads(&mut self, now: Instant) {
        self.uploads.retain(|account, (count, last)| {
            let has_ended = now.saturating_duration_since(*last) >= MIGRATION_PAUSE;
            if has_ended && *count >= MIGRATION_UPLOADS_MIN {
                self.filled.insert(*account);
            }
            !has_ended
        });
    }

    fn push(&mut self, account: AccountId, mut new: Vec<Observation>) {
        if self.observations + new.len() > BACKLOG_FOR_UPLOADS_MAX {
            if new.iter().any(|observation| observation.signal == Signal::Sent) {
                self.filled.insert(account);
            }
            new.retain(|observation| !matches!(observation.signal, Signal::Uploaded | Signal::Sent));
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
        let filled = Vec::from_iter(self.filled.iter().copied().filter(|account| !self.queues.contains_key(account)));
        self.filled.retain(|account| self.queues.contains_key(account));
        Batch { observed, trapped: take(&mut self.trapped), filled, dropped: take(&mut self.dropped) }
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
    fn sent_mail_without_room_is_read_from_its_folder_after_the_upload() {
        let (mut waiting, one) =
            (Waiting::default(), Observation { body: BodyHash([0; 32]), size: 1, signal: Signal::Sent });
        waiting.push(AccountId(1), vec![one; BATCH_MAX + 1]);
        waiting.push(AccountId(1), vec![one; BACKLOG_FOR_UPLOADS_MAX]);
        assert_eq!([(); 3].map(|()| waiting.pop().filled), [vec![], vec![AccountId(1)], vec![]]);
    }

    #[test]
    fn many_uploads_are_an_import_once_they_have_ended() {
        let (mut waiting, start) = (Waiting::default(), Instant::now());
        let many =
            vec![Observation { body: BodyHash([0; 32]), size: 1, signal: Signal::Uploaded }; MIGRATION_UPLOADS_MIN];
        waiting.count_uploads(AccountId(1), &many[1..], start);
        waiting.count_uploads(AccountId(2), &many[1..], start);
        waiting.count_uploads(AccountId(1), &many[..1], start + MIGRATION_PAUSE / 2);
        let filled = [1, 2, 3].map(|pauses| {
            waiting.end_uploads(start + MIGRATION_PAUSE * pauses);
            waiting.pop().filled
        });
        assert_eq!(filled, [vec![], vec![AccountId(1)], vec![]]);
        assert!(waiting.uploads.is_empty());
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
