//! A key record (RFC 6376 section 3.6.1) and what it proves.

use super::Algorithm;
use super::signature::Signature;
use super::tags::Tags;
use super::verdict::{Verdict, Word};
use crate::limits::dkim::{KEY_RECORD_BYTES_MAX, RSA_BITS_MAX, RSA_BITS_MIN};
use protocols_base::x509::RsaPublicKey;
use ring::signature::{
    ED25519, RSA_PKCS1_1024_8192_SHA256_FOR_LEGACY_USE_ONLY, RsaPublicKeyComponents, UnparsedPublicKey,
};

/// A public key with its conditions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyRecord {
    algorithm: Algorithm,
    key: Vec<u8>,
    /// `t=s`: `i=` must have the domain of `d=` itself.
    is_strict: bool,
}

const fn wrong(reason: &'static str) -> Verdict {
    Verdict::new(Word::PermError, reason)
}

impl KeyRecord {
    /// Parses the text of a TXT record, its strings joined.
    ///
    /// # Errors
    /// What is wrong with it, as the verdict on signatures by this key.
    pub fn parse(text: &[u8]) -> Result<KeyRecord, Verdict> {
        if text.len() > KEY_RECORD_BYTES_MAX {
            return Err(wrong("key record too long"));
        }
        let text = std::str::from_utf8(text).map_err(|_| wrong("key record is not UTF-8"))?;
        let tags = Tags::parse(text).ok_or(wrong("key record has no valid tags"))?;
        // RFC 6376 section 3.6.1: the version may be absent; if not, it comes first.
        if tags.get("v").is_some_and(|version| version != "DKIM1" || tags.first() != Some("v")) {
            return Err(wrong("unknown key record version"));
        }
        let algorithm = match tags.get("k").unwrap_or("rsa").to_ascii_lowercase().as_str() {
            "rsa" => Algorithm::RsaSha256,
            "ed25519" => Algorithm::Ed25519Sha256,
            _ => return Err(wrong("unknown key type")),
        };
        let has = |name: &str, wanted: &[&str]| {
            let found = |value: &str| value.split(':').any(|one| wanted.contains(&one.trim_ascii()));
            tags.get(name).map(found)
        };
        if has("h", &["sha256"]) == Some(false) {
            return Err(wrong("key is not for sha256"));
        }
        if has("s", &["*", "email"]) == Some(false) {
            return Err(wrong("key is not for mail"));
        }
        let key = tags.decoded("p").ok_or(wrong("key record without a valid key"))?;
        if key.is_empty() {
            return Err(wrong("key revoked"));
        }
        Ok(KeyRecord { algorithm, key, is_strict: has("t", &["s"]) == Some(true) })
    }

    /// Whether the value of a signature is one by this key of `octets`.
    pub(super) fn check(&self, signature: &Signature, octets: &[u8]) -> Verdict {
        if self.algorithm != signature.algorithm {
            return wrong("key type does not match a=");
        }
        if self.is_strict && signature.identity_domain != signature.domain {
            return wrong("key is not for subdomains");
        }
        let verified = match self.algorithm {
            Algorithm::RsaSha256 => {
                let Some(RsaPublicKey { modulus: n, exponent: e }) = RsaPublicKey::parse(&self.key) else {
                    return wrong("not an RSA key");
                };
                let bits = (n.len() * 8).saturating_sub(n.first().map_or(0, |first| first.leading_zeros() as usize));
                if bits < RSA_BITS_MIN {
                    return Verdict::new(Word::Policy, "RSA key below 1024 bits");
                }
                if bits > RSA_BITS_MAX {
                    return Verdict::new(Word::Policy, "RSA key above 8192 bits");
                }
                let key = RsaPublicKeyComponents { n, e };
                key.verify(&RSA_PKCS1_1024_8192_SHA256_FOR_LEGACY_USE_ONLY, octets, &signature.value)
            }
            // RFC 8463 section 3: what is signed is the hash.
            Algorithm::Ed25519Sha256 => {
                let hash = ring::digest::digest(&ring::digest::SHA256, octets);
                UnparsedPublicKey::new(&ED25519, &self.key).verify(hash.as_ref(), &signature.value)
            }
        };
        if verified.is_ok() { Verdict::PASS } else { Verdict::new(Word::Fail, "signature did not verify") }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_wrong_with_a_record_is_named() {
        let cases = [
            ("v=DKIM1; p=", "key revoked"),
            ("v=DKIM1; k=rsa", "key record without a valid key"),
            ("v=DKIM2; p=AAAA", "unknown key record version"),
            ("p=AAAA; v=DKIM1", "unknown key record version"),
            ("k=dsa; p=AAAA", "unknown key type"),
            ("h=sha1; p=AAAA", "key is not for sha256"),
            ("s=other; p=AAAA", "key is not for mail"),
            ("v=spf1 -all", "unknown key record version"),
            ("not a key", "key record has no valid tags"),
        ];
        for (text, reason) in cases {
            assert_eq!(KeyRecord::parse(text.as_bytes()), Err(wrong(reason)), "{text}");
        }
        assert_eq!(KeyRecord::parse(&vec![b'x'; 100_000]), Err(wrong("key record too long")));
        assert!(KeyRecord::parse(b"h=sha1 : sha256; s=email; t=y:s; n=a note; p=AA AA").is_ok_and(|key| key.is_strict));
    }
}
