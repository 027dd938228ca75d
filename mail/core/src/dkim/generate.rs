//! New keys for a domain: one of each kind, since not every host knows Ed25519 (RFC 8463 section 5).

use super::DomainKey;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use chrono::DateTime;
use model::UnixMillis;
use protocols_auth::dkim::Algorithm;

/// The source of private keys.
pub trait KeyGenerator: Send + Sync {
    /// A new private key, as [`protocols_auth::dkim::SigningKey::new`] takes it. Blocks: RSA takes some tenths of a second.
    ///
    /// # Errors
    /// Why there is no key.
    fn private_key(&self, algorithm: Algorithm) -> Result<Vec<u8>, String>;
}

/// Keys that sign from `signs_from` on, under selectors that `known` does not have. Blocks.
///
/// # Errors
/// As [`KeyGenerator::private_key`].
pub fn generate(
    generator: &dyn KeyGenerator,
    known: &[DomainKey],
    now: UnixMillis,
    signs_from: UnixMillis,
) -> Result<Vec<DomainKey>, String> {
    let key = |algorithm: Algorithm| {
        Ok(DomainKey {
            selector: selector(known, algorithm, now),
            kind: algorithm.key_type().to_owned(),
            secret: STANDARD.encode(generator.private_key(algorithm)?),
            signs_from,
        })
    };
    [Algorithm::RsaSha256, Algorithm::Ed25519Sha256].into_iter().map(key).collect()
}

/// The kind and the day, such as `rsa-20261220`; with a number behind it when the domain has had one that day.
fn selector(known: &[DomainKey], algorithm: Algorithm, now: UnixMillis) -> String {
    let day = DateTime::from_timestamp_millis(i64::try_from(now).unwrap_or_default()).unwrap_or_default();
    let first = format!("{}-{}", algorithm.key_type(), day.format("%Y%m%d"));
    let is_free = |selector: &String| !known.iter().any(|key| key.selector == *selector);
    let later = (2..).map(|number: u32| format!("{first}-{number}"));
    std::iter::once(first.clone()).chain(later).find(is_free).unwrap_or(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_selector_is_never_used_twice() {
        let mut keys = Vec::new();
        for expected in ["rsa-20261220", "rsa-20261220-2", "rsa-20261220-3"] {
            let selector = selector(&keys, Algorithm::RsaSha256, 1_797_768_000_000);
            assert_eq!(selector, expected);
            keys.push(DomainKey { selector, kind: "rsa".into(), secret: String::new(), signs_from: 0 });
        }
    }
}
