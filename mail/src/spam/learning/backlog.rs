//! What waits to be learned on this node, in memory. Accounts are served round-robin, each in the order of its actions.

use crate::limits::spam::learning::{BACKLOG_MAX, BACKLOG_PER_ACCOUNT_MAX, BATCH_MAX, TRAPPED_MAX};
use crate::mailbox::signals::Observation;
use model::AccountId;
use model::directory::spam::Sample;
use parking_lot::Mutex;
use std::collections::VecDeque;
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
    accounts: VecDeque<(AccountId, VecDeque<Observation>)>,
    observations: usize,
    trapped: Vec<Sample>,
    dropped: usize,
}

/// One round of work.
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

    pub(super) async fn next(&self) -> Batch {
        loop {
            let batch = self.waiting.lock().pop();
            if batch.observed.is_some() || !batch.trapped.is_empty() {
                return batch;
            }
            self.added.notified().await;
        }
    }
}

impl Waiting {
    fn push(&mut self, account: AccountId, mut new: Vec<Observation>) {
        let queue = self.accounts.iter_mut().find(|(other, _)| *other == account).map(|(_, queue)| queue);
        let own_room = BACKLOG_PER_ACCOUNT_MAX - queue.as_ref().map_or(0, |queue| queue.len());
        let room = own_room.min(BACKLOG_MAX - self.observations);
        self.dropped += new.len().saturating_sub(room);
        new.truncate(room);
        self.observations += new.len();
        match queue {
            Some(queue) => queue.extend(new),
            None if new.is_empty() => {}
            None => self.accounts.push_back((account, new.into())),
        }
    }

    fn pop(&mut self) -> Batch {
        let observed = self.accounts.pop_front().map(|(account, mut queue)| {
            let first: Vec<_> = queue.drain(..queue.len().min(BATCH_MAX)).collect();
            self.observations -= first.len();
            if !queue.is_empty() {
                self.accounts.push_back((account, queue));
            }
            (account, first)
        });
        Batch { observed, trapped: take(&mut self.trapped), dropped: take(&mut self.dropped) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mailbox::signals::Signal;
    use model::BodyHash;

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
