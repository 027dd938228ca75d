//! What owners change of their own account on a page: the password, sessions, app passwords, the second factor. Who changes a way
//! into the account shows its password again: a session that somebody else got hold of must not become more than a session.

use super::accesses::Origin;
use super::second_factor::{factor_with, step_of};
use super::strength::{self, Weak};
use super::{Account, AuthError, DeriveError, Passwords, app_password, keyed, prepared, unreadable};
use crate::auth::logins::{Client, Reason, Refused};
use crate::limits::PASSKEYS_PER_ACCOUNT_MAX;
use model::directory::DirectoryCommand;
use model::directory::access::{self, AccessCommand, AccessId, AccessKind, AccessRow};
use model::limits::{ACCESS_NAME_BYTES_MAX, ACCESSES_PER_ACCOUNT_MAX};
use model::{Refusal, Reply};
use protocols_base::sasl::Password;

/// How long a new secret for one-time passwords waits for the first of them; up to twice as long.
const SECRET_PERIOD_MILLIS: u64 = 3600 * 1000;

/// An owner who has logged in on a page.
#[derive(Clone, Debug)]
pub struct Owner {
    /// The account.
    pub account: Account,
    /// The session.
    pub session: AccessId,
}

/// What an owner asks for when changing the password.
#[derive(Clone, Copy)]
pub struct NewPassword<'a> {
    /// As it was typed.
    pub text: &'a str,
    /// Whether the app passwords are removed too.
    pub revokes_app_passwords: bool,
}

/// The ways into an account beside its password.
pub struct Ways {
    /// Whether pages ask for a one-time password.
    pub has_second_factor: bool,
    /// Sessions and app passwords that are valid, the oldest first.
    pub accesses: Vec<(AccessId, AccessRow)>,
}

