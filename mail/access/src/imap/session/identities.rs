//! Looks up the accounts that a session needs: that of its user, and those of the owners of shared mailboxes.

use mail_core::accounts::Account;
use mail_logins::auth::passwords::{AuthError, Passwords};
use model::{AccountId, ReadError};

/// Who users are, and whose mailboxes they use.
pub trait Identities: Send + Sync {
    /// The account of a client that has proven its name.
    ///
    /// # Errors
    /// See [`AuthError`].
    fn proven(&self, username: &str) -> Result<Account, AuthError>;

    /// The account with this address, disabled or not.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn by_address(&self, address: &str) -> Result<Option<Account>, ReadError>;

    /// The account with this id, disabled or not.
    ///
    /// # Errors
    /// When the directory cannot be read.
    fn by_id(&self, account: AccountId) -> Result<Option<Account>, ReadError>;
}

impl Identities for Passwords {
    fn proven(&self, username: &str) -> Result<Account, AuthError> {
        Passwords::proven(self, username)
    }

    fn by_address(&self, address: &str) -> Result<Option<Account>, ReadError> {
        self.accounts.account_by_address(address)
    }

    fn by_id(&self, account: AccountId) -> Result<Option<Account>, ReadError> {
        self.accounts.account_by_id(account)
    }
}
