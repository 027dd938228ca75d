//! Which accounts of a shard had objects of a type changed: gathered from the shard's changes until somebody looks.

use cluster::Notice;
use model::mailbox::journal::Kind;
use model::{AccountId, Change};
use parking_lot::Mutex;
use std::collections::BTreeSet;
use tokio::sync::Notify;

/// Accounts whose objects may have changed. Bounded by the number of accounts.
pub struct ObjectNews {
    kind: Kind,
    changed: Mutex<Changed>,
    came: Notify,
}

/// What changed.
#[derive(Clone, Debug, Default)]
pub struct Changed {
    /// The accounts.
    pub accounts: BTreeSet<AccountId>,
    /// Changes were missed: any account may have changed.
    pub is_any: bool,
}

impl ObjectNews {
    /// Of objects of this type.
    pub fn of(kind: Kind) -> ObjectNews {
        ObjectNews { kind, changed: Mutex::default(), came: Notify::new() }
    }

    /// Takes in a change of the shard.
    pub fn hear(&self, notice: Notice) {
        match notice {
            Notice::Changed(Change::Objects(account, kind)) if kind == self.kind => {
                self.changed.lock().accounts.insert(account);
            }
            Notice::Changed(_) => return,
            Notice::Lagged => self.changed.lock().is_any = true,
        }
        self.came.notify_one();
    }

    /// Waits until something has changed. Cancel-safe.
    pub async fn come(&self) {
        self.came.notified().await;
    }

    /// Takes the accounts that changed, and with `is_any_wanted` that any may have.
    pub fn take(&self, is_any_wanted: bool) -> Changed {
        let mut changed = self.changed.lock();
        let is_any = is_any_wanted && std::mem::take(&mut changed.is_any);
        Changed { accounts: std::mem::take(&mut changed.accounts), is_any }
    }

    /// Gives back what could not be looked at.
    pub fn put_back(&self, failed: Changed) {
        let mut changed = self.changed.lock();
        changed.accounts.extend(failed.accounts);
        changed.is_any |= failed.is_any;
    }
}
