//! A private key of a domain, and the record that publishes its other half.

use super::Algorithm;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use protocols_base::x509::wrap_rsa_public_key;
use ring::rand::SystemRandom;
use ring::signature::{Ed25519KeyPair, KeyPair as _, RSA_PKCS1_SHA256, RsaKeyPair};
use std::fmt;

/// A key that signs. `Debug` shows its kind only (invariant I14).
pub struct SigningKey {
    pair: Pair,
}

enum Pair {
    Rsa(Box<RsaKeyPair>),
    Ed25519(Ed25519KeyPair),
}

/// The octets are no such key, or it cannot sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a usable {0} key")]
pub struct KeyError(&'static str);

impl fmt::Debug for SigningKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_tuple("SigningKey").field(&self.algorithm()).finish()
    }
}

impl SigningKey {
    /// RSA: an `RSAPrivateKey` in DER (RFC 8017 appendix A.1.2), of 2,048 bits or more. Ed25519: the 32 octets of the seed.
    ///
    /// # Errors
    /// When the octets are something else.
    pub fn new(algorithm: Algorithm, secret: &[u8]) -> Result<SigningKey, KeyError> {
        let wrong = |_| KeyError(algorithm.key_type());
        let pair = match algorithm {
            Algorithm::RsaSha256 => Pair::Rsa(Box::new(RsaKeyPair::from_der(secret).map_err(wrong)?)),
            Algorithm::Ed25519Sha256 => Pair::Ed25519(Ed25519KeyPair::from_seed_unchecked(secret).map_err(wrong)?),
        };
        Ok(SigningKey { pair })
    }

    /// What it signs with.
    pub fn algorithm(&self) -> Algorithm {
        match self.pair {
            Pair::Rsa(_) => Algorithm::RsaSha256,
            Pair::Ed25519(_) => Algorithm::Ed25519Sha256,
        }
    }

    /// The text of the TXT record that publishes the key.
    pub fn record(&self) -> String {
        let key = match &self.pair {
            // ring has bounded the size of the key.
            Pair::Rsa(pair) => wrap_rsa_public_key(pair.public_key().as_ref()).unwrap_or_default(),
            // RFC 8463 section 4.2: the 32 octets, without a wrapping.
            Pair::Ed25519(pair) => pair.public_key().as_ref().to_vec(),
        };
        format!("v=DKIM1; k={}; p={}", self.algorithm().key_type(), STANDARD.encode(key))
    }

    /// The value of a signature of `octets`.
    pub(super) fn sign(&self, octets: &[u8]) -> Result<Vec<u8>, KeyError> {
        match &self.pair {
            Pair::Rsa(pair) => {
                let mut value = vec![0; pair.public().modulus_len()];
                // The padding of PKCS #1 v1.5 draws nothing from the generator that ring asks for: the same octets get the same value.
                let unused = SystemRandom::new();
                pair.sign(&RSA_PKCS1_SHA256, &unused, octets, &mut value).map_err(|_| KeyError("rsa"))?;
                Ok(value)
            }
            // RFC 8463 section 3: what is signed is the hash.
            Pair::Ed25519(pair) => {
                let hash = ring::digest::digest(&ring::digest::SHA256, octets);
                Ok(pair.sign(hash.as_ref()).as_ref().to_vec())
            }
        }
    }
}
