//! The password service: checks passwords and tokens, here or at the account's login source, and manages sessions.
//! [`super::logins`] limits the attempts.

mod access_tokens;
mod accesses;
mod bare_name;
pub mod credential;
mod external;
pub mod generated;
pub mod hashes;
mod last_login;
mod link;
mod local;
mod login;
mod master;
mod owner;
mod presence;
mod recent;
mod second_factor;
mod signed_on;
pub mod strength;
mod temporary;
#[cfg(test)]
mod tests;
mod tokens;
mod watch;

pub use accesses::{Origin, PAGE, app_password};
pub use credential::Grant;
pub use hashes::derive::{DeriveError, prepared};
pub use hashes::scram::ScramStart;
pub use link::LinkToken;
pub use owner::{NewPassword, Owner, OwnerError, Ways};
pub use second_factor::{LogInError, otpauth, second_factor};
pub use temporary::TooMany;
pub use watch::Watch;

use super::logins::Logins;
use crate::sources::Sources;
use cluster::runtime::Instant;
use futures::FutureExt;
use futures::future::BoxFuture;
use hmac::{Hmac, KeyInit as _, Mac};
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_core::ids;
use mail_core::live::Live;
use mail_core::metrics::Metrics;
use model::audit::Row;
use model::directory::DirectoryCommand;
use model::directory::access::AccessId;
use model::directory::row::{AccountRow, Credentials};
use model::{AccountId, ReadError, Reply};
use parking_lot::Mutex;
use sha2::Sha256;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// The password service. Clones share it.
#[derive(Clone)]
pub struct Passwords {
    shared: Arc<Shared>,
    offers_sha1: Live<bool>,
    masters: Live<Vec<String>>,
    sources: Option<Arc<Sources>>,
}

struct Shared {
    directory: Directory,
    metrics: Arc<Metrics>,
    fake_salt_key: [u8; 32],
    /// Of a password that nobody knows, checked for unknown users so that they take as long as known ones.
    nobody: Credentials,
    logins: Logins,
    memory_key: [u8; 32],
    verified: Mutex<HashMap<[u8; 32], Instant>>,
    accepted_passwords: recent::Recent<AccountId, [u8; 32]>,
    accepted_tokens: recent::Recent<[u8; 32], Grant>,
    /// Passwords and tokens that their sources have rejected.
    rejected: recent::Recent<[u8; 32], ()>,
    writer: Arc<dyn Writer>,
    replacements: hashes::replacement::Replacements,
    /// Accesses whose use is being noted.
    noted: Mutex<HashSet<AccessId>>,
    /// The time step of each account's last one-time password that was used without a quorum.
    local_steps: Mutex<HashMap<AccountId, u64>>,
    last_logins: Mutex<last_login::LastLogins>,
    temporary: temporary::Temporary,
    watches: watch::Watches,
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
    /// Too many failures or checks that wait, or the directory or source is unavailable: come back later.
    #[error("cannot verify passwords right now")]
    Unavailable,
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

    /// `fake_salt_key` is the cluster's own; `logins` bounds guesses and checks at a time; `writer`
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
            nobody: Passwords::derive(&model::hex::encode(&ids::random::<32>()))?,
            logins,
            memory_key: ids::random(),
            verified: Mutex::default(),
            accepted_passwords: recent::Recent::new(),
            accepted_tokens: recent::Recent::new(),
            rejected: recent::Recent::new(),
            writer,
            replacements: hashes::replacement::Replacements::default(),
            noted: Mutex::default(),
            local_steps: Mutex::default(),
            last_logins: Mutex::default(),
            temporary: temporary::Temporary::new(),
            watches: watch::Watches::default(),
        };
        Ok(Passwords { shared: Arc::new(shared), offers_sha1: false.into(), masters: Live::default(), sources: None })
    }

    /// Lets linked accounts log in through their sources.
    pub fn with_sources(self, sources: Sources) -> Passwords {
        Passwords { sources: Some(Arc::new(sources)), ..self }
    }

    /// An account, disabled ones too.
    fn known(&self, username: &str) -> Result<Option<Known>, AuthError> {
        self.shared.directory.account(username).map_err(unreadable)
    }

    /// The account that a login opens. The typed name is no guide: the default domain, the sources or the address may
    /// have changed since it was checked.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub fn opened_by(&self, grant: &Grant) -> Result<Account, AuthError> {
        let row = self.shared.directory.account_by_id(grant.account).map_err(unreadable)?;
        let row = row.ok_or(AuthError::BadCredentials)?;
        if row.enabled { Ok(Account::of(grant.account, row)) } else { Err(disabled(&row)) }
    }

    /// How often may be tried.
    pub fn logins(&self) -> &Logins {
        &self.shared.logins
    }

    /// The account with this address, disabled or not. Proves nothing.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn account_by_address(&self, address: &str) -> Result<Option<Account>, ReadError> {
        Ok(self.shared.directory.account(address)?.map(|(id, row)| Account::of(id, row)))
    }

    /// The account with this id, disabled or not.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn account_by_id(&self, id: AccountId) -> Result<Option<Account>, ReadError> {
        Ok(self.shared.directory.account_by_id(id)?.map(|row| Account::of(id, row)))
    }
}

type Known = (AccountId, AccountRow);

fn disabled(row: &AccountRow) -> AuthError {
    tracing::info!(account = row.address, "login refused: the account is disabled");
    AuthError::Disabled
}

fn unreadable(error: model::ReadError) -> AuthError {
    tracing::error!(%error, "login: failed to read the directory");
    AuthError::Unavailable
}

/// A secret made of another for one purpose, or a signature.
pub fn keyed(key: &[u8; 32], parts: &[&[u8]]) -> [u8; 32] {
    // HMAC takes keys of any length; the error type exists for other MACs.
    let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(key) else { return ids::random() };
    parts.iter().for_each(|part| mac.update(part));
    mac.finalize().into_bytes().into()
}

/// Proposes changes of the directory.
pub trait Writer: Send + Sync + 'static {
    /// One change; a refusal is a reply.
    fn write(&self, command: DirectoryCommand) -> BoxFuture<'static, Result<Reply, String>>;

    /// Stores an audit record, under the name of this node.
    fn audit(&self, _: Row) -> BoxFuture<'static, Result<(), String>> {
        std::future::ready(Err("there is no audit log here".to_owned())).boxed()
    }
}

/// Changes nothing.
pub struct ReadOnly;

impl Writer for ReadOnly {
    fn write(&self, _: DirectoryCommand) -> BoxFuture<'static, Result<Reply, String>> {
        std::future::ready(Err("the directory is read-only here".to_owned())).boxed()
    }
}
