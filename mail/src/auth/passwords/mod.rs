//! Checks passwords and derives what is kept of them. Hashing runs on blocking threads, few at a time and by turns of
//! networks; verified results are remembered for a short while under a keyed hash; unknown users cost as much as known ones.
//! How often may be tried is the duty of [`super::logins`].
//! A hash that came from another server is replaced by our own once a login has shown its password.

#[cfg(test)]
mod access_tests;
mod accesses;
mod checks;
pub mod credential;
pub mod foreign;
#[cfg(test)]
mod foreign_tests;
pub mod generated;
mod link;
mod owner;
#[cfg(test)]
mod owner_tests;
mod presence;
mod replacement;
mod second_factor;
mod sha1;
pub mod strength;
mod temporary;
#[cfg(test)]
mod tests;
mod tokens;
mod watch;
#[cfg(test)]
mod watch_tests;
mod writer;

pub use accesses::{Origin, PAGE, app_password};
pub use credential::Grant;
pub(crate) use link::LinkToken;
pub use owner::{NewPassword, Owner, OwnerError, Ways};
pub use second_factor::{LogInError, otpauth, second_factor};
pub use temporary::TooMany;
pub use watch::Watch;
pub use writer::{ReadOnly, Writer};

use super::logins::{Attempt, Client, Logins, Queue, Reason, Refused};
use crate::accounts::Account;
use crate::directory::Directory;
use crate::ids;
use crate::limits::logins::CHECK_PATIENCE;
use crate::limits::{
    ARGON2_LANES, ARGON2_MEMORY_KIB, ARGON2_PASSES, VERIFIED_PASSWORD_LIFETIME, VERIFIED_PASSWORDS_MAX,
};
use crate::live::Live;
use crate::metrics::Metrics;
use argon2::password_hash::PasswordHasher;
use argon2::{Algorithm, Argon2, Params, Version};
use cluster::runtime::{Instant, blocking, timeout};
use hmac::{Hmac, Mac};
use model::directory::access::AccessId;
use model::directory::row::{AccountRow, Credentials, ScramKeys as KeptKeys};
use model::{AccountId, ReadError};
use parking_lot::Mutex;
use protocols::limits::sasl::{SCRAM_ITERATIONS, SCRAM_SALT_BYTES};
use protocols::sasl::{Material, Password, ScramKeys, prepare_password};
use sha2::Sha256;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// The directory setting that holds the cluster's secret for made-up SCRAM salts, as 64 hexadecimal digits.
pub const FAKE_SALT_SETTING: &str = "sasl-fake-salt-key";

/// The password service. Clones share it.
#[derive(Clone)]
pub struct Passwords {
    shared: Arc<Shared>,
    offers_sha1: Live<bool>,
}

struct Shared {
    directory: Directory,
    metrics: Arc<Metrics>,
    fake_salt_key: [u8; 32],
    /// A hash no password fits, checked for unknown users so that they take as long as known ones.
    nobody: String,
    logins: Logins,
    memory_key: [u8; 32],
    verified: Mutex<HashMap<[u8; 32], Instant>>,
    writer: Arc<dyn Writer>,
    replacements: replacement::Replacements,
    /// Accesses whose use is being noted.
    noted: Mutex<HashSet<AccessId>>,
    /// The time step of each account's last one-time password that was used without a quorum.
    local_steps: Mutex<HashMap<AccountId, u64>>,
    temporary: temporary::Temporary,
    watches: watch::Watches,
}

/// What a password turned out to be.
enum Checked {
    Right(Account, Grant),
    Wrong {
        reason: Reason,
        /// This node's copy of the directory is up to date.
        certain: bool,
    },
}

/// Why nobody is logged in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AuthError {
    /// No such account or a wrong password: the client learns no more.
    #[error("wrong user name or password")]
    BadCredentials,
    /// The password is right, but an administrator has disabled the account.
    #[error("the account is disabled")]
    Disabled,
    /// The password is right, but the account has a second factor: programs need an app password.
    #[error("the account requires an app password for this protocol")]
    AppPassword,
    /// Too many failures or checks that wait, or the directory cannot be read: come back later.
    #[error("cannot verify passwords right now")]
    Unavailable,
}