/// Why nothing was changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OwnerError {
    /// The present password is wrong or cannot be checked.
    #[error(transparent)]
    Auth(#[from] AuthError),
    /// The one-time password is none of the new secret's.
    #[error("the one-time password is wrong")]
    WrongCode,
    /// The new password is too easy to guess.
    #[error(transparent)]
    Weak(#[from] Weak),
    /// It cannot be kept.
    #[error(transparent)]
    Unusable(#[from] DeriveError),
    /// The account has no local password.
    #[error("the password is managed by a login source")]
    ExternalPassword,
    /// The browser's new passkey was refused.
    #[error("passkey: {0}")]
    Passkey(#[from] protocols_base::passkey::Refusal),
    /// There is no such access.
    #[error("no such session or app password")]
    NotFound,
    /// The account has as many accesses as it can have, or the name is too long.
    #[error(
        "an account can have {ACCESSES_PER_ACCOUNT_MAX} app passwords and {PASSKEYS_PER_ACCOUNT_MAX} passkeys, with \
         names of at most {ACCESS_NAME_BYTES_MAX} bytes"
    )]
    Limit,
}

impl Passwords {
    /// The ways into the account, as they are on all nodes.
    ///
    /// # Errors
    /// `Unavailable` when the directory cannot be read.
    pub async fn ways(&self, owner: &Owner) -> Result<Ways, OwnerError> {
        self.accounts.directory.catch_up().await;
        let has_second_factor = self.second_factors.second_factor(owner.account.id)?.is_some();
        let read = |rows: &dyn model::Read| access::accesses(rows, owner.account.id);
        let mut accesses = self.accounts.directory.with_rows(read).map_err(unreadable)?;
        let now = self.shared.logins.unix_millis();
        accesses.retain(|(_, row)| row.expires_at.is_none_or(|at| now < at));
        Ok(Ways { has_second_factor, accesses })
    }

    /// Changes the password. All sessions end; gives the token of a new one, which `name` has opened.
    ///
    /// # Errors
    /// See [`OwnerError`].
    pub async fn change_password(
        &self,
        client: &Client,
        owner: &Owner,
        present: &Password,
        new: NewPassword<'_>,
        name: &str,
    ) -> Result<String, OwnerError> {
        self.accounts.catch_up().await?;
        if self.accounts.known(&owner.account.address)?.is_some_and(|(_, row)| row.credentials.is_external()) {
            return Err(OwnerError::ExternalPassword);
        }
        self.confirm(client, owner, present).await?;
        let address = owner.account.address.clone();
        let NewPassword { text, revokes_app_passwords } = new;
        strength::check(&address, text)?;
        let new = prepared(text)?;
        let credentials = self.hashes.derive_in_turn(new.clone()).await?;
        let is_app_password = |_, row: &AccessRow| row.kind == AccessKind::AppPassword;
        // Before, so that a failure cannot leave the new password with the old app passwords; after, for those added in between.
        if revokes_app_passwords {
            self.accesses.remove_accesses(owner.account.id, is_app_password).await?;
        }
        let written = self.accounts.writer.write(DirectoryCommand::SetCredentials { address, credentials }).await;
        match written {
            Ok(Reply::Done) => {}
            Ok(_) => return Err(AuthError::BadCredentials.into()),
            Err(error) => {
                tracing::warn!(account = owner.account.address, error, "failed to store a new password");
                return Err(AuthError::Unavailable.into());
            }
        }
        if revokes_app_passwords
            && let Err(error) = self.accesses.remove_accesses(owner.account.id, is_app_password).await
        {
            tracing::warn!(account = owner.account.address, %error, "concurrently added app passwords may not have been removed");
        }
        self.hashes.keep_sha1_keys(&owner.account.address, &new).await;
        tracing::info!(account = owner.account.address, address = %client.peer, "password changed by the account owner");
        Ok(self.accesses.open_session(owner.account.id, name, Origin::Page).await?.write())
    }

    /// Makes a password for a mail program.
    ///
    /// # Errors
    /// See [`OwnerError`].
    pub async fn add_app_password(
        &self,
        client: &Client,
        owner: &Owner,
        present: &Password,
        name: String,
    ) -> Result<(AccessId, String), OwnerError> {
        self.confirm(client, owner, present).await?;
        let (password, row) = app_password(name, Vec::new(), self.shared.logins.unix_millis());
        let Reply::Access(id) = self.accounts.change_access(owner.account.id, AccessCommand::Add(row)).await? else {
            return Err(OwnerError::Limit);
        };
        // A new password may have revoked this session, and all app passwords, while the present one was checked.
        if !self.ways(owner).await?.accesses.iter().any(|(known, _)| *known == owner.session) {
            self.accounts.change_access(owner.account.id, AccessCommand::Remove(id)).await?;
            return Err(AuthError::BadCredentials.into());
        }
        Ok((id, password))
    }

    /// Makes a session or an app password worthless.
    ///
    /// # Errors
    /// See [`OwnerError`].
    pub async fn remove_access(&self, owner: &Owner, kind: AccessKind, id: AccessId) -> Result<(), OwnerError> {
        let ways = self.ways(owner).await?;
        if !ways.accesses.iter().any(|(known, row)| *known == id && row.kind == kind) {
            return Err(OwnerError::NotFound);
        }
        match self.accounts.change_access(owner.account.id, AccessCommand::Remove(id)).await? {
            Reply::Refused(Refusal::NotFound) => Err(OwnerError::NotFound),
            _ => Ok(()),
        }
    }

    /// A secret for one-time passwords, which is in force once the owner has shown one of them. Nothing is kept until then: any node
    /// makes the same secret for the same session.
    ///
    /// # Errors
    /// See [`OwnerError`].
    pub async fn prepare_second_factor(
        &self,
        client: &Client,
        owner: &Owner,
        present: &Password,
    ) -> Result<Vec<u8>, OwnerError> {
        self.confirm(client, owner, present).await?;
        Ok(self.secret(owner, self.shared.logins.unix_millis() / SECRET_PERIOD_MILLIS))
    }

    /// Puts the prepared secret in force and ends all other sessions. Gives the codes for an owner who has lost the device.
    ///
    /// # Errors
    /// See [`OwnerError`].
    pub async fn activate_second_factor(
        &self,
        client: &Client,
        owner: &Owner,
        code: &str,
    ) -> Result<Vec<String>, OwnerError> {
        // Who guesses a code here would lock the owner out.
        let attempt = self.shared.logins.begin(client, &owner.account.address).await;
        let attempt = attempt.map_err(|Refused| AuthError::Unavailable)?;
        let now = self.shared.logins.unix_millis();
        let period = now / SECRET_PERIOD_MILLIS;
        let secrets = [period, period.saturating_sub(1)].map(|period| self.secret(owner, period));
        let found = secrets.into_iter().find_map(|secret| Some((step_of(&secret, code, now)?, secret)));
        let Some((step, secret)) = found else {
            attempt.failed(Reason::WrongCode).await;
            return Err(OwnerError::WrongCode);
        };
        attempt.not_checked();
        let (factor, codes) = factor_with(secret, step);
        self.second_factors.set_second_factor(owner.account.id, factor, Some(owner.session)).await?;
        tracing::info!(account = owner.account.address, address = %client.peer, "second factor enabled by the account owner");
        Ok(codes)
    }

    /// The password alone logs in again.
    ///
    /// # Errors
    /// See [`OwnerError`].
    pub async fn remove_second_factor(
        &self,
        client: &Client,
        owner: &Owner,
        present: &Password,
    ) -> Result<(), OwnerError> {
        self.confirm(client, owner, present).await?;
        if !matches!(self.accounts.change_access(owner.account.id, AccessCommand::SetFactor(None)).await?, Reply::Done)
        {
            return Err(AuthError::Unavailable.into());
        }
        tracing::info!(account = owner.account.address, address = %client.peer, "second factor disabled by the account owner");
        Ok(())
    }

    /// Checks the account's own password or a fresh single sign-on, within the bounds of [`crate::auth::logins`].
    pub(crate) async fn confirm(&self, client: &Client, owner: &Owner, present: &Password) -> Result<(), OwnerError> {
        if self.is_sign_on_ticket(owner, present.as_str()) {
            return Ok(());
        }
        let (attempt, account, _) = self.attempt(client, &owner.account.address, present).await?;
        attempt.succeeded(&owner.account.address);
        if account.id == owner.account.id { Ok(()) } else { Err(AuthError::BadCredentials.into()) }
    }

    fn secret(&self, owner: &Owner, period: u64) -> Vec<u8> {
        let numbers = [owner.account.id.0, owner.session.0, period].map(u64::to_be_bytes).concat();
        // RFC 4226 section 4: 160 bits.
        keyed(&self.shared.fake_salt_key, &[b"second factor", &numbers]).into_iter().take(20).collect()
    }

    /// A secret of the cluster for another purpose than that of the one it is made from.
    pub fn derived_key(&self, purpose: &[u8]) -> [u8; 32] {
        keyed(&self.shared.fake_salt_key, &[purpose])
    }
}
