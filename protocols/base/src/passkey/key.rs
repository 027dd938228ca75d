//! Public keys of passkeys and their signatures (WebAuthn section 5.8.5).

use crate::x509::RsaPublicKey;
use ring::signature::{
    ECDSA_P256_SHA256_ASN1, ED25519, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};
use serde::{Deserialize, Serialize};

/// The COSE numbers of the algorithms that are offered, the best first: Ed25519, ES256, RS256.
pub const ALGORITHMS: [i64; 3] = [-8, -7, -257];

/// SubjectPublicKeyInfo up to the point of a key on P-256.
const P256: [u8; 26] = [
    0x30, 0x59, 0x30, 0x13, 0x06, 0x07, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01, 0x06, 0x08, 0x2a, 0x86, 0x48, 0xce,
    0x3d, 0x03, 0x01, 0x07, 0x03, 0x42, 0x00,
];
/// The same for Ed25519.
const EDWARDS: [u8; 12] = [0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00];

/// A public key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PublicKey {
    /// The point, uncompressed.
    Es256(Vec<u8>),
    /// The key itself.
    Ed25519(Vec<u8>),
    /// Modulus and exponent.
    Rs256(Vec<u8>, Vec<u8>),
}

impl PublicKey {
    /// A key as SubjectPublicKeyInfo; `None` when it is not one for this algorithm.
    pub fn new(algorithm: i64, info: &[u8]) -> Option<PublicKey> {
        match algorithm {
            -7 => info.strip_prefix(&P256).filter(|key| key.len() == 65).map(|key| PublicKey::Es256(key.to_vec())),
            -8 => info.strip_prefix(&EDWARDS).filter(|key| key.len() == 32).map(|key| PublicKey::Ed25519(key.to_vec())),
            -257 => {
                let RsaPublicKey { modulus, exponent } = RsaPublicKey::parse(info)?;
                // `ring` takes no others.
                let is_usual = (256..=1024).contains(&modulus.len());
                is_usual.then(|| PublicKey::Rs256(modulus.to_vec(), exponent.to_vec()))
            }
            _ => None,
        }
    }

    pub fn verifies(&self, signed: &[u8], signature: &[u8]) -> bool {
        let result = match self {
            PublicKey::Es256(key) => UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, key).verify(signed, signature),
            PublicKey::Ed25519(key) => UnparsedPublicKey::new(&ED25519, key).verify(signed, signature),
            PublicKey::Rs256(n, e) => {
                RsaPublicKeyComponents { n, e }.verify(&RSA_PKCS1_2048_8192_SHA256, signed, signature)
            }
        };
        result.is_ok()
    }
}