/// What a SCRAM exchange goes on with.
pub struct ScramStart {
    /// The keys of the account; `None` lets the exchange go on with made-up keys.
    pub keys: Option<ScramKeys>,
    /// What a client has that proves to know the password of these keys.
    pub grant: Option<Grant>,
    /// Why the account may not log in so, which a client learns that proves to know its password.
    pub denied: Option<AuthError>,
    /// The exchange brings its outcome.
    pub attempt: Attempt,
}

/// Why a password cannot be kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeriveError {
    /// Empty, too long, or characters that RFC 4013 prohibits.
    #[error("the password is empty, too long or contains invalid characters")]
    Unusable,
    /// The hash could not be made.
    #[error("the password could not be hashed")]
    Hash,
}

impl Passwords {
    /// As [`Self::counted`], with counters and logins of its own; foreign hashes stay as they are.
    ///
    /// # Errors
    /// As [`Self::counted`].
    pub fn new(directory: Directory, fake_salt_key: [u8; 32], processors: usize) -> Result<Passwords, DeriveError> {
        let metrics = Arc::<Metrics>::default();
        let logins = Logins::new(fake_salt_key, processors, Arc::new(cluster::SystemClock), Arc::clone(&metrics));
        Passwords::counted(directory, fake_salt_key, logins, metrics, Arc::new(ReadOnly))
    }

    /// `fake_salt_key` is the cluster's own ([`FAKE_SALT_SETTING`]); `logins` bounds guesses and checks at a time; `writer`
    /// changes the directory.
    ///
    /// # Errors
    /// When argon2 refuses its parameters.
    pub fn counted(
        directory: Directory,
        fake_salt_key: [u8; 32],
        logins: Logins,
        metrics: Arc<Metrics>,
        writer: Arc<dyn Writer>,
    ) -> Result<Passwords, DeriveError> {
        let shared = Shared {
            directory,
            metrics,
            fake_salt_key,
            nobody: hash(&ids::random::<32>(), &[])?,
            logins,
            memory_key: ids::random(),
            verified: Mutex::default(),
            writer,
            replacements: replacement::Replacements::default(),
            noted: Mutex::default(),
            local_steps: Mutex::default(),
            temporary: temporary::Temporary::new(),
            watches: watch::Watches::default(),
        };
        Ok(Passwords { shared: Arc::new(shared), offers_sha1: false.into() })
    }

