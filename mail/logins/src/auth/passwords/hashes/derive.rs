//! Derives what the directory stores of a password: an Argon2 hash and SCRAM keys.

use crate::auth::logins::Queue;
use crate::auth::passwords::Hashes;
use crate::limits::{ARGON2_LANES, ARGON2_MEMORY_KIB, ARGON2_PASSES};
use argon2::password_hash::PasswordHasher;
use argon2::{Algorithm, Argon2, Params, Version};
use cluster::runtime::blocking;
use mail_core::ids;
use model::directory::row::{Credentials, ScramKeys as KeptKeys};
use protocols_base::limits::sasl::{PASSWORD_BYTES_MAX, SCRAM_ITERATIONS, SCRAM_SALT_BYTES};
use protocols_base::sasl::{Password, ScramKeys, prepare_password};

/// Why a password cannot be kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeriveError {
    /// Empty, too long, or characters that RFC 4013 prohibits.
    #[error("the password is empty, longer than {PASSWORD_BYTES_MAX} bytes or contains invalid characters")]
    Unusable,
    /// The hash could not be made.
    #[error("the password could not be hashed")]
    Hash,
}

impl Hashes {
    /// What is kept of a password. Takes a processor for tens of milliseconds: not for async workers.
    ///
    /// # Errors
    /// When the password cannot be used.
    pub fn derive(password: &str) -> Result<Credentials, DeriveError> {
        Self::derive_prepared(&prepared(password)?, &[])
    }

    /// As [`Self::derive`], on a blocking thread, when it is this password's turn among logins and imports.
    ///
    /// # Errors
    /// As [`Self::derive`].
    pub async fn derive_in_turn(&self, password: Password) -> Result<Credentials, DeriveError> {
        self.derive_salted(password, &[]).await
    }

    /// The salt of the Argon2 hash begins with `salt_prefix`.
    pub(in crate::auth::passwords) async fn derive_salted(
        &self,
        password: Password,
        salt_prefix: &'static [u8],
    ) -> Result<Credentials, DeriveError> {
        let _turn = self.logins.turns().take(Queue::Own).await.ok_or(DeriveError::Hash)?;
        let derived = blocking(move || Self::derive_prepared(&password, salt_prefix)).await;
        derived.map_err(|_| DeriveError::Hash)?
    }

    fn derive_prepared(prepared: &Password, salt_prefix: &[u8]) -> Result<Credentials, DeriveError> {
        let salt: [u8; SCRAM_SALT_BYTES] = ids::random();
        let keys = ScramKeys::derive(prepared, &salt, SCRAM_ITERATIONS).map_err(|_| DeriveError::Hash)?;
        let ScramKeys { salt, iterations, stored_key, server_key } = keys;
        let scram = KeptKeys { salt, iterations, stored_key, server_key };
        Ok(Credentials { argon2: hash(prepared.as_bytes(), salt_prefix)?, scram })
    }
}

/// A password as SASLprep makes it.
///
/// # Errors
/// When it cannot be used.
pub fn prepared(password: &str) -> Result<Password, DeriveError> {
    prepare_password(password).map_err(|_| DeriveError::Unusable)
}

fn hash(password: &[u8], salt_prefix: &[u8]) -> Result<String, DeriveError> {
    let params = Params::new(ARGON2_MEMORY_KIB, ARGON2_PASSES, ARGON2_LANES, None).map_err(|_| DeriveError::Hash)?;
    let argon2 = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
    let salt = [salt_prefix, &ids::random::<16>()[..]].concat();
    Ok(argon2.hash_password_with_salt(password, &salt).map_err(|_| DeriveError::Hash)?.to_string())
}
