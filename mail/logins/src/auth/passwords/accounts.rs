//! The directory as logins use it: who has an account, and the changes that a login makes.

use super::{AuthError, Grant, Known, Writer, disabled, unreadable};
use cluster::Clock;
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use model::directory::DirectoryCommand;
use model::directory::access::AccessCommand;
use model::{AccountId, ReadError, Reply};
use std::sync::Arc;

/// This node's copy of the directory, and the way to change it.
pub struct Accounts {
    pub(super) directory: Directory,
    pub(super) writer: Arc<dyn Writer>,
    pub(super) clock: Arc<dyn Clock>,
}

impl Accounts {
    /// An account, disabled ones too.
    pub(super) fn known(&self, username: &str) -> Result<Option<Known>, AuthError> {
        self.directory.account(username).map_err(unreadable)
    }

    /// The account that a login opens. The typed name is no guide: the default domain, the sources or the address may
    /// have changed since it was checked.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub fn opened_by(&self, grant: &Grant) -> Result<Account, AuthError> {
        let row = self.directory.account_by_id(grant.account).map_err(unreadable)?;
        let row = row.ok_or(AuthError::BadCredentials)?;
        if row.enabled { Ok(Account::of(grant.account, row)) } else { Err(disabled(&row)) }
    }

    /// The account with this address, disabled or not. Proves nothing.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn account_by_address(&self, address: &str) -> Result<Option<Account>, ReadError> {
        Ok(self.directory.account(address)?.map(|(id, row)| Account::of(id, row)))
    }

    /// The account with this id, disabled or not.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn account_by_id(&self, id: AccountId) -> Result<Option<Account>, ReadError> {
        Ok(self.directory.account_by_id(id)?.map(|row| Account::of(id, row)))
    }

    /// Waits until this node's copy of the directory has every acknowledged change.
    pub(super) async fn catch_up(&self) -> Result<(), AuthError> {
        self.directory.catch_up().await.then_some(()).ok_or(AuthError::Unavailable)
    }

    pub(super) async fn change_access(&self, account: AccountId, command: AccessCommand) -> Result<Reply, AuthError> {
        let written = self.writer.write(DirectoryCommand::Access { account, command }).await;
        written.map_err(|error| {
            tracing::warn!(account = account.0, error, "failed to record a login in the directory");
            AuthError::Unavailable
        })
    }

    /// Whether `username` is this account's address.
    pub(super) fn is_named(&self, account: AccountId, username: &str) -> Result<bool, AuthError> {
        Ok(self.known(username)?.is_some_and(|(id, _)| id == account))
    }

    /// An account that may be used.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub fn enabled(&self, id: AccountId) -> Result<Account, AuthError> {
        let row = self.directory.account_by_id(id).map_err(unreadable)?.ok_or(AuthError::BadCredentials)?;
        if row.enabled { Ok(Account::of(id, row)) } else { Err(AuthError::Disabled) }
    }
}
