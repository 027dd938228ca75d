//! Checks of an administrator that open no session: before a dangerous command, and while there is no quorum.

use super::second_factor::{conclude, step_of};
use super::{Account, AuthError, LogInError, Passwords, credential, unreadable};
use crate::auth::logins::Client;
use model::AccountId;
use protocols_base::sasl::Password;

impl Passwords {
    /// Uses up a one-time password or a recovery code.
    pub(crate) async fn confirm_by_code(&self, client: &Client, owner: &Account, code: &str) -> Result<(), LogInError> {
        self.catch_up().await?;
        let factor = self.second_factor(owner.id)?.ok_or(LogInError::WrongCode)?;
        let attempt = self.shared.logins.begin(client, &owner.address).await.map_err(|_| AuthError::Unavailable)?;
        conclude(attempt, &owner.address, self.use_up(owner.id, &factor, code).await).await
    }

    /// Not enough for an account with a second factor.
    pub(crate) async fn confirm_by_password(
        &self,
        client: &Client,
        owner: &Account,
        password: &Password,
    ) -> Result<(), LogInError> {
        self.catch_up().await?;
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
        conclude(attempt, username, self.use_up_locally(account.id, code)).await?;
        Ok(account)
    }

    fn use_up_locally(&self, account: AccountId, code: Option<&str>) -> Result<(), LogInError> {
        let Some(factor) = self.second_factor(account)? else { return Ok(()) };
        let step = step_of(&factor.secret, code.ok_or(LogInError::CodeNeeded)?, self.shared.logins.unix_millis());
        let mut steps = self.shared.local_steps.lock();
        let last = steps.entry(account).or_default();
        *last = step.filter(|step| *step > factor.last_step.max(*last)).ok_or(LogInError::WrongCode)?;
        Ok(())
    }

    /// Secret bytes that change with the account's password and second factor.
    pub fn fingerprint(&self, id: AccountId) -> Result<Vec<u8>, AuthError> {
        let row = self.shared.directory.account_by_id(id).map_err(unreadable)?.ok_or(AuthError::BadCredentials)?;
        let secret = self.second_factor(id)?.map(|factor| factor.secret).unwrap_or_default();
        Ok([&id.0.to_be_bytes()[..], credential::of_password(&row).as_bytes(), &secret].concat())
    }
}
