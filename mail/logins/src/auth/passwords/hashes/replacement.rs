//! Puts our own credentials in the place of a foreign hash after a login that has shown the password. Works behind the
//! login, which neither waits for it nor fails with it: what does not succeed is tried again at the next login.

use crate::auth::passwords::Hashes;
use crate::auth::passwords::credential::RENEWED_SALT_PREFIX;
use model::directory::DirectoryCommand;
use model::directory::row::AccountRow;
use model::{Refusal, Reply};
use protocols_base::sasl::Password;

impl Hashes {
    /// Begins to replace the foreign hash of `row`, which `password` fits.
    pub(in crate::auth::passwords) fn replace_foreign(&self, row: &AccountRow, password: &Password) {
        let (address, expected) = (row.address.clone(), row.credentials.argon2.clone());
        if !self.memory.replacing.lock().insert(address.clone()) {
            return;
        }
        let (hashes, password) = (self.clone(), password.clone());
        cluster::runtime::spawn(async move {
            let scheme = expected.split_inclusive('}').next().unwrap_or_default().to_owned();
            match hashes.replace_now(address.clone(), expected, password).await {
                Ok(true) => tracing::info!(account = address, scheme, "imported password hash upgraded"),
                Ok(false) => tracing::debug!(account = address, scheme, "imported password hash changed meanwhile"),
                Err(error) => {
                    tracing::warn!(
                        account = address,
                        scheme,
                        error,
                        "failed to upgrade an imported password hash, will retry"
                    );
                }
            }
            hashes.memory.replacing.lock().remove(&address);
        });
    }

    /// How many replacements are under way.
    #[cfg(test)]
    pub(in crate::auth::passwords) fn replacing(&self) -> usize {
        self.memory.replacing.lock().len()
    }

    async fn replace_now(&self, address: String, expected: String, password: Password) -> Result<bool, String> {
        let derived = self.derive_salted(password.clone(), RENEWED_SALT_PREFIX).await;
        let credentials = derived.map_err(|error| error.to_string())?;
        let command = DirectoryCommand::ReplaceHash { address: address.clone(), expected, credentials };
        match self.accounts.writer.write(command).await? {
            Reply::Done => {
                self.keep_sha1_keys(&address, &password).await;
                Ok(true)
            }
            Reply::Refused(Refusal::Stale | Refusal::NotFound) => Ok(false),
            reply => Err(format!("unexpected reply: {reply:?}")),
        }
    }
}
