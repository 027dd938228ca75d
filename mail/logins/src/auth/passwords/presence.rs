//! Checks of an administrator that open no session: before a dangerous command, and while there is no quorum.

use super::second_factor::conclude;
use super::{Account, AuthError, LogInError, Passwords};
use crate::auth::logins::Client;
use protocols_base::sasl::Password;

impl Passwords {
    /// Uses up a one-time password or a recovery code.
    pub(crate) async fn confirm_by_code(&self, client: &Client, owner: &Account, code: &str) -> Result<(), LogInError> {
        self.accounts.catch_up().await?;
        let factor = self.second_factors.second_factor(owner.id)?.ok_or(LogInError::WrongCode)?;
        let attempt = self.shared.logins.begin(client, &owner.address).await.map_err(|_| AuthError::Unavailable)?;
        conclude(attempt, &owner.address, self.second_factors.use_up(owner.id, &factor, code).await).await
    }

    /// Not enough for an account with a second factor.
    pub(crate) async fn confirm_by_password(
        &self,
        client: &Client,
        owner: &Account,
        password: &Password,
    ) -> Result<(), LogInError> {
        self.accounts.catch_up().await?;
        let account = self.check_locally(client, &owner.address, password, None).await?;
        if account.id == owner.id { Ok(()) } else { Err(AuthError::BadCredentials.into()) }
    }

    /// As [`Self::log_in`], against this node's replica. A one-time password is used up on this node only. Recovery
    /// codes are refused, because they would stay valid for good.
    pub(crate) async fn check_locally(
        &self,
        client: &Client,
        username: &str,
        password: &Password,
        code: Option<&str>,
    ) -> Result<Account, LogInError> {
        let username = &*self.qualified(username)?;
        let (attempt, account, _) = self.attempt(client, username, password).await?;
        conclude(attempt, username, self.second_factors.use_up_locally(account.id, code)).await?;
        Ok(account)
    }
}
