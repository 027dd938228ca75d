//! The keys and randomness of SCRAM exchanges, which only local passwords support.

use crate::auth::logins::{Attempt, Client, Reason, Refused};
use crate::auth::passwords::{Account, AuthError, Grant, Passwords, disabled};
use mail_core::ids;
use model::directory::row::ScramKeys as KeptKeys;
use protocols_base::sasl::{Material, ScramKeys};

/// What a SCRAM exchange goes on with.
pub struct ScramStart {
    /// The keys of the account, or made-up ones; `None` lets the exchange make them up.
    pub keys: Option<ScramKeys>,
    /// What a client has that proves to know the password of these keys.
    pub grant: Option<Grant>,
    /// Why the account may not log in so, which a client learns that proves to know its password.
    pub denied: Option<AuthError>,
    /// The exchange brings its outcome.
    pub attempt: Attempt,
}

impl Passwords {
    /// False while any login source exists: clients choose the strongest mechanism before they name the user, and many
    /// try no other.
    pub fn offers_scram(&self) -> bool {
        self.at_sources.sources.as_ref().is_none_or(|sources| sources.all().is_ok_and(|all| all.is_empty()))
    }

    /// The SCRAM keys of an account for the client's mechanism. One whose hash came from another server has none: SCRAM works after its first
    /// login by PLAIN or LOGIN.
    ///
    /// # Errors
    /// `Unavailable` when the directory cannot be read, or over the bounds of [`crate::auth::logins`].
    pub async fn scram_keys(&self, client: &Client, username: &str) -> Result<ScramStart, AuthError> {
        let (typed, username) = (username, &*self.qualified(username)?);
        let attempt = self.shared.logins.begin(client, username).await.map_err(|Refused| AuthError::Unavailable)?;
        // For known and unknown users alike, so that timing reveals nothing. A minority uses its local replica.
        self.accounts.directory.catch_up().await;
        let known = match self.accounts.known(username) {
            Ok(known) => known,
            Err(error) => {
                attempt.not_checked();
                return Err(error);
            }
        };
        let denied = match &known {
            Some((_, row)) if !row.enabled => Some(AuthError::Disabled),
            Some((id, _)) => self.second_factors.for_programs(*id).err(),
            None => None,
        };
        let grant = known.as_ref().map(|(id, row)| Grant::by_password(*id, row));
        let keys = known.filter(|(_, row)| !row.credentials.is_foreign()).and_then(|(id, row)| {
            if client.mechanism.is_sha1() {
                return self.hashes.sha1_keys(id, row.credentials.scram);
            }
            let KeptKeys { salt, iterations, stored_key, server_key } = row.credentials.scram;
            Some(ScramKeys { salt, iterations, stored_key, server_key })
        });
        let reason = if keys.is_some() { Reason::WrongPassword } else { Reason::NoAccount };
        // An account has one salt under both forms of its name, so a made-up one must not differ between them either.
        let keys = keys.or_else(|| (typed != username).then(|| ScramKeys::made_up(username, &self.material())));
        Ok(ScramStart { keys, grant, denied, attempt: attempt.wrong_means(reason).typed_as(typed) })
    }

    /// What one SASL exchange needs: fresh randomness and the cluster's secret.
    pub fn material(&self) -> Material {
        Material::new(&ids::random(), self.shared.fake_salt_key)
    }

    /// The cluster's secret for made-up SCRAM salts, for machines that mix their own randomness in.
    pub fn fake_salt_key(&self) -> [u8; 32] {
        self.shared.fake_salt_key
    }

    /// The enabled account with this name.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub fn proven(&self, username: &str) -> Result<Account, AuthError> {
        let (id, row) = self.accounts.known(&self.qualified(username)?)?.ok_or(AuthError::BadCredentials)?;
        if row.enabled { Ok(Account::of(id, row)) } else { Err(disabled(&row)) }
    }
}
