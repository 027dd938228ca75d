//! What the authenticator says (WebAuthn section 6.1).

use super::Refusal;
use ring::digest::{SHA256, digest};

/// Flags: the user was present and was verified; a credential is attached.
const PRESENT: u8 = 0x01;
const VERIFIED: u8 = 0x04;
const HAS_CREDENTIAL: u8 = 0x40;

/// Authenticator data.
#[derive(Debug, PartialEq, Eq)]
pub struct AuthenticatorData<'a> {
    site_hash: &'a [u8; 32],
    flags: u8,
    /// Counts signatures, or is 0 for ever.
    pub counter: u32,
    /// The id of a new credential. Its public key and extensions follow it and are not read.
    pub credential_id: Option<&'a [u8]>,
}

impl AuthenticatorData<'_> {
    pub fn parse(octets: &[u8]) -> Option<AuthenticatorData<'_>> {
        let (site_hash, rest) = octets.split_first_chunk::<32>()?;
        let (&flags, rest) = rest.split_first()?;
        let (counter, rest) = rest.split_first_chunk::<4>()?;
        let credential_id = if flags & HAS_CREDENTIAL == 0 {
            None
        } else {
            // Section 6.5.1: the model of the authenticator, and the length of the id.
            let (length, rest) = rest.get(16..)?.split_first_chunk::<2>()?;
            Some(rest.get(..usize::from(u16::from_be_bytes(*length)))?)
        };
        Some(AuthenticatorData { site_hash, flags, counter: u32::from_be_bytes(*counter), credential_id })
    }

    /// It is for this site, and its user was verified: a passkey replaces both the password and the second factor.
    pub fn check(&self, site: &str) -> Result<(), Refusal> {
        if digest(&SHA256, site.as_bytes()).as_ref() != self.site_hash {
            return Err(Refusal::Site);
        }
        let is_verified = self.flags & (PRESENT | VERIFIED) == PRESENT | VERIFIED;
        is_verified.then_some(()).ok_or(Refusal::NotVerified)
    }
}
