//! Lets one node at a time import into an account: each import compares the mailbox before it copies, so two would
//! both copy everything. The holder keeps changing a row of the directory, and another node takes the row only after
//! it has seen it unchanged for longer than a holder goes on. No wall clock is involved.

use crate::Mailboxes;
use crate::limits::{
    IMPORT_LEASE_POLL, IMPORT_LEASE_RENEWAL, IMPORT_LEASE_TAKEOVER, IMPORT_LEASE_TERM, PROPOSAL_DEADLINE,
};
use cluster::ProposeError;
use cluster::runtime::{Instant, JoinHandle, sleep, spawn, timeout};
use mail_core::accounts::Account;
use mail_core::replication::propose::propose_until;
use model::directory::registry::{IMPORT_LEASE, SettingKey};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, view};
use model::{Command, GroupId, Reply};
use parking_lot::Mutex;
use protocols_base::store::StoreError;
use std::future::{Future, poll_fn};
use std::sync::Arc;
use std::task::Poll;
use tokio::sync::oneshot;

/// See the module. It runs out when it is dropped.
pub struct ImportLease {
    term: LeaseTerm,
    release: oneshot::Sender<()>,
    renewal: JoinHandle<()>,
}

/// Why there is no lease.
#[derive(Debug, PartialEq)]
pub enum LeaseError {
    /// Another node has it.
    Held,
    /// The directory or the shard does not answer.
    Store(StoreError),
}

impl From<StoreError> for LeaseError {
    fn from(error: StoreError) -> LeaseError {
        LeaseError::Store(error)
    }
}

/// Confines changes to the time of a lease. The default confines nothing.
#[derive(Clone, Default)]
pub struct LeaseTerm(Arc<Mutex<State>>);

#[derive(Default)]
struct State {
    end: Option<Instant>,
    is_closed: bool,
    /// Changes that have begun, and whose outcome is not known.
    undecided: usize,
}

/// The value is the holder's node, its token and a count, with spaces between them.
trait Row: Send + Sync + 'static {
    fn read(&self) -> impl Future<Output = Result<Option<String>, StoreError>> + Send;
    /// Whether the value was `old`.
    fn swap(&self, old: Option<String>, new: Option<String>) -> impl Future<Output = Result<bool, StoreError>> + Send;
}

struct Setting(Mailboxes, SettingKey);

impl Row for Setting {
    async fn read(&self) -> Result<Option<String>, StoreError> {
        let name = self.1.clone();
        self.0.read(GroupId::DIRECTORY, move |rows| view::setting(rows, &name)).await
    }

    async fn swap(&self, old: Option<String>, new: Option<String>) -> Result<bool, StoreError> {
        let (proposer, swaps) = (self.0.proposer(), vec![Swap::new(self.1.clone(), old, new)]);
        let (operation, command) = (proposer.operation(), Command::Directory(DirectoryCommand::SwapSettings { swaps }));
        match propose_until(&proposer.cluster, GroupId::DIRECTORY, operation, command, PROPOSAL_DEADLINE).await {
            Ok(reply) => Ok(reply == Reply::Done),
            Err(ProposeError::DiskFull) => Err(StoreError::DiskFull),
            Err(_) => Err(StoreError::Unavailable),
        }
    }
}

impl Mailboxes {
    /// Takes the account's lease, also from an earlier import on this node.
    ///
    /// # Errors
    /// See [`LeaseError`].
    pub async fn lease_for_import(&self, owner: &Account) -> Result<ImportLease, LeaseError> {
        let cluster = &self.proposer.cluster;
        let row = Setting(self.clone(), IMPORT_LEASE.of(owner.id));
        let lease = take(row, cluster.node().0.to_string(), self.proposer.operation().to_string()).await?;
        // What the last holder has left in the shard's log is applied before this entry, so a listing shows it.
        self.proposer.create_account(owner).await?;
        Ok(lease)
    }
}

impl ImportLease {
    /// For the import's changes.
    pub fn term(&self) -> LeaseTerm {
        self.term.clone()
    }

    /// Gives it up, or lets it run out if a change may still be applied.
    pub async fn release(self) {
        if self.term.close() {
            let _ = self.release.send(());
            let _ = self.renewal.await;
        }
    }
}

