//! A second factor beside the password: one-time passwords by time (RFC 6238), and codes for who has lost the device. Only pages
//! ask for one; programs use app passwords then.

use super::generated::{self, typed};
use super::{Accesses, Accounts, AuthError, credential, unreadable};
use crate::auth::logins::{Attempt, Reason};
use hmac::{Hmac, KeyInit as _, Mac};
use mail_core::ids;
use model::directory::access::{self, AccessCommand, AccessId, AccessKind, AccessRow, SecondFactor};
use model::{AccountId, Reply, UnixMillis};
use parking_lot::Mutex;
use sha1::Sha1;
use sha2::{Digest, Sha256};
use std::collections::HashMap;
use std::sync::Arc;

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

/// Sets second factors, and uses up their codes.
pub struct SecondFactors {
    pub(super) accounts: Arc<Accounts>,
    pub(super) accesses: Accesses,
    /// The time step of each account's last one-time password that was used without a quorum.
    pub(super) local_steps: Mutex<HashMap<AccountId, u64>>,
}

impl SecondFactors {
    /// The account's own password is not for programs when it has a second factor.
    pub(super) fn for_programs(&self, account: AccountId) -> Result<(), AuthError> {
        if self.second_factor(account)?.is_some() { Err(AuthError::AppPassword) } else { Ok(()) }
    }

    /// Without a quorum. Recovery codes are refused.
    pub(super) fn use_up_locally(&self, account: AccountId, code: Option<&str>) -> Result<(), LogInError> {
        let Some(factor) = self.second_factor(account)? else { return Ok(()) };
        let step = step_of(&factor.secret, code.ok_or(LogInError::CodeNeeded)?, self.accounts.clock.now());
        let mut steps = self.local_steps.lock();
        let last = steps.entry(account).or_default();
        *last = step.filter(|step| *step > factor.last_step.max(*last)).ok_or(LogInError::WrongCode)?;
        Ok(())
    }

    /// Secret bytes that change with the account's password and second factor.
    pub fn fingerprint(&self, id: AccountId) -> Result<Vec<u8>, AuthError> {
        let row = self.accounts.directory.account_by_id(id).map_err(unreadable)?.ok_or(AuthError::BadCredentials)?;
        let secret = self.second_factor(id)?.map(|factor| factor.secret).unwrap_or_default();
        Ok([&id.0.to_be_bytes()[..], credential::of_password(&row).as_bytes(), &secret].concat())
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
        self.accesses.remove_accesses(account, is_other_session).await?;
        if !matches!(self.accounts.change_access(account, AccessCommand::SetFactor(Some(factor))).await?, Reply::Done) {
            return Err(AuthError::Unavailable);
        }
        // No error from here on: the owner needs the recovery codes.
        if let Err(error) = self.accesses.remove_accesses(account, is_other_session).await {
            tracing::warn!(account = account.0, %error, "sessions opened while enabling the second factor may not have been revoked");
        }
        Ok(())
    }

    /// The second factor of an account, if it has one.
    pub(crate) fn second_factor(&self, account: AccountId) -> Result<Option<SecondFactor>, AuthError> {
        self.accounts.directory.with_rows(|rows| access::second_factor(rows, account)).map_err(unreadable)
    }

    /// The directory decides: no code is good twice, whichever nodes it is sent to.
    pub(super) async fn use_up(&self, account: AccountId, factor: &SecondFactor, code: &str) -> Result<(), LogInError> {
        let command = match step_of(&factor.secret, code, self.accounts.clock.now()) {
            Some(step) => AccessCommand::UseStep(step),
            None => AccessCommand::UseRecovery(typed(code, RECOVERY_LETTERS).map(hash).ok_or(LogInError::WrongCode)?),
        };
        match self.accounts.change_access(account, command).await? {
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
