//! The password service. [`Passwords`] leads a login or an owner's change through these parts:
//!
//! | Part | Job |
//! |---|---|
//! | [`Accounts`] | reads and changes the directory |
//! | [`Hashes`] | checks and derives local passwords |
//! | `SourceChecks` | asks PAM, LDAP and OpenID providers |
//! | [`Accesses`] | sessions and app passwords |
//! | [`SecondFactors`] | one-time passwords and recovery codes |
//! | [`LastLogins`] | the day of each account's last login |
//! | [`Logins`] | limits the attempts |

mod access_tokens;
mod accesses;
mod accounts;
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
mod page_login;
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

pub use accesses::{Accesses, Origin, PAGE, app_password};
pub use accounts::Accounts;
pub use credential::Grant;
pub use hashes::derive::{DeriveError, prepared};
pub use hashes::scram::ScramStart;
pub use last_login::LastLogins;
pub use link::LinkToken;
pub use local::Hashes;
pub use owner::{NewPassword, Owner, OwnerError, Ways};
pub use second_factor::{LogInError, SecondFactors, otpauth, second_factor};
pub use temporary::TooMany;
pub use watch::Watch;

use super::logins::Logins;
use crate::sources::Sources;
use external::SourceChecks;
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
use model::directory::row::AccountRow;
use model::{AccountId, Reply};
use parking_lot::Mutex;
use sha2::Sha256;
use std::sync::Arc;

/// The password service. Clones share it.
#[derive(Clone)]
pub struct Passwords {
    pub accounts: Arc<Accounts>,
    pub accesses: Accesses,
    pub second_factors: Arc<SecondFactors>,
    pub hashes: Hashes,
    pub last_logins: Arc<LastLogins>,
    at_sources: SourceChecks,
    masters: Live<Vec<String>>,
    shared: Arc<Shared>,
}

struct Shared {
    metrics: Arc<Metrics>,
    fake_salt_key: [u8; 32],
    logins: Logins,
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
        let accounts = Arc::new(Accounts { directory, writer, clock: logins.clock() });
        let accesses = Accesses { accounts: accounts.clone(), noted: Arc::default() };
        let second_factors =
            SecondFactors { accounts: accounts.clone(), accesses: accesses.clone(), local_steps: Mutex::default() };
        let (temporary, watches) = (temporary::Temporary::new(), watch::Watches::default());

        Ok(Passwords {
            accesses,
            second_factors: Arc::new(second_factors),
            hashes: Hashes::new(accounts.clone(), logins.clone())?,
            last_logins: LastLogins::new(accounts.clone()),
            at_sources: SourceChecks::new(accounts.clone(), metrics.clone()),
            accounts,
            masters: Live::default(),
            shared: Arc::new(Shared { metrics, fake_salt_key, logins, temporary, watches }),
        })
    }

    /// Lets linked accounts log in through their sources.
    pub fn with_sources(self, sources: Sources) -> Passwords {
        Passwords { at_sources: SourceChecks { sources: Some(Arc::new(sources)), ..self.at_sources }, ..self }
    }

    /// How often may be tried.
    pub fn logins(&self) -> &Logins {
        &self.shared.logins
    }

    /// Offers SCRAM-SHA-1 or does not.
    pub fn offering_sha1(self, offers_sha1: Live<bool>) -> Passwords {
        Passwords { hashes: Hashes { offers_sha1, ..self.hashes }, ..self }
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
