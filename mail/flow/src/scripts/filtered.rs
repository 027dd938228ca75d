//! The accounts that had a script when this node last delivered to them. Only a hint: it saves an entry that would be refused.

use crate::limits::FILTERED_ACCOUNTS_MAX;
use model::AccountId;
use parking_lot::Mutex;
use std::collections::HashSet;

/// See the module.
#[derive(Default)]
pub struct FilteredAccounts(Mutex<HashSet<AccountId>>);

impl FilteredAccounts {
    /// Whether the account had a script.
    pub fn contains(&self, account: AccountId) -> bool {
        self.0.lock().contains(&account)
    }

    /// Remembers what the account's rows say.
    pub fn note(&self, account: AccountId, is_filtered: bool) {
        let mut accounts = self.0.lock();
        if !is_filtered {
            accounts.remove(&account);
        } else if accounts.insert(account) && accounts.len() > FILTERED_ACCOUNTS_MAX {
            *accounts = HashSet::from([account]);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hint_follows_the_rows_and_is_bounded() {
        let accounts = FilteredAccounts::default();
        for is_filtered in [true, false] {
            accounts.note(AccountId(0), is_filtered);
            assert_eq!(accounts.contains(AccountId(0)), is_filtered);
        }
        let last = FILTERED_ACCOUNTS_MAX as u64;
        (0..=last).for_each(|account| accounts.note(AccountId(account), true));
        assert!(accounts.contains(AccountId(last)) && !accounts.contains(AccountId(0)));
    }
}
