//! Temporary passwords: with one an operator opens a mailbox by IMAP without the owner's password, to copy mail into it or
//! out of it. They exist in the memory of this node only, as keyed hashes, and end with their time, with the process
//! or with `account leave`.

use super::credential::{Credential, Grant};
use super::{Account, Known, Passwords, keyed};
use crate::auth::logins::Client;
use crate::limits::TEMPORARY_PASSWORDS_MAX;
use cluster::runtime::Instant;
use mail_core::ids;
use model::directory::inventory::departure;
use model::{AccountId, ReadError};
use parking_lot::Mutex;
use protocols_base::sasl::Password;
use std::collections::HashMap;
use std::time::Duration;

/// The only protocol that takes them: nothing can be sent in the owner's name.
const PROTOCOL: &str = "imap";

/// The temporary passwords of a node, one for each account at most.
pub(super) struct Temporary {
    key: [u8; 32],
    passwords: Mutex<HashMap<AccountId, Entry>>,
}

struct Entry {
    hash: [u8; 32],
    until: Instant,
    /// Random; distinguishes it from the account's earlier ones.
    serial: u64,
    /// [`departure::last_leave`] at its creation.
    last_leave: Option<String>,
}

/// Too many temporary passwords are valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooMany;

impl Temporary {
    pub(super) fn new() -> Temporary {
        Temporary { key: ids::random(), passwords: Mutex::default() }
    }

    fn hash(&self, password: &[u8]) -> [u8; 32] {
        keyed(&self.key, &[password])
    }
}

impl Passwords {
    /// From now on `password` opens the mailbox on this node too, for so long. An earlier temporary password ends.
    ///
    /// # Errors
    /// [`TooMany`].
    pub fn add_temporary(&self, account: AccountId, password: &str, valid: Duration) -> Result<(), TooMany> {
        let temporary = &self.shared.temporary;
        let (hash, now) = (temporary.hash(password.as_bytes()), Instant::now());
        let last_leave = self.last_leave(account).unwrap_or_default();
        let mut passwords = temporary.passwords.lock();
        if passwords.len() >= TEMPORARY_PASSWORDS_MAX {
            passwords.retain(|_, entry| entry.until > now);
        }
        if passwords.len() >= TEMPORARY_PASSWORDS_MAX {
            return Err(TooMany);
        }
        let serial = u64::from_be_bytes(ids::random());
        let replaced = passwords.insert(account, Entry { hash, until: now + valid, serial, last_leave });
        drop(passwords);
        if let Some(Entry { serial, .. }) = replaced {
            self.revocation(&Grant { account, credential: Credential::Temporary(serial) });
        }
        Ok(())
    }

    /// The account when this is its temporary password. The hash is compared without care for time: it is keyed.
    pub(super) fn by_temporary(
        &self,
        client: &Client,
        known: Option<&Known>,
        password: &Password,
    ) -> Option<(Account, Grant)> {
        let (id, row) = known.filter(|(_, row)| row.enabled && client.protocol == PROTOCOL)?;
        let hash = self.shared.temporary.hash(password.as_bytes());
        let passwords = self.shared.temporary.passwords.lock();
        let entry = passwords.get(id).filter(|entry| entry.until > Instant::now())?;
        let grant = Grant { account: *id, credential: Credential::Temporary(entry.serial) };
        let then = (entry.hash == hash).then(|| entry.last_leave.clone())?;
        drop(passwords);
        (self.last_leave(*id).ok()? == then).then(|| (Account::of(*id, row.clone()), grant))
    }

    /// Whether the temporary password with this serial number is still valid.
    pub(super) fn has_temporary(&self, account: AccountId, serial: u64) -> bool {
        let last_leave = self.last_leave(account).ok();
        let has_left = |entry: &Entry| last_leave.as_ref().is_some_and(|now| *now != entry.last_leave);
        let passwords = self.shared.temporary.passwords.lock();
        let entry = passwords.get(&account).filter(|entry| !has_left(entry));
        entry.is_some_and(|entry| entry.serial == serial && entry.until > Instant::now())
    }

    fn last_leave(&self, account: AccountId) -> Result<Option<String>, ReadError> {
        self.accounts.directory.setting(&departure::last_leave(account))
    }
}