impl LeaseTerm {
    /// Carries out a change, but goes on with it only while the lease lasts.
    ///
    /// # Errors
    /// Those of the change; `Unavailable` when the lease has run out.
    pub async fn within<T>(&self, change: impl Future<Output = Result<T, StoreError>>) -> Result<T, StoreError> {
        self.0.lock().undecided += 1;
        let mut change = Box::pin(change);
        let mut checked = poll_fn(|context| match self.is_over() {
            true => Poll::Ready(Err(StoreError::Unavailable)),
            false => change.as_mut().poll(context),
        });
        let result = loop {
            if let Ok(result) = timeout(IMPORT_LEASE_POLL, &mut checked).await {
                break result;
            }
        };
        if !result.as_ref().is_err_and(|error| error.is_temporary()) {
            self.0.lock().undecided -= 1;
        }
        result
    }

    fn is_over(&self) -> bool {
        let state = self.0.lock();
        state.is_closed || state.end.is_some_and(|end| Instant::now() >= end)
    }

    fn extend(&self, from: Instant) {
        self.0.lock().end = Some(from + IMPORT_LEASE_TERM);
    }

    /// Whether the outcome of every change is known.
    fn close(&self) -> bool {
        let mut state = self.0.lock();
        state.is_closed = true;
        state.undecided == 0
    }
}

async fn take(row: impl Row, node: String, token: String) -> Result<ImportLease, LeaseError> {
    let mut old = row.read().await?;
    let seen = Instant::now();
    let is_foreign = old.as_ref().is_some_and(|value| value.split(' ').next() != Some(node.as_str()));
    while is_foreign && old.is_some() && seen.elapsed() < IMPORT_LEASE_TAKEOVER {
        sleep(IMPORT_LEASE_POLL).await;
        let value = row.read().await?;
        if value.is_some() && value != old {
            return Err(LeaseError::Held);
        }
        old = value;
    }
    let (holder, term) = (format!("{node} {token} "), LeaseTerm::default());
    term.extend(Instant::now());
    if !row.swap(old, Some(format!("{holder}0"))).await? {
        return Err(LeaseError::Held);
    }
    let (release, released) = oneshot::channel();
    let renewal = spawn(renew(row, holder, term.clone(), released));
    Ok(ImportLease { term, release, renewal })
}

async fn renew(row: impl Row, holder: String, term: LeaseTerm, mut released: oneshot::Receiver<()>) {
    for count in 1..u64::MAX {
        let new = match timeout(IMPORT_LEASE_RENEWAL, &mut released).await {
            Err(_) => Some(format!("{holder}{count}")),
            Ok(Ok(())) => None,
            Ok(Err(_)) => break,
        };
        let (started, is_last) = (Instant::now(), new.is_none());
        let swapped = match row.read().await {
            Ok(Some(old)) if old.starts_with(holder.as_str()) => row.swap(Some(old), new).await,
            Ok(_) => break,
            Err(error) => Err(error),
        };
        if is_last {
            break;
        }
        if swapped == Ok(true) {
            term.extend(started);
        }
    }
    term.close();
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::ready;

    /// A node's view of the row; `true` when the node is cut off.
    #[derive(Clone, Default)]
    struct Memory(Arc<Mutex<Option<String>>>, Arc<Mutex<bool>>);

    impl Row for Memory {
        async fn read(&self) -> Result<Option<String>, StoreError> {
            if *self.1.lock() { Err(StoreError::Unavailable) } else { Ok(self.0.lock().clone()) }
        }

        async fn swap(&self, old: Option<String>, new: Option<String>) -> Result<bool, StoreError> {
            let mut value = self.0.lock();
            let is_same = *value == old;
            if is_same {
                *value = new;
            }
            Ok(is_same)
        }
    }

    #[tokio::test(start_paused = true)]
    async fn one_node_at_a_time_stores_imported_mail() {
        let one = Memory::default();
        let two = Memory(Arc::clone(&one.0), Arc::default());
        let lease = |row: &Memory, node: &str| take(row.clone(), node.to_owned(), "token".to_owned());
        let first = lease(&one, "1").await.unwrap();
        assert_eq!(lease(&two, "2").await.err(), Some(LeaseError::Held));
        assert_eq!(first.term().within(ready(Ok(()))).await, Ok(()));

        *one.1.lock() = true;
        let second = lease(&two, "2").await.unwrap();
        assert_eq!(first.term().within(ready(Ok(()))).await, Err(StoreError::Unavailable));
        second.release().await;
        assert!(two.0.lock().is_none());

        let third = lease(&two, "2").await.unwrap();
        assert!(third.term().within(ready(Err::<(), _>(StoreError::Unavailable))).await.is_err());
        third.release().await;
        assert!(two.0.lock().is_some(), "an unknown outcome lets it run out");
    }
}
