//! A second factor beside the password: one-time passwords by time (RFC 6238), and codes for who has lost the device. Only pages
//! ask for one; programs use app passwords then.

use super::generated::{self, typed};
use super::{AuthError, Grant, Origin, Passwords, unreadable};
use crate::auth::logins::{Attempt, Client, Reason};
use futures::future::BoxFuture;
use hmac::{Hmac, KeyInit as _, Mac};
use mail_core::ids;
use model::directory::access::{self, AccessCommand, AccessId, AccessKind, AccessRow, SecondFactor};
use model::{AccountId, Reply, UnixMillis};
use protocols_base::sasl::Password;
use sha1::Sha1;
use sha2::{Digest, Sha256};

/// RFC 6238 section 5.2 recommends it.
const STEP_MILLIS: u64 = 30_000;
/// What every authenticator program takes.
const DIGITS: usize = 6;
const RECOVERY_CODES: usize = 10;
const RECOVERY_LETTERS: usize = 16;

/// The URI of a secret as authenticator programs read it.
pub fn otpauth(issuer: &str, address: &str, secret: &str) -> String {
    format!("otpauth://totp/{issuer}:{address}?secret={secret}&issuer={issuer}")
}

/// Why a page was not logged in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LogInError {
    /// As for programs.
    #[error(transparent)]
    Auth(#[from] AuthError),
    /// The password is right, and a one-time password is needed beside it.
    #[error("a one-time password is required")]
    CodeNeeded,
    /// The one-time password is wrong, or was used before.
    #[error("the one-time password is wrong or was already used")]
    WrongCode,
}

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
            if !self.shared.directory.catch_up().await {
                attempt.not_checked();
                return Err(AuthError::Unavailable.into());
            }
            let factor = self.second_factor(account.id);
            let checked = match (&factor, code) {
                (Err(error), _) => Err((*error).into()),
                (Ok(None), _) => Ok(()),
                (Ok(Some(_)), None) => Err(LogInError::CodeNeeded),
                (Ok(Some(factor)), Some(code)) => self.use_up(account.id, factor, code).await,
            };
            conclude(attempt, username, checked).await?;
            let token = self.open_session(account.id, name, origin).await?;
            // A new password or second factor ends the sessions that exist; this one may have been added just after that.
            if let Err(error) = self.check_unchanged(&grant, factor?).await {
                self.end_session(account.id, token.id).await?;
                return Err(error);
            }
            Ok(token.write())
        })
    }

    /// Fails unless the account still has the password and the second factor with which a page has logged in.
    async fn check_unchanged(&self, grant: &Grant, factor: Option<SecondFactor>) -> Result<(), LogInError> {
        self.catch_up().await?;
        let row = self.shared.directory.account_by_id(grant.account).map_err(unreadable)?;
        if row.is_none_or(|row| Grant::by_password(grant.account, &row) != *grant) {
            return Err(AuthError::BadCredentials.into());
        }
        match self.second_factor(grant.account)? {
            Some(current) if factor.is_none_or(|shown| shown.secret != current.secret) => Err(LogInError::CodeNeeded),
            _ => Ok(()),
        }
    }

    /// Puts a second factor in force and ends all sessions but `kept`.
    ///
    /// # Errors
    /// `Unavailable` when it is not certain that the factor is in force.
    pub async fn set_second_factor(
        &self,
        account: AccountId,
        factor: SecondFactor,
        kept: Option<AccessId>,
    ) -> Result<(), AuthError> {
        let is_other_session = |id, row: &AccessRow| row.kind == AccessKind::Session && Some(id) != kept;
        // Before, so that a crash cannot leave the factor with the old sessions; after, for those opened in between.
        self.remove_accesses(account, is_other_session).await?;
        if !matches!(self.change_access(account, AccessCommand::SetFactor(Some(factor))).await?, Reply::Done) {
            return Err(AuthError::Unavailable);
        }
        // No error from here on: the owner needs the recovery codes.
        if let Err(error) = self.remove_accesses(account, is_other_session).await {
            tracing::warn!(account = account.0, %error, "sessions opened while enabling the second factor may not have been revoked");
        }
        Ok(())
    }

    /// The second factor of an account, if it has one.
    pub(crate) fn second_factor(&self, account: AccountId) -> Result<Option<SecondFactor>, AuthError> {
        self.shared.directory.with_rows(|rows| access::second_factor(rows, account)).map_err(unreadable)
    }

    /// The directory decides: no code is good twice, whichever nodes it is sent to.
    pub(super) async fn use_up(&self, account: AccountId, factor: &SecondFactor, code: &str) -> Result<(), LogInError> {
        let command = match step_of(&factor.secret, code, self.shared.logins.unix_millis()) {
            Some(step) => AccessCommand::UseStep(step),
            None => AccessCommand::UseRecovery(typed(code, RECOVERY_LETTERS).map(hash).ok_or(LogInError::WrongCode)?),
        };
        match self.change_access(account, command).await? {
            Reply::Done => Ok(()),
            _ => Err(LogInError::WrongCode),
        }
    }
}

