//! Checks a password against the account's hash. Hashing runs on blocking threads, few at a time; right passwords are
//! cached briefly under a keyed hash; unknown users cost as much as known ones.
//!
//! A guess must not hold a processor for as long as Argon2 takes, or real users wait behind it. So a password is first
//! compared with the account's SCRAM keys, which is cheap (`docs/decisions/password-checks.md`).
//!
//! [`fits`] compares a password with a kept hash, our own or a foreign one. It takes a processor for milliseconds to
//! seconds: only for blocking threads.

use super::hashes::foreign::{self, Foreign, Function};
use super::{Account, Accounts, AuthError, DeriveError, Grant, Known, disabled, keyed, prepared};
use crate::auth::logins::{Logins, Queue};
use crate::limits::logins::CHECK_PATIENCE;
use crate::limits::{VERIFIED_PASSWORD_LIFETIME, VERIFIED_PASSWORDS_MAX};
use argon2::Argon2;
use argon2::password_hash::PasswordVerifier;
use cluster::runtime::{Instant, blocking, timeout};
use mail_core::ids;
use mail_core::live::Live;
use model::directory::row::{AccountRow, Credentials, ScramKeys as KeptKeys};
use parking_lot::Mutex;
use protocols_base::sasl::{Password, ScramKeys};
use sha1::Sha1;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use subtle::ConstantTimeEq;

/// Checks and derives the hashes of local passwords. Clones share their memory.
#[derive(Clone)]
pub struct Hashes {
    pub(super) accounts: Arc<Accounts>,
    /// Hands out the turns at hashing.
    pub(super) logins: Logins,
    pub(super) memory: Arc<Memory>,
    pub(super) offers_sha1: Live<bool>,
}

pub(super) struct Memory {
    /// Of a password that nobody knows, checked for unknown users so that they take as long as known ones.
    nobody: Credentials,
    key: [u8; 32],
    pub verified: Mutex<HashMap<[u8; 32], Instant>>,
    /// Addresses whose foreign hash is being replaced: a client that opens many sessions at once costs one replacement.
    /// Bounded by the sessions.
    pub replacing: Mutex<HashSet<String>>,
}

impl Hashes {
    pub(super) fn new(accounts: Arc<Accounts>, logins: Logins) -> Result<Hashes, DeriveError> {
        let nobody = Hashes::derive(&model::hex::encode(&ids::random::<32>()))?;
        let memory = Memory { nobody, key: ids::random(), verified: Mutex::default(), replacing: Mutex::default() };
        Ok(Hashes { accounts, logins, memory: Arc::new(memory), offers_sha1: false.into() })
    }

    /// Whether this is the account's local password. Counts no guess and writes nothing.
    pub async fn is_local_password(&self, row: &AccountRow, password: &str) -> Result<bool, AuthError> {
        let Ok(password) = prepared(password) else { return Ok(false) };
        self.check(Queue::Own, row.address.clone(), row.credentials.clone(), password).await
    }

    pub(super) fn remembered(&self, known: Option<&Known>, password: &Password) -> Option<(Account, Grant)> {
        let (id, row) = known.filter(|(_, row)| row.enabled)?;
        let password = &prepared(password.as_str()).ok()?;
        if !self.remembers(&self.memory_of(&row.credentials.argon2, password)) {
            return None;
        }
        if row.credentials.is_foreign() {
            // The replacement behind the first login has failed.
            self.replace_foreign(row, password);
        }
        Some((Account::of(*id, row.clone()), Grant::by_password(*id, row)))
    }

    pub(super) async fn verify_by(
        &self,
        queue: Queue,
        known: Option<&Known>,
        password: &Password,
    ) -> Result<Option<(Account, Grant)>, AuthError> {
        let Ok(password) = &prepared(password.as_str()) else { return Ok(None) };
        let known = known.filter(|(_, row)| !row.credentials.is_external());
        let kept = known.map_or(&self.memory.nobody, |(_, row)| &row.credentials);
        let address = known.map(|(_, row)| row.address.clone()).unwrap_or_default();
        let correct = self.check(queue, address, kept.clone(), password.clone()).await?;
        let Some((id, row)) = known.filter(|_| correct) else { return Ok(None) };
        if !row.enabled {
            return Err(disabled(row));
        }
        self.remember(self.memory_of(&kept.argon2, password));
        if row.credentials.is_foreign() {
            self.replace_foreign(row, password);
        } else {
            self.complete_sha1_keys((*id, &row.address), password);
        }
        Ok(Some((Account::of(*id, row.clone()), Grant::by_password(*id, row))))
    }

    async fn check(
        &self,
        queue: Queue,
        address: String,
        kept: Credentials,
        password: Password,
    ) -> Result<bool, AuthError> {
        let turn = timeout(CHECK_PATIENCE, self.logins.turns().take(queue)).await;
        let _turn = turn.ok().flatten().ok_or(AuthError::Unavailable)?;
        // A mail program opens several connections at once: another one's check may have ended during the wait.
        if self.remembers(&self.memory_of(&kept.argon2, &password)) {
            return Ok(true);
        }
        let check = blocking(move || is_right(&address, &password, &kept));
        check.await.map_err(|_| AuthError::Unavailable)
    }

