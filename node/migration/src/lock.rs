//! Lets one import at a time into an account: each compares the mailbox before it copies, so two would both copy
//! everything. The lock is on a file of the data directory, and ends with its process. Other nodes are kept out by the
//! lease of [`open_for_import`].

use super::progress::print_line;
use super::source::Stop;
use mail_api::admin::{AdminError, command};
use mail_mailbox::limits::{IMPORT_LEASE_RENEWAL, IMPORT_LEASE_TAKEOVER};
use node_server::admin::{Client, ClientError, TransferClient};
use node_server::state_file;
use parking_lot::{Condvar, Mutex};
use std::collections::BTreeSet;
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

/// The lock files that threads of this process use. A list of accounts may name one twice, which is no mistake.
static IN_USE: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());
static RELEASED: Condvar = Condvar::new();

/// Take it before the mailbox is opened: only then does the node wait for the last messages of a killed import.
pub struct ImportLock {
    data: PathBuf,
    /// The account's first id, which stays when it is renamed or undeleted.
    account: u64,
    file: File,
}

impl ImportLock {
    /// Waits for other threads of this process.
    ///
    /// # Errors
    /// A refusal when another process has it.
    pub fn take(data: &Path, address: &str) -> Result<ImportLock, Stop> {
        let account = Client::connect(data)?.call(command::AccountShow { address: address.to_owned() })?;
        Self::take_by_id(data, account.former_ids.iter().copied().fold(account.item.id, u64::min), address)
    }

    fn take_by_id(data: &Path, account: u64, address: &str) -> Result<ImportLock, Stop> {
        let path = data.join(name(account));
        let failed = |error: std::io::Error| Stop::Source(format!("{}: {error}", path.display()));
        let file = state_file::open_for_locking(data, &name(account)).map_err(failed)?;
        let mut in_use = IN_USE.lock();
        while in_use.contains(&path) {
            RELEASED.wait(&mut in_use);
        }
        match file.try_lock() {
            Ok(()) => {}
            Err(TryLockError::Error(error)) => return Err(failed(error)),
            Err(TryLockError::WouldBlock) => {
                let reason = format!("another import into {address} is running; run this one when that has ended");
                return Err(Stop::Node(ClientError::Node(AdminError::refused(reason))));
            }
        }
        in_use.insert(path);
        Ok(ImportLock { data: data.to_owned(), account, file })
    }
}

impl Drop for ImportLock {
    fn drop(&mut self) {
        // Before the next thread tries; the file is closed only afterwards.
        let _ = self.file.unlock();
        IN_USE.lock().remove(&self.data.join(name(self.account)));
        RELEASED.notify_all();
    }
}

/// As [`TransferClient::open_for_import`], with a line on standard error if it takes long.
///
/// # Errors
/// As that function.
pub fn open_for_import(data: &Path, address: &str) -> Result<TransferClient, ClientError> {
    let seconds = IMPORT_LEASE_TAKEOVER.as_secs();
    let line = format!("waiting for the import lease of {address}; that of a failed node expires after {seconds} s");
    notify_if_slow(IMPORT_LEASE_RENEWAL, || print_line(&line), || TransferClient::open_for_import(data, address))
}

fn notify_if_slow<T>(delay: Duration, notify: impl FnOnce() + Send, work: impl FnOnce() -> T) -> T {
    std::thread::scope(|scope| {
        let (_working, ended) = mpsc::channel::<()>();
        scope.spawn(move || {
            if ended.recv_timeout(delay) == Err(RecvTimeoutError::Timeout) {
                notify();
            }
        });
        work()
    })
}

fn name(account: u64) -> String {
    format!("import-lock.{account}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_long_wait_is_announced() {
        let (sender, lines) = mpsc::channel();
        notify_if_slow(Duration::from_secs(3600), || sender.send("fast").unwrap(), || ());
        assert_eq!(notify_if_slow(Duration::ZERO, || sender.send("slow").unwrap(), || lines.recv()), Ok("slow"));
    }

    #[test]
    fn another_process_is_refused_and_another_thread_waits() {
        let data = tempfile::tempdir().unwrap();
        let take = |account: u64| ImportLock::take_by_id(data.path(), account, "ann@example.org");
        let other = state_file::open_for_locking(data.path(), &name(7)).unwrap();
        other.try_lock().unwrap();
        assert!(matches!(take(7), Err(Stop::Node(error)) if error.is_refusal()));
        assert!(take(8).is_ok());
        other.unlock().unwrap();
        let first = take(7).unwrap();
        assert!(other.try_lock().is_err());
        std::thread::scope(|scope| {
            let second = scope.spawn(|| take(7).is_ok());
            drop(first);
            assert!(second.join().unwrap());
        });
    }
}
