//! Which keys sign a message, by the domain of its author. Parsed keys are kept, since parsing one takes longer than signing.

use super::keys::{DomainKey, KeyState, parse, states};
use crate::directory::routing::Signing;
use crate::directory::{Directory, normalise_domain};
use crate::limits::DKIM_DOMAINS_REMEMBERED_MAX;
use crate::live::Live;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use model::directory::registry;
use model::{ReadError, UnixMillis};
use parking_lot::Mutex;
use protocols_auth::authentication::finds_chain_good;
use protocols_auth::dkim::{Algorithm, KeyError, Signatory, SigningKey, Unsigned};
use std::collections::HashMap;
use std::sync::Arc;

/// The keys of all local domains. Clones share what is parsed.
#[derive(Clone)]
pub struct SigningKeys {
    pub(super) directory: Directory,
    parsed: Arc<Mutex<HashMap<String, Arc<Parsed>>>>,
    /// Whether mail that is led on gets an ARC set.
    pub(super) seals: Live<bool>,
}

/// The keys of a domain as its setting has them.
struct Parsed {
    setting: String,
    keys: Vec<DomainKey>,
    /// Pairwise with `keys`; `None` for one that this release cannot use.
    pairs: Vec<Option<SigningKey>>,
}

/// What signs a message.
pub(super) struct Signers {
    /// In A-labels, for `d=`.
    domain: String,
    parsed: Arc<Parsed>,
}

impl SigningKeys {
    /// Those in this directory.
    pub fn new(directory: Directory) -> SigningKeys {
        SigningKeys { directory, parsed: Arc::default(), seals: false.into() }
    }

    /// The same, and whether mail of other hosts that is led on gets an ARC set (RFC 8617).
    pub fn sealing(self, seals: Live<bool>) -> SigningKeys {
        SigningKeys { seals, ..self }
    }

    /// The keys for a message whose author is at `domain`: those of the domain itself, or, `or_above`, of the nearest local domain
    /// above it, which suffices for relaxed alignment (RFC 9989 section 4.4.1). `None` when there is no such domain with keys.
    pub(super) fn find(&self, domain: &str, or_above: bool) -> Result<Option<Signers>, ReadError> {
        let Ok(mut domain) = normalise_domain(domain) else { return Ok(None) };
        loop {
            if self.directory.is_local_domain(&domain)?
                && let Some(parsed) = self.of(&domain)?
                && let Ok(domain) = idna::domain_to_ascii(&domain)
            {
                return Ok(Some(Signers { domain, parsed }));
            }
            match domain.split_once('.') {
                Some((_, above)) if or_above => domain = above.to_owned(),
                _ => return Ok(None),
            }
        }
    }

    fn of(&self, domain: &str) -> Result<Option<Arc<Parsed>>, ReadError> {
        let Some(setting) = self.directory.setting(&registry::DKIM_KEYS.of(domain))? else { return Ok(None) };
        if let Some(known) = self.parsed.lock().get(domain).filter(|known| known.setting == setting) {
            return Ok(Some(Arc::clone(known)));
        }
        let keys = parse(Some(&setting))?;
        let pairs = keys.iter().map(|key| usable(domain, key)).collect();
        let new = Arc::new(Parsed { setting, keys, pairs });
        let mut parsed = self.parsed.lock();
        if parsed.len() >= DKIM_DOMAINS_REMEMBERED_MAX {
            parsed.clear();
        }
        parsed.insert(domain.to_owned(), Arc::clone(&new));
        Ok(Some(new))
    }
}

fn usable(domain: &str, key: &DomainKey) -> Option<SigningKey> {
    let algorithm = [Algorithm::RsaSha256, Algorithm::Ed25519Sha256].into_iter().find(|one| one.key_type() == key.kind);
    let pair = algorithm.and_then(|one| SigningKey::new(one, &STANDARD.decode(&key.secret).ok()?).ok());
    if pair.is_none() {
        tracing::error!(domain, selector = key.selector, "unusable DKIM key");
    }
    pair
}

impl Signers {
    /// One DKIM-Signature field for each key that signs now.
    pub(super) fn sign(&self, message: &Unsigned, keys: Signing, now: UnixMillis) -> String {
        self.signing(now)
            .filter(|by| keys == Signing::All || by.key.algorithm() == Algorithm::RsaSha256)
            .take(if keys == Signing::All { usize::MAX } else { 1 })
            .map(|by| message.sign(by.key, by.domain, by.selector, by.now).unwrap_or_else(|error| unsigned(&by, error)))
            .collect()
    }

    /// An ARC set with the results that this cluster has found. Its signatures are made with RSA, which every verifier knows.
    pub(super) fn seal(&self, message: &Unsigned, results: &str, now: UnixMillis) -> String {
        let Some(by) = self.signing(now).find(|by| by.key.algorithm() == Algorithm::RsaSha256) else {
            return String::new();
        };
        message
            .seal(results, finds_chain_good(results), &by)
            .map_or_else(|error| unsigned(&by, error), Option::unwrap_or_default)
    }

    fn signing(&self, now: UnixMillis) -> impl Iterator<Item = Signatory<'_>> {
        let Parsed { keys, pairs, .. } = &*self.parsed;
        let signing = keys.iter().zip(pairs).zip(states(keys, now)).filter(|(_, state)| *state == KeyState::Signing);
        signing.filter_map(move |((key, pair), _)| {
            Some(Signatory { key: pair.as_ref()?, domain: &self.domain, selector: &key.selector, now: now / 1000 })
        })
    }
}

fn unsigned(by: &Signatory<'_>, error: KeyError) -> String {
    tracing::error!(domain = by.domain, selector = by.selector, %error, "DKIM signing failed");
    String::new()
}
