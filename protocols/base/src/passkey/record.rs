//! A passkey as its account keeps it, and the logins that it accepts.

use super::authenticator::AuthenticatorData;
use super::key::PublicKey;
use super::{Credential, Refusal, Site};
use bytes::Bytes;
use model::UnixMillis;
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};

/// Challenges that are remembered as used: so many logins with one passkey are possible until the first of them expires.
const USED_MAX: usize = 32;

/// A passkey. Stored as JSON; later releases may add fields with a default.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Passkey {
    /// The credential's id.
    pub credential: Vec<u8>,
    key: PublicKey,
    /// The host name for which the browser made it.
    pub site: String,
    counter: u32,
    /// What the owner calls it.
    pub name: String,
    /// When it was added.
    pub created_at: UnixMillis,
    /// The last login.
    pub used_at: Option<UnixMillis>,
    /// Challenges that were used and have not expired, with the time when they do.
    used: Vec<(UnixMillis, Vec<u8>)>,
}

impl Passkey {
    /// A new one.
    pub fn new(credential: Credential, site: &Site, name: String, now: UnixMillis) -> Passkey {
        let Credential { id, key, counter } = credential;
        let (site, used) = (site.id().to_owned(), Vec::new());
        Passkey { credential: id, key, site, counter, name, created_at: now, used_at: None, used }
    }

    /// Names the passkey with this credential within its account.
    pub fn number(credential: &[u8]) -> u64 {
        let hash = digest(&SHA256, credential);
        hash.as_ref().first_chunk().map_or(0, |first| u64::from_be_bytes(*first))
    }

    /// Checks a login (WebAuthn section 7.2) and notes it. Each challenge is good once; it expires at `expires_at`.
    ///
    /// # Errors
    /// See [`Refusal`]; the passkey has not changed then.
    pub fn accept(
        &mut self,
        site: &Site,
        (authenticator_data, client_data, signature): (&[u8], &[u8], &[u8]),
        (challenge, expires_at): (&[u8], UnixMillis),
        now: UnixMillis,
    ) -> Result<(), Refusal> {
        if self.site != site.id() {
            return Err(Refusal::Site);
        }
        let data = AuthenticatorData::parse(authenticator_data).ok_or(Refusal::Malformed)?;
        data.check(&self.site)?;
        let signed = [authenticator_data, digest(&SHA256, client_data).as_ref()].concat();
        if !self.key.verifies(&signed, signature) {
            return Err(Refusal::Signature);
        }
        let counts = self.counter != 0 || data.counter != 0;
        if counts && data.counter <= self.counter {
            return Err(Refusal::Counter);
        }
        let is_used = self.used.iter().any(|(_, used)| used == challenge);
        let open = self.used.iter().filter(|(expires_at, _)| *expires_at > now).count();
        if is_used || open >= USED_MAX {
            return Err(Refusal::Challenge);
        }
        self.used.retain(|(expires_at, _)| *expires_at > now);
        self.used.push((expires_at, challenge.to_vec()));
        self.counter = data.counter;
        self.used_at = Some(now);
        Ok(())
    }

    /// The value of its object.
    pub fn encode(&self) -> Bytes {
        serde_json::to_vec(self).unwrap_or_default().into()
    }

    /// The passkey out of such a value.
    pub fn decode(value: &[u8]) -> Option<Passkey> {
        serde_json::from_slice(value).ok()
    }
}