    /// The name under which a verified password is remembered; the kept hash is in it, so a changed password forgets.
    fn memory_of(&self, hash: &str, password: &Password) -> [u8; 32] {
        keyed(&self.memory.key, &[hash.as_bytes(), b"\0", password.as_bytes()])
    }

    fn remembers(&self, memory: &[u8; 32]) -> bool {
        let mut verified = self.memory.verified.lock();
        match verified.get(memory) {
            Some(at) if at.elapsed() < VERIFIED_PASSWORD_LIFETIME => true,
            Some(_) => {
                verified.remove(memory);
                false
            }
            None => false,
        }
    }

    /// Keeps the time of the first check, so that even a busy client's password is hashed again now and then.
    fn remember(&self, memory: [u8; 32]) {
        let mut verified = self.memory.verified.lock();
        if verified.len() >= VERIFIED_PASSWORDS_MAX {
            verified.clear();
        }
        verified.entry(memory).or_insert_with(Instant::now);
    }
}

/// A foreign hash has no SCRAM keys, so a guess at it costs the whole hash.
fn is_right(address: &str, password: &Password, kept: &Credentials) -> bool {
    (kept.is_foreign() || fits_scram(password, &kept.scram)) && fits(address, password.as_bytes(), &kept.argon2)
}

/// Whether these are the SCRAM-SHA-256 keys of a prepared password.
pub(super) fn fits_scram(password: &Password, kept: &KeptKeys) -> bool {
    let derived = ScramKeys::derive(password, &kept.salt, kept.iterations);
    derived.is_ok_and(|derived| derived.stored_key.ct_eq(&kept.stored_key).into())
}

/// Whether this is the password of a hash as the directory keeps it for the account `address`.
pub fn fits(address: &str, password: &[u8], hash: &str) -> bool {
    if hash.starts_with('{') {
        foreign::parse(hash).is_ok_and(|foreign| fits_foreign(address, password, &foreign))
    } else {
        fits_argon2(password, hash)
    }
}

fn fits_argon2(password: &[u8], hash: &str) -> bool {
    PasswordVerifier::<str>::verify_password(&Argon2::default(), password, hash).is_ok()
}

fn fits_foreign(address: &str, password: &[u8], foreign: &Foreign) -> bool {
    match foreign {
        Foreign::Argon2(hash) => fits_argon2(password, hash),
        Foreign::Crypt(crypt) => crypt.fits(password),
        Foreign::DigestMd5(digest) => {
            let (user, domain) = address.rsplit_once('@').unwrap_or_default();
            // The realm is empty if the user name had no domain on the old server.
            let of = |realm| Function::Md5.digest(&[format!("{user}:{realm}:").as_bytes(), password]);
            (of(domain).ct_eq(digest) | of("").ct_eq(digest)).into()
        }
        Foreign::Scram { function, rounds, salt, key } => {
            function.scram(password, salt, *rounds).is_some_and(|derived| derived.ct_eq(key).into())
        }
        Foreign::Otp { function, sequence, seed, key } => function.otp(password, seed, *sequence).ct_eq(key).into(),
        Foreign::Pbkdf2 { salt, rounds, key } => {
            let mut derived = [0; 20];
            pbkdf2::pbkdf2_hmac::<Sha1>(password, salt.as_bytes(), *rounds, &mut derived);
            derived.ct_eq(key).into()
        }
        Foreign::Digest { function, digest, salt } => function.digest(&[password, salt]).ct_eq(digest).into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::ARGON2_PASSES;
    use std::sync::mpsc;
    use std::time::Duration;

    fn accepts(kept: &Credentials, password: &str) -> bool {
        is_right("ann@example.org", &Password::new(password.to_owned()), kept)
    }

    #[test]
    fn a_password_must_fit_both_the_keys_and_the_hash() {
        let (one, other) = (Hashes::derive("one").unwrap(), Hashes::derive("other").unwrap());
        assert!(accepts(&one, "one"));

        let mixed = Credentials { argon2: other.argon2, ..one };
        assert!(!accepts(&mixed, "one") && !accepts(&mixed, "other"));
    }

    #[test]
    fn a_guess_is_rejected_without_argon2() {
        let mut kept = Hashes::derive("right").unwrap();
        let endless = kept.argon2.replace(&format!(",t={ARGON2_PASSES},"), ",t=1000000000,");
        assert_ne!(std::mem::replace(&mut kept.argon2, endless), kept.argon2);

        let (sender, receiver) = mpsc::channel();
        std::thread::spawn(move || sender.send(accepts(&kept, "wrong")));
        assert_eq!(receiver.recv_timeout(Duration::from_secs(60)), Ok(false));
    }
}
