//! The login on a page: the password, then the one-time password, and only then a session.

use super::second_factor::conclude;
use super::{AuthError, Grant, LogInError, Origin, Passwords, unreadable};
use crate::auth::logins::Client;
use futures::future::BoxFuture;
use model::directory::access::SecondFactor;
use protocols_base::sasl::Password;

impl Passwords {
    /// Opens a session for a page: checks the password, and the one-time password if the account has a second factor. Gives the
    /// session's token. `name` says what opened it.
    ///
    /// # Errors
    /// See [`LogInError`].
    pub fn log_in<'a>(
        &'a self,
        client: &'a Client,
        username: &'a str,
        password: &'a Password,
        code: Option<&'a str>,
        name: &'a str,
        origin: Origin,
    ) -> BoxFuture<'a, Result<String, LogInError>> {
        Box::pin(async move {
            let username = &*self.qualified(username)?;
            let (attempt, account, grant) = self.attempt(client, username, password).await?;
            // A second factor may have been set a moment ago on another node.
            if !self.accounts.directory.catch_up().await {
                attempt.not_checked();
                return Err(AuthError::Unavailable.into());
            }
            let factor = self.second_factors.second_factor(account.id);
            let checked = match (&factor, code) {
                (Err(error), _) => Err((*error).into()),
                (Ok(None), _) => Ok(()),
                (Ok(Some(_)), None) => Err(LogInError::CodeNeeded),
                (Ok(Some(factor)), Some(code)) => self.second_factors.use_up(account.id, factor, code).await,
            };
            conclude(attempt, username, checked).await?;
            let token = self.accesses.open_session(account.id, name, origin).await?;
            // A new password or second factor ends the sessions that exist; this one may have been added just after that.
            if let Err(error) = self.check_unchanged(&grant, factor?).await {
                self.accesses.end_session(account.id, token.id).await?;
                return Err(error);
            }
            Ok(token.write())
        })
    }

    /// Fails unless the account still has the password and the second factor with which a page has logged in.
    async fn check_unchanged(&self, grant: &Grant, factor: Option<SecondFactor>) -> Result<(), LogInError> {
        self.accounts.catch_up().await?;
        let row = self.accounts.directory.account_by_id(grant.account).map_err(unreadable)?;
        if row.is_none_or(|row| Grant::by_password(grant.account, &row) != *grant) {
            return Err(AuthError::BadCredentials.into());
        }
        match self.second_factors.second_factor(grant.account)? {
            Some(current) if factor.is_none_or(|shown| shown.secret != current.secret) => Err(LogInError::CodeNeeded),
            _ => Ok(()),
        }
    }
}
