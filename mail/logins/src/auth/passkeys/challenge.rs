//! Challenges for passkeys. Any node can check one, because it is signed with a key of the cluster; nothing is kept until it is used.

use hmac::{Hmac, KeyInit as _, Mac};
use mail_core::ids;
use model::UnixMillis;
use sha2::Sha256;

/// People look for their telephone; browsers wait about as long.
const LIFETIME_MILLIS: u64 = 5 * 60 * 1000;
const NONCE_BYTES: usize = 16;

/// Makes and checks them.
pub struct Challenges {
    key: [u8; 32],
}

impl Challenges {
    pub fn new(key: [u8; 32]) -> Challenges {
        Challenges { key }
    }

    /// One that is good for this purpose.
    pub fn make(&self, purpose: &[u8], now: UnixMillis) -> Vec<u8> {
        let expires_at = now.saturating_add(LIFETIME_MILLIS);
        let text = [&expires_at.to_be_bytes()[..], &ids::random::<NONCE_BYTES>()].concat();
        let signature = self.signer(&text, purpose).map(|signer| signer.finalize().into_bytes());
        [text.as_slice(), signature.as_deref().unwrap_or_default()].concat()
    }

    /// When the challenge expires; `None` when it has, or is none of ours for this purpose.
    pub fn check(&self, challenge: &[u8], purpose: &[u8], now: UnixMillis) -> Option<UnixMillis> {
        let (text, signature) = challenge.split_at_checked(8 + NONCE_BYTES)?;
        self.signer(text, purpose)?.verify_slice(signature).ok()?;
        let expires_at = u64::from_be_bytes(*text.first_chunk()?);
        (now < expires_at).then_some(expires_at)
    }

    fn signer(&self, text: &[u8], purpose: &[u8]) -> Option<Hmac<Sha256>> {
        let mut signer = Hmac::<Sha256>::new_from_slice(&self.key).ok()?;
        signer.update(text);
        signer.update(purpose);
        Some(signer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_challenge_is_good_on_every_node_for_some_minutes_and_one_purpose() {
        let [one, other] = [Challenges::new([1; 32]), Challenges::new([1; 32])];
        let challenge = one.make(b"log in", 1_000);
        assert_eq!(other.check(&challenge, b"log in", 2_000), Some(1_000 + LIFETIME_MILLIS));
        assert_eq!(other.check(&challenge, b"log in", 1_000 + LIFETIME_MILLIS), None);
        assert_eq!(other.check(&challenge, b"add", 2_000), None);
        assert_eq!(Challenges::new([2; 32]).check(&challenge, b"log in", 2_000), None);
        for wrong in [&challenge[..40], &challenge[1..], &[], &[0; 56]] {
            assert_eq!(other.check(wrong, b"log in", 2_000), None);
        }
        assert_ne!(one.make(b"log in", 1_000), challenge);
    }
}
