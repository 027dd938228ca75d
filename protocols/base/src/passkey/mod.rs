//! Passkeys: checks what a browser and its authenticator return (Web Authentication Level 3, <https://www.w3.org/TR/webauthn-3/>;
//! section numbers are those of that document). Keys come as SubjectPublicKeyInfo, which browsers provide (section 5.2.1.1), and no
//! attestation is asked for.
//!
//! ```text
//! client data → ClientData::parse → challenge (checked by the caller) → create: Credential | Passkey::accept: a login
//! ```

mod authenticator;
mod client_data;
mod key;
mod record;
#[cfg(test)]
mod tests;

pub use client_data::{Ceremony, ClientData, Site};
pub use key::ALGORITHMS;
pub use record::Passkey;

use authenticator::AuthenticatorData;
use key::PublicKey;

/// Why a passkey was refused, in the words of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refusal {
    /// What the browser or the authenticator sent cannot be read.
    #[error("malformed response")]
    Malformed,
    /// It is for another ceremony or another site.
    #[error("response for another site")]
    Site,
    /// The account has no such passkey.
    #[error("no such passkey")]
    Unknown,
    /// The challenge is none of ours, too old, or was used before.
    #[error("unknown or expired challenge")]
    Challenge,
    /// The authenticator has not verified its user by PIN, fingerprint and the like.
    #[error("user not verified")]
    NotVerified,
    /// The key is of a kind that was not offered.
    #[error("unknown key type")]
    Key,
    /// The signature is not one by this passkey.
    #[error("wrong signature")]
    Signature,
    /// The signature counter has gone back: there may be a copy of the authenticator.
    #[error("signature counter went back")]
    Counter,
}

/// A credential that an authenticator has created.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Credential {
    /// Its id, which the authenticator chose.
    pub id: Vec<u8>,
    pub(super) key: PublicKey,
    pub(super) counter: u32,
}

/// Reads a new credential (section 7.1). `public_key` is a SubjectPublicKeyInfo for the COSE `algorithm`.
///
/// # Errors
/// See [`Refusal`].
pub fn create(
    site: &Site,
    authenticator_data: &[u8],
    (algorithm, public_key): (i64, &[u8]),
) -> Result<Credential, Refusal> {
    let data = AuthenticatorData::parse(authenticator_data).ok_or(Refusal::Malformed)?;
    data.check(site.id())?;
    let id = data.credential_id.ok_or(Refusal::Malformed)?.to_vec();
    let key = PublicKey::new(algorithm, public_key).ok_or(Refusal::Key)?;
    Ok(Credential { id, key, counter: data.counter })
}
