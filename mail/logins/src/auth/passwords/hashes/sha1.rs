//! Keys for SCRAM-SHA-1, which only nodes that offer it derive: when a password is set, and behind the first login that shows an older
//! one. What does not succeed is tried again at the next such login.

use crate::auth::logins::Queue;
use crate::auth::passwords::Hashes;
use crate::auth::passwords::local::fits_scram;
use cluster::runtime::{blocking, spawn};
use model::directory::DirectoryCommand;
use model::directory::access::{self, AccessCommand, Sha1Keys};
use model::directory::row::ScramKeys as KeptKeys;
use model::{AccountId, ReadError};
use protocols_base::sasl::{Password, ScramKeys};

impl Hashes {
    /// Whether SCRAM-SHA-1 is offered.
    pub fn offers_sha1(&self) -> bool {
        self.offers_sha1.get()
    }

    /// Keeps the keys of `password` if they are wanted and it is the account's password. A failure is logged.
    pub async fn keep_sha1_keys(&self, address: &str, password: &Password) {
        if self.offers_sha1.get()
            && let Err(error) = self.write_sha1_keys(address, password.clone()).await
        {
            tracing::warn!(account = address, error, "failed to store SCRAM-SHA-1 keys, will retry at the next login");
        }
    }

    /// The same in the background, for an account that has no keys.
    pub(in crate::auth::passwords) fn complete_sha1_keys(
        &self,
        (account, address): (AccountId, &str),
        password: &Password,
    ) {
        if self.offers_sha1.get() && matches!(self.kept_sha1_keys(account), Ok(None)) {
            let (hashes, address, password) = (self.clone(), address.to_owned(), password.clone());
            spawn(async move { hashes.keep_sha1_keys(&address, &password).await });
        }
    }

    /// The keys that belong to `sha256`, those of the account's password.
    pub(in crate::auth::passwords) fn sha1_keys(&self, account: AccountId, sha256: KeptKeys) -> Option<ScramKeys> {
        let kept = self.kept_sha1_keys(account).ok()?.filter(|kept| kept.salt == sha256.salt)?;
        let (stored_key, server_key) = (resized(&kept.stored_key), resized(&kept.server_key));
        Some(ScramKeys { salt: kept.salt, iterations: sha256.iterations, stored_key, server_key })
    }

    fn kept_sha1_keys(&self, account: AccountId) -> Result<Option<Sha1Keys>, ReadError> {
        self.accounts.directory.with_rows(|rows| access::sha1_keys(rows, account))
    }

    async fn write_sha1_keys(&self, address: &str, password: Password) -> Result<(), String> {
        let known = self.accounts.directory.account(address).map_err(|error| error.to_string())?;
        let Some((account, row)) = known else { return Ok(()) };
        let turn = self.logins.turns().take(Queue::Own).await.ok_or("too many pending password operations")?;
        let keys = blocking(move || derive(&password, row.credentials.scram)).await;
        drop(turn);
        let Some(keys) = keys.map_err(|error| error.to_string())? else { return Ok(()) };
        let command = DirectoryCommand::Access { account, command: AccessCommand::SetSha1Keys(keys) };
        // A refusal means that the password has changed meanwhile.
        self.accounts.writer.write(command).await.map(drop)
    }
}

/// `None` when `sha256` are the keys of another password: the account's may have changed since it was checked.
fn derive(password: &Password, sha256: KeptKeys) -> Option<Sha1Keys> {
    let KeptKeys { salt, iterations, .. } = fits_scram(password, &sha256).then_some(sha256)?;
    let keys = ScramKeys::derive_sha1(password, &salt, iterations).ok()?;
    Some(Sha1Keys { salt, stored_key: resized(&keys.stored_key), server_key: resized(&keys.server_key) })
}

/// Cut, or filled with zeroes.
fn resized<const N: usize>(key: &[u8]) -> [u8; N] {
    std::array::from_fn(|at| key.get(at).copied().unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_that_is_no_longer_that_of_the_account_gets_no_keys() {
        let kept = Hashes::derive("the new one").unwrap().scram;
        assert!(derive(&Password::new("the old one".into()), kept.clone()).is_none());
        assert!(derive(&Password::new("the new one".into()), kept).is_some());
    }
}
