//! One login by password: tries the account's credentials in order, and counts a wrong one as a guess.

use super::{Account, AuthError, Grant, Known, Passwords, credential};
use crate::auth::logins::{Attempt, Client, Guess, Queue, Reason, Refused};
use futures::future::BoxFuture;
use protocols_base::sasl::Password;
use tokio::sync::oneshot;

/// What a password or token turned out to be.
pub(super) enum Checked {
    Right(Account, Grant),
    Wrong {
        reason: Reason,
        /// False in a minority, and during an outage of the source.
        certain: bool,
    },
}

/// A right credential, whose attempt is still open.
pub(super) type Passed = (Attempt, Account, Grant);

impl Passwords {
    /// Checks a password as it was typed, or a token. A wrong one is logged and answered late; over the bounds of
    /// [`crate::auth::logins`] nothing is checked.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub fn identify<'a>(
        &'a self,
        client: &'a Client,
        username: &'a str,
        password: &'a Password,
    ) -> BoxFuture<'a, Result<(Account, Grant), AuthError>> {
        Box::pin(async move {
            let username = &*self.qualified(username)?;
            if client.mechanism.takes_token() {
                return self.by_token(client, username, password).await;
            }
            let first = self.accounts.known(username)?;
            // Who has just shown the right password is not slowed down by others who guess at it. That holds only in
            // the account's known networks: from elsewhere, the caches would answer guesses beyond every limit.
            let at_home = first.as_ref().filter(|_| self.shared.logins.is_known(client, username));
            let cached = self
                .hashes
                .remembered(at_home, password)
                .or_else(|| self.at_sources.recently_accepted(at_home?, password));
            if let Some((account, grant)) = cached {
                self.second_factors.for_programs(account.id)?;
                self.shared.metrics.logins.increment();
                return Ok((account, grant));
            }
            if let Some((account, grant)) = self.by_temporary(client, first.as_ref(), password) {
                tracing::info!(account = account.address, address = %client.peer, "login with a temporary password");
                self.shared.metrics.logins.increment();
                return Ok((account, grant));
            }
            if let Some(found) = self.accesses.by_app_password(client, first.as_ref(), password)? {
                self.shared.metrics.logins.increment();
                return Ok(found);
            }
            let (attempt, account, grant) = self.attempt(client, username, password).await?;
            if matches!(grant.credential, credential::Credential::Password(_))
                && let Err(error) = self.second_factors.for_programs(account.id)
            {
                attempt.not_checked();
                return Err(error);
            }
            attempt.succeeded(username);
            Ok((account, grant))
        })
    }

    #[cfg(test)]
    pub(super) async fn verify(
        &self,
        client: &Client,
        username: &str,
        password: &Password,
    ) -> Result<Account, AuthError> {
        Ok(self.identify(client, username, password).await?.0)
    }

    /// Checks a password within the bounds of [`crate::auth::logins`].
    pub(super) async fn attempt(
        &self,
        client: &Client,
        username: &str,
        password: &Password,
    ) -> Result<Passed, AuthError> {
        let may_be_external = self.at_sources.may_be_external(username)?;
        let known = self.accounts.known(username)?;
        let stored = standing(known.as_ref()).map_or("", |(hash, _)| hash);
        let attempt = self.shared.logins.begin_with(client, username, Guess { password, stored }).await;
        let attempt = attempt.map_err(|Refused| AuthError::Unavailable)?;
        let queue = attempt.queue();
        if !may_be_external {
            return settle(attempt, self.check_twice(client, queue, username, password).await).await;
        }
        let (passwords, client, username, password) = (self.clone(), *client, username.to_owned(), password.clone());
        detached(attempt, async move { passwords.check_twice(&client, queue, &username, &password).await }).await
    }

    async fn check_twice(
        &self,
        client: &Client,
        queue: Queue,
        username: &str,
        password: &Password,
    ) -> Result<Checked, AuthError> {
        let first = self.accounts.known(username)?;
        let mut is_disabled = false;
        if !self.at_sources.may_be_external(username)? {
            match self.hashes.verify_by(queue, first.as_ref(), password).await {
                Ok(Some((account, grant))) => return Ok(Checked::Right(account, grant)),
                Ok(None) => {}
                Err(AuthError::Disabled) => is_disabled = true,
                Err(error) => return Err(error),
            }
        }
        // Made, enabled or given a new password a moment ago on another node? Then no source must see the password.
        let certain = self.accounts.directory.catch_up().await;
        let second = self.accounts.known(username)?;
        if let Some((account, grant)) = self.accesses.by_app_password(client, second.as_ref(), password)? {
            return Ok(Checked::Right(account, grant));
        }
        if self.at_sources.may_be_external(username)? {
            // Boxed, or every session would have room for it.
            return Box::pin(self.at_sources.check_at_source(client, username, password, certain)).await;
        }
        if standing(second.as_ref()) == standing(first.as_ref()) {
            if is_disabled {
                return Err(AuthError::Disabled);
            }
        } else if let Some((account, grant)) = self.hashes.verify_by(queue, second.as_ref(), password).await? {
            return Ok(Checked::Right(account, grant));
        }
        let reason = if second.is_some() { Reason::WrongPassword } else { Reason::NoAccount };
        Ok(Checked::Wrong { reason, certain })
    }
}

/// Counts a wrong credential as a guess, and an error as none.
async fn settle(attempt: Attempt, checked: Result<Checked, AuthError>) -> Result<Passed, AuthError> {
    match checked {
        Ok(Checked::Right(account, grant)) => Ok((attempt, account, grant)),
        Ok(Checked::Wrong { reason, certain: true }) => {
            attempt.rejected(reason).await;
            Err(AuthError::BadCredentials)
        }
        // A minority cannot verify that it is wrong, so a client must not discard it (I10).
        Ok(Checked::Wrong { reason, certain: false }) => {
            attempt.failed(reason).await;
            Err(AuthError::Unavailable)
        }
        Err(error) => {
            attempt.not_checked();
            Err(error)
        }
    }
}

/// Runs a check that waits for a source in a task of its own. A client that hangs up then neither hides a wrong guess,
/// nor is charged one for an outage.
pub(super) async fn detached(
    attempt: Attempt,
    check: impl Future<Output = Result<Checked, AuthError>> + Send + 'static,
) -> Result<Passed, AuthError> {
    if !attempt.may_wait_for_source() {
        attempt.not_checked();
        return Err(AuthError::Unavailable);
    }
    let (sender, receiver) = oneshot::channel();
    cluster::runtime::spawn(async move {
        if let Err(Ok((attempt, ..))) = sender.send(settle(attempt, check.await).await) {
            attempt.not_checked();
        }
    });
    receiver.await.unwrap_or(Err(AuthError::Unavailable))
}

/// What decides whether a local password logs in.
fn standing(known: Option<&Known>) -> Option<(&str, bool)> {
    known.map(|(_, row)| (row.credentials.argon2.as_str(), row.enabled))
}
