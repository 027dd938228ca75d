//! The TXT record that publishes a key (RFC 6376 section 3.6).

use super::DomainKey;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use protocols_auth::dkim::{Algorithm, SigningKey};

/// The DNS record of a key.
pub struct Record {
    /// In A-labels, without the final dot.
    pub name: String,
    /// Its strings, joined.
    pub text: String,
}

impl Record {
    /// `None` for a key that this release cannot use.
    pub fn of(domain: &str, key: &DomainKey) -> Option<Record> {
        let algorithm =
            [Algorithm::RsaSha256, Algorithm::Ed25519Sha256].into_iter().find(|one| one.key_type() == key.kind)?;
        let pair = SigningKey::new(algorithm, &STANDARD.decode(&key.secret).ok()?).ok()?;
        let name = format!("{}._domainkey.{}", key.selector, idna::domain_to_ascii(domain).ok()?);
        Some(Record { name, text: pair.record() })
    }
}

/// The public key in the text of a record, in base64.
pub fn public_key(text: &str) -> Option<String> {
    let value = text.split(';').find_map(|tag| tag.trim().strip_prefix("p="))?;
    Some(value.split_whitespace().collect())
}
