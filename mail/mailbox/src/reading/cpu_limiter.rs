//! Turns at heavy reading. Searching and rendering cost processor time on blocking threads; one account may have a share of
//! the processors, however many sessions it has, and its sessions take turns of bounded length. What others ask runs
//! beside it.

use crate::limits::{HEAVY_SLICE, TURNS_SWEEP_MIN};
use cluster::runtime::Instant;
use model::AccountId;
use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::{Arc, Weak};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The turns of all accounts. Clones share them.
#[derive(Clone)]
pub struct Turns {
    /// Threads that work for one account at a time.
    share: usize,
    accounts: Arc<Mutex<HashMap<AccountId, Weak<Semaphore>>>>,
}

/// The right to work on a blocking thread; given back when dropped.
pub struct Turn {
    _permit: Option<OwnedSemaphorePermit>,
}

impl Turns {
    /// So many threads for one account.
    pub fn new(share: usize) -> Self {
        Turns { share, accounts: Arc::default() }
    }

    /// Waits for the account's next turn; in the order of asking.
    pub async fn take(&self, account: AccountId) -> Turn {
        let semaphore = self.of(account);
        // Never closed.
        Turn { _permit: semaphore.acquire_owned().await.ok() }
    }

    /// Waits until the account has no other turn, and keeps it so. Those who ask later wait behind it.
    pub async fn take_all(&self, account: AccountId) -> Turn {
        let all = u32::try_from(self.share).unwrap_or(u32::MAX);
        Turn { _permit: self.of(account).acquire_many_owned(all).await.ok() }
    }

    fn of(&self, account: AccountId) -> Arc<Semaphore> {
        let mut accounts = self.accounts.lock();
        if accounts.len() >= TURNS_SWEEP_MIN {
            accounts.retain(|_, semaphore| semaphore.strong_count() > 0);
        }
        if let Some(semaphore) = accounts.get(&account).and_then(Weak::upgrade) {
            return semaphore;
        }
        let semaphore = Arc::new(Semaphore::new(self.share));
        accounts.insert(account, Arc::downgrade(&semaphore));
        semaphore
    }
}

impl Turn {
    /// When the work has to pause.
    pub fn end(&self) -> Instant {
        Instant::now() + HEAVY_SLICE
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[tokio::test]
    async fn one_account_has_its_share_and_others_do_not_wait_for_it() {
        let turns = Turns::new(2);
        let (one, other) = (AccountId(1), AccountId(2));
        let held = (turns.take(one).await, turns.take(one).await);
        assert!(turns.take(one).now_or_never().is_none(), "its third waits");
        assert!(turns.take(other).now_or_never().is_some());
        drop(held.0);
        assert!(turns.take(one).now_or_never().is_some());
    }

    #[tokio::test]
    async fn who_waits_for_all_turns_is_not_overtaken() {
        let (turns, account) = (Turns::new(2), AccountId(1));
        let (held, mut all) = (turns.take(account).await, Box::pin(turns.take_all(account)));
        assert!(all.as_mut().now_or_never().is_none() && turns.take(account).now_or_never().is_none());
        drop(held);
        let _all = all.await;
        assert!(turns.take(account).now_or_never().is_none());
    }

    #[tokio::test]
    async fn accounts_that_are_done_are_forgotten() {
        let turns = Turns::new(1);
        let kept = turns.take(AccountId(0)).await;
        for account in 1..=3 * TURNS_SWEEP_MIN as u64 {
            turns.take(AccountId(account)).await;
        }
        assert!(turns.accounts.lock().len() <= TURNS_SWEEP_MIN);
        assert!(turns.take(AccountId(0)).now_or_never().is_none(), "one that is not done keeps its count");
        drop(kept);
    }
}