    /// Checks a password that SASLprep has prepared ([`prepare_password`]; the SASL machines do). A wrong one is logged and
    /// answered late; over the bounds of [`super::logins`] nothing is checked.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub async fn identify(
        &self,
        client: &Client,
        username: &str,
        password: &Password,
    ) -> Result<(Account, Grant), AuthError> {
        if client.mechanism.takes_token() {
            return self.by_token(client, username, password).await;
        }
        let first = self.known(username)?;
        // Who has just shown the right password is not slowed down by others who guess at it.
        if let Some((account, grant)) = self.remembered(first.as_ref(), password) {
            self.for_programs(account.id)?;
            self.shared.metrics.logins.increment();
            return Ok((account, grant));
        }
        if let Some((account, grant)) = self.by_temporary(client, first.as_ref(), password) {
            tracing::info!(account = account.address, address = %client.peer, "login with a temporary password");
            self.shared.metrics.logins.increment();
            return Ok((account, grant));
        }
        if let Some(found) = self.by_app_password(client, first.as_ref(), password)? {
            self.shared.metrics.logins.increment();
            return Ok(found);
        }
        let (attempt, account, grant) = self.attempt(client, username, password).await?;
        if matches!(grant.credential, credential::Credential::Password(_))
            && let Err(error) = self.for_programs(account.id)
        {
            attempt.not_checked();
            return Err(error);
        }
        attempt.succeeded(username);
        Ok((account, grant))
    }

    #[cfg(test)]
    async fn verify(&self, client: &Client, username: &str, password: &Password) -> Result<Account, AuthError> {
        Ok(self.identify(client, username, password).await?.0)
    }

    /// The account's own password is not for programs when it has a second factor.
    fn for_programs(&self, account: AccountId) -> Result<(), AuthError> {
        if self.second_factor(account)?.is_some() { Err(AuthError::AppPassword) } else { Ok(()) }
    }

    /// Checks a password within the bounds of [`super::logins`]. The attempt is still open when it is right.
    async fn attempt(
        &self,
        client: &Client,
        username: &str,
        password: &Password,
    ) -> Result<(Attempt, Account, Grant), AuthError> {
        let attempt = self.shared.logins.begin(client, username).await.map_err(|Refused| AuthError::Unavailable)?;
        match self.check_twice(client, attempt.queue(), username, password).await {
            Ok(Checked::Right(account, grant)) => Ok((attempt, account, grant)),
            Ok(Checked::Wrong { reason, certain }) => {
                attempt.failed(reason).await;
                // In a minority nobody knows whether it is wrong: a client must not throw it away (I10).
                Err(if certain { AuthError::BadCredentials } else { AuthError::Unavailable })
            }
            Err(error) => {
                attempt.not_checked();
                Err(error)
            }
        }
    }

    async fn check_twice(
        &self,
        client: &Client,
        queue: Queue,
        username: &str,
        password: &Password,
    ) -> Result<Checked, AuthError> {
        let first = self.known(username)?;
        let is_disabled = match self.verify_by(queue, first.as_ref(), password).await {
            Ok(Some((account, grant))) => return Ok(Checked::Right(account, grant)),
            Ok(None) => false,
            Err(AuthError::Disabled) => true,
            Err(error) => return Err(error),
        };
        // Made, enabled or given a new password a moment ago on another node?
        let certain = self.shared.directory.catch_up().await;
        let second = self.known(username)?;
        if let Some((account, grant)) = self.by_app_password(client, second.as_ref(), password)? {
            return Ok(Checked::Right(account, grant));
        }
        if standing(second.as_ref()) == standing(first.as_ref()) {
            if is_disabled {
                return Err(AuthError::Disabled);
            }
        } else if let Some((account, grant)) = self.verify_by(queue, second.as_ref(), password).await? {
            return Ok(Checked::Right(account, grant));
        }
        let reason = if second.is_some() { Reason::WrongPassword } else { Reason::NoAccount };
        Ok(Checked::Wrong { reason, certain })
    }

    /// An account, disabled ones too.
    fn known(&self, username: &str) -> Result<Option<Known>, AuthError> {
        self.shared.directory.account(username).map_err(unreadable)
    }

    fn remembered(&self, known: Option<&Known>, password: &Password) -> Option<(Account, Grant)> {
        let (id, row) = known.filter(|(_, row)| row.enabled)?;
        if !self.remembers(&self.memory_of(&row.credentials.argon2, password)) {
            return None;
        }
        if row.credentials.is_foreign() {
            // The replacement behind the first login has failed.
            self.replace_foreign(row, password);
        }
        Some((account(*id, row.clone()), Grant::by_password(*id, row)))
    }

    async fn verify_by(
        &self,
        queue: Queue,
        known: Option<&Known>,
        password: &Password,
    ) -> Result<Option<(Account, Grant)>, AuthError> {
        let hash = hash_of(known).unwrap_or(&self.shared.nobody);
        let address = known.map(|(_, row)| row.address.clone()).unwrap_or_default();
        let correct = self.check(queue, address, hash.to_owned(), password.clone()).await?;
        let Some((id, row)) = known.filter(|_| correct) else { return Ok(None) };
        if !row.enabled {
            return Err(disabled(row));
        }
        self.remember(self.memory_of(hash, password));
        if row.credentials.is_foreign() {
            self.replace_foreign(row, password);
        } else {
            self.complete_sha1_keys((*id, &row.address), password);
        }
        Ok(Some((account(*id, row.clone()), Grant::by_password(*id, row))))
    }

    /// The SCRAM keys of an account for the client's mechanism. One whose hash came from another server has none: SCRAM works after its first
    /// login by PLAIN or LOGIN.
    ///
    /// # Errors
    /// `Unavailable` when the directory cannot be read, or over the bounds of [`super::logins`].
    pub async fn scram_keys(&self, client: &Client, username: &str) -> Result<ScramStart, AuthError> {
        let attempt = self.shared.logins.begin(client, username).await.map_err(|Refused| AuthError::Unavailable)?;
        // For known and unknown users alike, so that the time tells nothing. In a minority the copy here must do.
        self.shared.directory.catch_up().await;
        let known = match self.known(username) {
            Ok(known) => known,
            Err(error) => {
                attempt.not_checked();
                return Err(error);
            }
        };
        let denied = match &known {
            Some((_, row)) if !row.enabled => Some(AuthError::Disabled),
            Some((id, _)) => self.for_programs(*id).err(),
            None => None,
        };
        let grant = known.as_ref().map(|(id, row)| Grant::by_password(*id, row));
        let keys = known.filter(|(_, row)| !row.credentials.is_foreign()).and_then(|(id, row)| {
            if client.mechanism.is_sha1() {
                return self.sha1_keys(id, row.credentials.scram);
            }
            let KeptKeys { salt, iterations, stored_key, server_key } = row.credentials.scram;
            Some(ScramKeys { salt, iterations, stored_key, server_key })
        });
        let reason = if keys.is_some() { Reason::WrongPassword } else { Reason::NoAccount };
        Ok(ScramStart { keys, grant, denied, attempt: attempt.wrong_means(reason) })
    }

    /// How often may be tried.
    pub fn logins(&self) -> &Logins {
        &self.shared.logins
    }

    /// What one SASL exchange needs: fresh randomness and the cluster's secret.
    pub fn material(&self) -> Material {
        Material::new(&ids::random(), self.shared.fake_salt_key)
    }

    /// The cluster's secret for made-up SCRAM salts, for machines that mix their own randomness in.
    pub fn fake_salt_key(&self) -> [u8; 32] {
        self.shared.fake_salt_key
    }

    /// The account of a user that SCRAM has proven.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub fn proven(&self, username: &str) -> Result<Account, AuthError> {
        let (id, row) = self.known(username)?.ok_or(AuthError::BadCredentials)?;
        if row.enabled { Ok(account(id, row)) } else { Err(disabled(&row)) }
    }

    /// The account with this address, disabled or not. Proves nothing.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn account_by_address(&self, address: &str) -> Result<Option<Account>, ReadError> {
        Ok(self.shared.directory.account(address)?.map(|(id, row)| account(id, row)))
    }

    /// The account with this id, disabled or not.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn account_by_id(&self, id: AccountId) -> Result<Option<Account>, ReadError> {
        Ok(self.shared.directory.account_by_id(id)?.map(|row| account(id, row)))
    }

    /// What is kept of a password. Takes a processor for tens of milliseconds: not for async workers.
    ///
    /// # Errors
    /// When the password cannot be used.
    pub fn derive(password: &str) -> Result<Credentials, DeriveError> {
        Self::derive_prepared(&prepared(password)?, &[])
    }

    /// As [`Self::derive`], on a blocking thread, when it is this password's turn among logins and imports.
    ///
    /// # Errors
    /// As [`Self::derive`].
    pub async fn derive_in_turn(&self, password: Password) -> Result<Credentials, DeriveError> {
        self.derive_salted(password, &[]).await
    }

    /// The salt of the Argon2 hash begins with `salt_prefix`.
    async fn derive_salted(&self, password: Password, salt_prefix: &'static [u8]) -> Result<Credentials, DeriveError> {
        let _turn = self.shared.logins.turns().take(Queue::Own).await.ok_or(DeriveError::Hash)?;
        let derived = blocking(move || Self::derive_prepared(&password, salt_prefix)).await;
        derived.map_err(|_| DeriveError::Hash)?
    }

    fn derive_prepared(prepared: &Password, salt_prefix: &[u8]) -> Result<Credentials, DeriveError> {
        let salt: [u8; SCRAM_SALT_BYTES] = ids::random();
        let keys = ScramKeys::derive(prepared, &salt, SCRAM_ITERATIONS).map_err(|_| DeriveError::Hash)?;
        let ScramKeys { salt, iterations, stored_key, server_key } = keys;
        let scram = KeptKeys { salt, iterations, stored_key, server_key };
        Ok(Credentials { argon2: hash(prepared.as_bytes(), salt_prefix)?, scram })
    }

    async fn check(&self, queue: Queue, address: String, hash: String, password: Password) -> Result<bool, AuthError> {
        let turn = timeout(CHECK_PATIENCE, self.shared.logins.turns().take(queue)).await;
        let _turn = turn.ok().flatten().ok_or(AuthError::Unavailable)?;
        // A mail program opens several connections at once: another one's check may have ended during the wait.
        if self.remembers(&self.memory_of(&hash, &password)) {
            return Ok(true);
        }
        let check = blocking(move || checks::fits(&address, password.as_bytes(), &hash));
        check.await.map_err(|_| AuthError::Unavailable)
    }

    /// The name under which a verified password is remembered; the kept hash is in it, so a changed password forgets.
    fn memory_of(&self, hash: &str, password: &Password) -> [u8; 32] {
        keyed(&self.shared.memory_key, &[hash.as_bytes(), b"\0", password.as_bytes()])
    }

    fn remembers(&self, memory: &[u8; 32]) -> bool {
        let mut verified = self.shared.verified.lock();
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
        let mut verified = self.shared.verified.lock();
        if verified.len() >= VERIFIED_PASSWORDS_MAX {
            verified.clear();
        }
        verified.entry(memory).or_insert_with(Instant::now);
    }
}

