//! The kinds of work that this node runs for others, and how much of it is running.

use crate::limits::{DELEGATIONS_PER_ACCOUNT_MAX, DELEGATIONS_SERVED_MAX};
use crate::transport::{AnyError, ServeError};
use bytes::Bytes;
use futures::stream::BoxStream;
use model::AccountId;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

/// Turns encoded work into its encoded answers, or says why not. The work must not begin before they are polled.
pub type WorkHandler = dyn Fn(Bytes) -> Result<BoxStream<'static, Bytes>, AnyError> + Send + Sync;

/// The handlers and the running work of this node.
#[derive(Default)]
pub struct DelegationTable {
    /// Weak: a handler holds the cluster.
    handlers: Mutex<BTreeMap<&'static str, Weak<WorkHandler>>>,
    /// Only accounts with running work have an entry.
    running: Mutex<BTreeMap<AccountId, usize>>,
}

/// Counts as running work until it is dropped.
pub struct Admitted<'a> {
    table: &'a DelegationTable,
    account: AccountId,
}

impl DelegationTable {
    pub fn set_handler(&self, kind: &'static str, handler: &Arc<WorkHandler>) {
        self.handlers.lock().insert(kind, Arc::downgrade(handler));
    }

    pub fn handler(&self, kind: &str) -> Option<Arc<WorkHandler>> {
        self.handlers.lock().get(kind)?.upgrade()
    }

    /// Never waits: another replica may have room.
    pub fn admit(&self, account: AccountId) -> Result<Admitted<'_>, ServeError> {
        let mut running = self.running.lock();
        if running.values().sum::<usize>() >= DELEGATIONS_SERVED_MAX {
            return Err(ServeError::Busy("delegations"));
        }
        let count = running.entry(account).or_default();
        if *count >= DELEGATIONS_PER_ACCOUNT_MAX {
            return Err(ServeError::Busy("delegations for one account"));
        }
        *count += 1;
        Ok(Admitted { table: self, account })
    }
}

impl Drop for Admitted<'_> {
    fn drop(&mut self) {
        let mut running = self.table.running.lock();
        if let Some(count) = running.remove(&self.account).filter(|count| *count > 1) {
            running.insert(self.account, count - 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_account_leaves_room_for_others_and_all_are_bounded() {
        let table = DelegationTable::default();
        let mut held: Vec<_> = std::iter::from_fn(|| table.admit(AccountId(0)).ok()).collect();
        assert_eq!(held.len(), DELEGATIONS_PER_ACCOUNT_MAX);
        held.extend((1..).map_while(|account| table.admit(AccountId(account)).ok()));
        assert_eq!(held.len(), DELEGATIONS_SERVED_MAX);
        drop(held);
        assert!(table.running.lock().is_empty());
    }
}
