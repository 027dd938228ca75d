//! Further ways into an account beside its password: sessions of pages, app passwords, and a second factor. All of format 6.

pub use crate::ids::AccessId;

use super::row::key;
use super::{next, view};
use crate::codec;
use crate::format::Feature;
use crate::ids::{AccountId, UnixMillis};
use crate::limits::{ACCESS_NAME_BYTES_MAX, ACCESS_PROTOCOLS_MAX, ACCESSES_PER_ACCOUNT_MAX, RECOVERY_CODES_MAX};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn, scan_prefix};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::ControlFlow;

/// What an access is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccessKind {
    /// A page that somebody has logged in on. It ends when the password changes.
    Session,
    /// A password for a mail program.
    AppPassword,
}

/// An access.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessRow {
    /// What it is for.
    pub kind: AccessKind,
    /// SHA-256 of its secret, which is random and too long to be found by trying.
    pub hash: [u8; 32],
    /// What the owner calls it.
    pub name: String,
    /// The protocols that take it, in small letters; empty for all. A session is for all, and may have a tag here that says how it
    /// was opened (`mail_logins::auth::passwords::Origin`).
    pub protocols: Vec<String>,
    /// When it was made.
    pub created_at: UnixMillis,
    /// From then on it is refused.
    pub expires_at: Option<UnixMillis>,
    /// When it was last used, as far as that was noted: once a day.
    pub used_at: Option<UnixMillis>,
}

/// A second factor: one-time passwords by time (RFC 6238).
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SecondFactor {
    /// The secret that is shared with the owner's device.
    pub secret: Vec<u8>,
    /// The last time step whose password was used: none is good twice (RFC 6238 section 5.2).
    pub last_step: u64,
    /// SHA-256 of codes for an owner who has lost the device; each is good once.
    pub recovery: Vec<[u8; 32]>,
}

impl fmt::Debug for AccessRow {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "AccessRow({:?}, {:?}, secret not shown)", self.kind, self.name)
    }
}

impl fmt::Debug for SecondFactor {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("SecondFactor(not shown)")
    }
}

/// What a server keeps for SCRAM-SHA-1 (RFC 5802 section 3). Salt and iterations are those of the account's keys for SCRAM-SHA-256.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Sha1Keys {
    /// Names the password that they were derived from: each has a salt of its own.
    pub salt: Vec<u8>,
    /// StoredKey.
    pub stored_key: [u8; 20],
    /// ServerKey.
    pub server_key: [u8; 20],
}

impl fmt::Debug for Sha1Keys {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("Sha1Keys(not shown)")
    }
}

/// A decision about accesses.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum AccessCommand {
    /// Makes one; the reply has its id.
    Add(AccessRow),
    /// Makes one worthless.
    Remove(AccessId),
    /// The same for all sessions.
    RemoveSessions,
    /// Notes that one was used.
    Used(AccessId, UnixMillis),
    /// Sets or (with `None`) removes the second factor.
    SetFactor(Option<SecondFactor>),
    /// Uses up a one-time password; refused when it, or a later one, was used.
    UseStep(u64),
    /// Uses up a recovery code, by its hash.
    UseRecovery([u8; 32]),
    /// Keeps keys until the password changes; refused as stale when it has changed already. From format 9 on.
    SetSha1Keys(Sha1Keys),
}

impl AccessCommand {
    /// The feature that introduced this command.
    pub fn feature(&self) -> Feature {
        use AccessCommand::*;
        match self {
            Add(_) | Remove(_) | RemoveSessions | Used(..) => Feature::AppPasswords,
            SetFactor(_) | UseStep(_) | UseRecovery(_) => Feature::AppPasswords,
            SetSha1Keys(_) => Feature::ScramSha1,
        }
    }
}

/// An access of an account.
pub fn access(from: &dyn Read, account: AccountId, id: AccessId) -> Result<Option<AccessRow>, ReadError> {
    from.get(&key::access(account, id))?.map(|value| codec::decode(&value)).transpose()
}

/// All accesses of an account, the oldest first.
pub fn accesses(from: &dyn Read, account: AccountId) -> Result<Vec<(AccessId, AccessRow)>, ReadError> {
    let (mut all, mut failed) = (Vec::new(), None);
    scan_prefix(from, &key::accesses(account), &mut |row, value| {
        match codec::decode(value) {
            Ok(access) => all.extend(crate::key::number_at(row, 9).map(|id| (AccessId(id), access))),
            Err(error) => failed = Some(error),
        }
        ControlFlow::Continue(())
    })?;
    failed.map_or(Ok(all), Err)
}

/// The second factor of an account.
pub fn second_factor(from: &dyn Read, account: AccountId) -> Result<Option<SecondFactor>, ReadError> {
    from.get(&key::factor(account))?.map(|value| codec::decode(&value)).transpose()
}