/// Ends an attempt with the result of checking its code.
pub(super) async fn conclude(
    attempt: Attempt,
    username: &str,
    checked: Result<(), LogInError>,
) -> Result<(), LogInError> {
    match checked {
        Ok(()) => attempt.succeeded(username),
        Err(LogInError::WrongCode) => attempt.failed(Reason::WrongCode).await,
        Err(_) => attempt.not_checked(),
    }
    checked
}

/// A new second factor, and the codes for an owner who has lost the device.
pub fn second_factor() -> (SecondFactor, Vec<String>) {
    // RFC 4226 section 4: 160 bits.
    factor_with(ids::random::<20>().to_vec(), 0)
}

/// One with this secret, whose one-time passwords up to this time step were used.
pub(super) fn factor_with(secret: Vec<u8>, last_step: u64) -> (SecondFactor, Vec<String>) {
    let codes: Vec<String> = (0..RECOVERY_CODES).map(|_| generated::recovery_code()).collect();
    let recovery = codes.iter().filter_map(|code| typed(code, RECOVERY_LETTERS)).map(hash).collect();
    (SecondFactor { secret, last_step, recovery }, codes)
}

fn hash(code: String) -> [u8; 32] {
    Sha256::digest(code).into()
}

/// The time step whose one-time password this is. One step to each side is allowed for clocks and slow hands.
pub(super) fn step_of(secret: &[u8], code: &str, now: UnixMillis) -> Option<u64> {
    let code: String = code.chars().filter(|c| *c != ' ').collect();
    let step = now / STEP_MILLIS;
    (step.saturating_sub(1)..=step + 1).find(|step| one_time_password(secret, *step).is_some_and(|right| right == code))
}

/// RFC 4226 section 5.3.
pub(super) fn one_time_password(secret: &[u8], step: u64) -> Option<String> {
    let mut mac = Hmac::<Sha1>::new_from_slice(secret).ok()?;
    mac.update(&step.to_be_bytes());
    let digest = mac.finalize().into_bytes();
    let offset = usize::from(digest.last()? & 0xf);
    let number = u32::from_be_bytes(digest.get(offset..offset + 4)?.try_into().ok()?) & 0x7fff_ffff;
    Some(format!("{:0DIGITS$}", number % 1_000_000))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_time_passwords_are_those_of_the_rfc() {
        // RFC 6238 appendix B, the last six of its eight digits.
        let secret = b"12345678901234567890";
        for (seconds, expected) in [(59, "287082"), (1_111_111_109, "081804"), (20_000_000_000, "353130")] {
            assert_eq!(one_time_password(secret, seconds / 30).as_deref(), Some(expected));
            for now in [seconds - 30, seconds, seconds + 30] {
                assert_eq!(step_of(secret, expected, now * 1_000), Some(seconds / 30));
            }
            assert_eq!(step_of(secret, expected, (seconds + 60) * 1_000), None);
        }
    }
}
