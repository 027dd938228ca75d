//! Signals the open connections and streams of this node when the credential that they logged in with is revoked (I18).
//! Each holds a [`Watch`]; the node calls [`Passwords::signal_revoked`] after every change of the directory.

use super::credential::{self, Credential, Grant};
use super::{Account, AuthError, Passwords, unreadable};
use futures::future::ready;
use futures::{StreamExt, stream};
use mail_api::mail::Content;
use model::AccountId;
use model::directory::view;
use parking_lot::Mutex;
use protocols_base::sasl::Revocation;
use std::collections::HashMap;
use std::io;
use std::sync::{Arc, OnceLock, Weak};
use tokio_util::sync::CancellationToken;

/// The grants that are in use. Bounded by the connections; an entry outlives its last watch until the next sweep.
#[derive(Default)]
pub(super) struct Watches(Mutex<HashMap<Grant, Weak<Signal>>>);

#[derive(Default)]
struct Signal {
    reason: OnceLock<Revocation>,
    /// Cancelled after `reason` is set.
    revoked: CancellationToken,
}

/// Follows one grant. Once revoked it stays so, also when the account is enabled again.
#[derive(Clone)]
pub struct Watch(Arc<Signal>);

impl Watch {
    /// Why the login has ended, if it has.
    pub fn revocation(&self) -> Option<Revocation> {
        self.0.reason.get().copied()
    }

    /// Waits until the login has ended.
    pub async fn revoked(self) -> Revocation {
        loop {
            if let Some(reason) = self.revocation() {
                return reason;
            }
            self.0.revoked.cancelled().await;
        }
    }

    /// Ends `content` with an error when the login ends, so that a part is never taken for the whole.
    pub fn guard(self, content: Content) -> Content {
        let content = content.take_until(self.clone().revoked());
        let end = stream::once(async move { self.revocation() }).filter_map(ready);
        content.chain(end.map(|reason| Err(io::Error::new(io::ErrorKind::PermissionDenied, reason.text())))).boxed()
    }
}

impl Passwords {
    /// Begins to follow a grant. It may have been revoked while the password was checked; the watch then shows that at once.
    pub fn watch(&self, grant: &Grant) -> Watch {
        let signal = {
            let mut watches = self.shared.watches.0.lock();
            watches.get(grant).and_then(Weak::upgrade).unwrap_or_else(|| {
                let signal = Arc::default();
                watches.insert(grant.clone(), Arc::downgrade(&signal));
                signal
            })
        };
        // After the registration: a change that this check misses is followed by a sweep that finds the entry.
        self.revocation(grant);
        Watch(signal)
    }

    /// Checks a grant against this node's copy of the directory, and signals its watches if it is revoked. `None` also when the copy
    /// cannot be read.
    pub fn revocation(&self, grant: &Grant) -> Option<Revocation> {
        let now = self.shared.logins.unix_millis();
        let read = self.accounts.directory.with_rows(|rows| grant.revocation(rows, now));
        let found = read.inspect_err(|error| tracing::debug!(%error, "the directory cannot be read")).ok().flatten();
        let reason = found.or_else(|| match &grant.credential {
            Credential::Temporary(serial) if !self.has_temporary(grant.account, *serial) => {
                Some(Revocation::TemporaryPasswordEnded)
            }
            Credential::Master(master) if self.is_master(master.account) == Ok(false) => {
                Some(Revocation::MasterLoginEnded)
            }
            _ => None,
        })?;
        let signal = self.shared.watches.0.lock().remove(grant).and_then(|signal| signal.upgrade());
        if let Some(signal) = signal {
            signal.reason.get_or_init(|| reason);
            signal.revoked.cancel();
        }
        Some(reason)
    }

    /// Checks all grants that are in use. Blocks: a few reads for each.
    pub fn signal_revoked(&self) {
        for grant in self.watched() {
            self.revocation(&grant);
        }
    }

    /// The grants that are in use; forgets the others.
    pub(super) fn watched(&self) -> Vec<Grant> {
        let mut watches = self.shared.watches.0.lock();
        watches.retain(|_, signal| signal.strong_count() > 0);
        watches.keys().cloned().collect()
    }

    /// An enabled account whose credential with this name ([`Grant::name`]) is still valid.
    ///
    /// # Errors
    /// `BadCredentials` when it is not; `Unavailable` when this node cannot know.
    pub async fn by_credential_name(&self, id: AccountId, name: &str) -> Result<Account, AuthError> {
        let find = || {
            let now = self.shared.logins.unix_millis();
            let read = |rows: &dyn model::Read| {
                let Some(row) = view::account(rows, id)?.filter(|row| row.enabled) else { return Ok(None) };
                Ok(credential::is_valid(rows, (id, &row), name, now)?.then(|| Account::of(id, row)))
            };
            self.accounts.directory.with_rows(read).map_err(unreadable)
        };
        if let Some(account) = find()? {
            return Ok(account);
        }
        // The credential may have been made a moment ago on another node.
        let certain = self.accounts.directory.catch_up().await;
        find()?.ok_or(if certain { AuthError::BadCredentials } else { AuthError::Unavailable })
    }
}
