//! Records the day of each account's last login. A login costs one look-up in memory and never waits for the record. A
//! node writes an account once a day, and many accounts in one entry, because each entry empties the directory's caches.

use super::credential::Credential;
use super::{Accounts, Grant};
use crate::limits::logins::LAST_LOGIN_PAUSE;
use cluster::runtime::{sleep, spawn};
use model::directory::{DirectoryCommand, last_login};
use model::limits::SETTINGS_PER_ENTRY_MAX;
use model::{AccountId, Read, ReadError, Reply};
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};

const DAY_MS: u64 = 24 * 3600 * 1000;

/// See the module.
pub struct LastLogins {
    accounts: Arc<Accounts>,
    days: Mutex<Days>,
}

/// Bounded by the number of accounts.
#[derive(Default)]
struct Days {
    today: u64,
    /// Recorded today, or about to be.
    seen: BTreeSet<AccountId>,
    /// With the day of the login.
    pending: BTreeMap<AccountId, u64>,
    has_writer: bool,
}

impl Days {
    /// Returns whether the caller must start the writer.
    fn add(&mut self, account: AccountId, day: u64) -> bool {
        if std::mem::replace(&mut self.today, day) != day {
            self.seen.clear();
        }
        if !self.seen.insert(account) {
            return false;
        }
        self.pending.insert(account, day);
        !std::mem::replace(&mut self.has_writer, true)
    }

    /// An empty batch ends the writer.
    fn next_batch(&mut self) -> Vec<(AccountId, u64)> {
        let batch = Vec::from_iter(std::iter::from_fn(|| self.pending.pop_first()).take(SETTINGS_PER_ENTRY_MAX));
        self.has_writer = !batch.is_empty();
        batch
    }

    /// The next login of these accounts tries again.
    fn forget(&mut self, batch: &[(AccountId, u64)]) {
        for (account, _) in batch {
            self.seen.remove(account);
        }
    }
}

impl LastLogins {
    pub(super) fn new(accounts: Arc<Accounts>) -> Arc<LastLogins> {
        Arc::new(LastLogins { accounts, days: Mutex::default() })
    }

    /// Records a successful login. Master users and temporary passwords do not count: they are not the owner.
    pub fn note(self: &Arc<Self>, grant: &Grant) {
        if matches!(grant.credential, Credential::Master(_) | Credential::Temporary(_)) {
            return;
        }
        let day = self.accounts.clock.now() / DAY_MS;
        let needs_writer = self.days.lock().add(grant.account, day);
        if needs_writer {
            spawn(write_pending(Arc::downgrade(self)));
        }
    }
}

async fn write_pending(service: Weak<LastLogins>) {
    loop {
        sleep(LAST_LOGIN_PAUSE).await;
        let Some(logins) = service.upgrade() else { return };
        let batch = logins.days.lock().next_batch();
        if batch.is_empty() {
            return;
        }
        let mut written = write(&logins.accounts, batch.clone()).await;
        // Another node may have recorded one of these accounts meanwhile, which refuses the whole entry.
        if written.is_err() {
            written = write(&logins.accounts, batch.clone()).await;
        }
        if let Err(error) = written {
            tracing::debug!(accounts = batch.len(), error, "failed to record last logins");
            logins.days.lock().forget(&batch);
        }
    }
}

async fn write(accounts: &Accounts, batch: Vec<(AccountId, u64)>) -> Result<(), String> {
    let plan = move |rows: &dyn Read| -> Result<Vec<_>, ReadError> {
        batch.iter().filter_map(|(account, day)| last_login::swap(rows, *account, *day).transpose()).collect()
    };
    let directory = accounts.directory.clone();
    let swaps = cluster::runtime::blocking(move || directory.with_rows(plan)).await;
    let swaps = swaps.map_err(|error| error.to_string())?.map_err(|error| error.to_string())?;
    if swaps.is_empty() {
        return Ok(());
    }
    match accounts.writer.write(DirectoryCommand::SwapSettings { swaps }).await? {
        Reply::Refused(refusal) => Err(format!("rejected by the directory: {refusal:?}")),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANN: AccountId = AccountId(1);

    #[test]
    fn an_account_is_written_once_a_day_unless_that_fails() {
        let mut logins = Days::default();
        assert_eq!([logins.add(ANN, 7), logins.add(ANN, 7)], [true, false]);
        assert_eq!([logins.next_batch(), logins.next_batch()], [vec![(ANN, 7)], vec![]]);
        assert!(!logins.add(ANN, 7) && logins.pending.is_empty());
        logins.forget(&[(ANN, 7)]);
        assert!(logins.add(ANN, 7));
        assert!(!logins.add(ANN, 8), "the writer still runs");
        assert_eq!(logins.next_batch(), [(ANN, 8)]);
    }

    #[test]
    fn a_crowd_has_one_writer_and_few_entries() {
        let mut logins = Days::default();
        let crowd = 0..=SETTINGS_PER_ENTRY_MAX as u64;
        assert_eq!(crowd.filter(|id| logins.add(AccountId(*id), 7)).count(), 1);
        assert_eq!([(); 3].map(|()| logins.next_batch().len()), [SETTINGS_PER_ENTRY_MAX, 1, 0]);
    }
}