/// The keys of an account's password for SCRAM-SHA-1.
pub fn sha1_keys(from: &dyn Read, account: AccountId) -> Result<Option<Sha1Keys>, ReadError> {
    from.get(&key::sha1_keys(account))?.map(|value| codec::decode(&value)).transpose()
}

/// Carries out a decision.
pub fn apply(
    txn: &mut dyn Txn,
    now: UnixMillis,
    account: AccountId,
    command: &AccessCommand,
) -> Result<Reply, ReadError> {
    let Some(owner) = view::account(txn, account)? else { return Ok(Reply::Refused(Refusal::NoAccount)) };
    match command {
        AccessCommand::SetSha1Keys(keys)
            if owner.credentials.is_foreign() || keys.salt != owner.credentials.scram.salt =>
        {
            return Ok(Reply::Refused(Refusal::Stale));
        }
        AccessCommand::SetSha1Keys(keys) => txn.put(&key::sha1_keys(account), &codec::encode(keys)),
        AccessCommand::Add(row) => return add(txn, now, account, row),
        AccessCommand::Remove(id) => {
            if access(txn, account, *id)?.is_none() {
                return Ok(Reply::Refused(Refusal::NotFound));
            }
            txn.delete(&key::access(account, *id));
        }
        AccessCommand::RemoveSessions => remove_sessions(txn, account)?,
        AccessCommand::Used(id, at) => {
            let Some(mut row) = access(txn, account, *id)? else { return Ok(Reply::Refused(Refusal::NotFound)) };
            row.used_at = row.used_at.max(Some(*at));
            txn.put(&key::access(account, *id), &codec::encode(&row));
        }
        AccessCommand::SetFactor(None) => txn.delete(&key::factor(account)),
        AccessCommand::SetFactor(Some(factor)) if factor.recovery.len() > RECOVERY_CODES_MAX => {
            return Ok(Reply::Refused(Refusal::Limit));
        }
        AccessCommand::SetFactor(Some(factor)) => txn.put(&key::factor(account), &codec::encode(factor)),
        AccessCommand::UseStep(_) | AccessCommand::UseRecovery(_) => {
            let Some(mut factor) = second_factor(txn, account)? else {
                return Ok(Reply::Refused(Refusal::NotFound));
            };
            if !factor.uses_up(command) {
                return Ok(Reply::Refused(Refusal::Used));
            }
            txn.put(&key::factor(account), &codec::encode(&factor));
        }
    }
    Ok(Reply::Done)
}

impl SecondFactor {
    /// Whether the code was good until now.
    fn uses_up(&mut self, command: &AccessCommand) -> bool {
        match command {
            AccessCommand::UseStep(step) => {
                let is_new = *step > self.last_step;
                self.last_step = self.last_step.max(*step);
                is_new
            }
            AccessCommand::UseRecovery(hash) => {
                let before = self.recovery.len();
                self.recovery.retain(|known| known != hash);
                self.recovery.len() < before
            }
            _ => false,
        }
    }
}

fn add(txn: &mut dyn Txn, now: UnixMillis, account: AccountId, row: &AccessRow) -> Result<Reply, ReadError> {
    if row.name.len() > ACCESS_NAME_BYTES_MAX || row.protocols.len() > ACCESS_PROTOCOLS_MAX {
        return Ok(Reply::Refused(Refusal::Invalid));
    }
    let mut known = accesses(txn, account)?;
    let is_over = |row: &AccessRow| row.expires_at.is_some_and(|at| at <= now);
    known.iter().filter(|(_, row)| is_over(row)).for_each(|(id, _)| txn.delete(&key::access(account, *id)));
    known.retain(|(_, row)| !is_over(row));
    if known.len() >= ACCESSES_PER_ACCOUNT_MAX {
        // A new page takes the place of the one that was opened first; a mail program's password is never lost so.
        let Some((oldest, _)) = known.iter().find(|(_, row)| row.kind == AccessKind::Session) else {
            return Ok(Reply::Refused(Refusal::Limit));
        };
        txn.delete(&key::access(account, *oldest));
    }
    let id = next(txn, "access")?;
    txn.put(&key::access(account, AccessId(id)), &codec::encode(row));
    Ok(Reply::Access(AccessId(id)))
}

/// Pages have to log in again.
pub(super) fn remove_sessions(txn: &mut dyn Txn, account: AccountId) -> Result<(), ReadError> {
    for (id, row) in accesses(txn, account)? {
        if row.kind == AccessKind::Session {
            txn.delete(&key::access(account, id));
        }
    }
    Ok(())
}

/// The account is gone.
pub(super) fn remove_all(txn: &mut dyn Txn, account: AccountId) -> Result<(), ReadError> {
    for (id, _) in accesses(txn, account)? {
        txn.delete(&key::access(account, id));
    }
    txn.delete(&key::factor(account));
    txn.delete(&key::sha1_keys(account));
    Ok(())
}