/// A password as SASLprep makes it.
///
/// # Errors
/// When it cannot be used.
pub fn prepared(password: &str) -> Result<Password, DeriveError> {
    prepare_password(password).map_err(|_| DeriveError::Unusable)
}

type Known = (AccountId, AccountRow);

fn hash_of(known: Option<&Known>) -> Option<&str> {
    known.map(|(_, row)| row.credentials.argon2.as_str())
}

/// What decides whether a password logs in.
fn standing(known: Option<&Known>) -> Option<(&str, bool)> {
    known.map(|(_, row)| (row.credentials.argon2.as_str(), row.enabled))
}

fn account(id: AccountId, row: AccountRow) -> Account {
    Account { id, shard: row.shard, address: row.address }
}

fn disabled(row: &AccountRow) -> AuthError {
    tracing::info!(account = row.address, "login refused: the account is disabled");
    AuthError::Disabled
}

fn unreadable(error: model::ReadError) -> AuthError {
    tracing::error!(%error, "login: failed to read the directory");
    AuthError::Unavailable
}

/// A secret made of another for one purpose, or a signature.
pub(crate) fn keyed(key: &[u8; 32], parts: &[&[u8]]) -> [u8; 32] {
    // HMAC takes keys of any length; the error type exists for other MACs.
    let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(key) else { return ids::random() };
    parts.iter().for_each(|part| mac.update(part));
    mac.finalize().into_bytes().into()
}

fn hash(password: &[u8], salt_prefix: &[u8]) -> Result<String, DeriveError> {
    let params = Params::new(ARGON2_MEMORY_KIB, ARGON2_PASSES, ARGON2_LANES, None).map_err(|_| DeriveError::Hash)?;
    let argon2 = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
    let salt = [salt_prefix, &ids::random::<16>()[..]].concat();
    Ok(argon2.hash_password_with_salt(password, &salt).map_err(|_| DeriveError::Hash)?.to_string())
}
