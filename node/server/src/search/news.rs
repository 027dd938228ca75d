//! What changed since the indexing thread looked: from tasks that follow shards to a thread that waits.

use model::{AccountId, GroupId};
use parking_lot::{Condvar, Mutex};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

/// See the module. Bounded by the number of accounts.
#[derive(Default)]
pub struct News {
    changed: Mutex<Changed>,
    came: Condvar,
}

/// What changed.
#[derive(Debug, Default)]
pub struct Changed {
    /// Accounts with their shards.
    pub accounts: BTreeMap<AccountId, GroupId>,
    /// Shards of which any account may have changed.
    pub shards: BTreeSet<GroupId>,
    /// The index gave an error when it was searched.
    pub is_damaged: bool,
    /// Accounts that a search did not find in the index. They stay until [`News::take_searched`].
    searched: BTreeSet<AccountId>,
    is_over: bool,
}

impl News {
    /// An account changed.
    pub fn account(&self, account: AccountId, shard: GroupId) {
        if self.changed.lock().accounts.insert(account, shard).is_none() {
            self.came.notify_all();
        }
    }

    /// Changes of a shard were missed.
    pub fn shard(&self, shard: GroupId) {
        self.changed.lock().shards.insert(shard);
        self.came.notify_all();
    }

    /// A search did not find an account in the index.
    pub fn search(&self, account: AccountId) {
        if self.changed.lock().searched.insert(account) {
            self.came.notify_all();
        }
    }

    /// Takes those accounts, without waiting.
    pub fn take_searched(&self) -> BTreeSet<AccountId> {
        std::mem::take(&mut self.changed.lock().searched)
    }

    /// The index cannot be read.
    pub fn report_damage(&self) {
        self.changed.lock().is_damaged = true;
        self.came.notify_all();
    }

    /// The node stops.
    pub fn end(&self) {
        self.changed.lock().is_over = true;
        self.came.notify_all();
    }

    /// Whether the node stops.
    pub fn is_over(&self) -> bool {
        self.changed.lock().is_over
    }

    /// Takes what changed, waiting for it until `timeout`.
    pub fn take(&self, timeout: Duration) -> Changed {
        let mut changed = self.changed.lock();
        let is_quiet = |changed: &mut Changed| {
            let is_empty = changed.accounts.is_empty() && changed.shards.is_empty() && changed.searched.is_empty();
            is_empty && !changed.is_damaged && !changed.is_over
        };
        self.came.wait_while_for(&mut changed, is_quiet, timeout);
        let (is_over, searched) = (changed.is_over, std::mem::take(&mut changed.searched));
        std::mem::replace(&mut *changed, Changed { is_over, searched, ..Changed::default() })
    }

    /// Waits, but not when the node stops.
    pub fn rest(&self, time: Duration) {
        let end = Instant::now() + time;
        let mut changed = self.changed.lock();
        while !changed.is_over && !self.came.wait_until(&mut changed, end).timed_out() {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn news_are_taken_once_and_the_end_is_for_ever() {
        let news = News::default();
        news.account(AccountId(1), GroupId(2));
        news.account(AccountId(1), GroupId(2));
        news.shard(GroupId(3));
        let changed = news.take(Duration::MAX);
        assert_eq!((changed.accounts.len(), changed.shards.len()), (1, 1));
        assert!(news.take(Duration::ZERO).accounts.is_empty());
        news.search(AccountId(4));
        news.take(Duration::MAX);
        assert_eq!([news.take_searched().len(), news.take_searched().len()], [1, 0]);
        news.end();
        news.take(Duration::MAX);
        news.rest(Duration::from_secs(3600));
        assert!(news.is_over());
    }
}
