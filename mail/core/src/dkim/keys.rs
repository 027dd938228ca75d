//! The keys of a domain, which are one setting of the directory, and what each of them is for at a time. Pure but for reading.

use crate::directory::Directory;
use crate::limits::{DKIM_KEYS_KEPT_MAX, DKIM_RECORD_KEPT_MS};
use crate::time::is_far_ahead;
use model::directory::DirectoryCommand;
use model::directory::registry;
use model::{ReadError, UnixMillis};
use serde::{Deserialize, Serialize};

/// A key of a domain. A field is only ever added with a default.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct DomainKey {
    /// Its name below `_domainkey`; a domain never has two with the same.
    pub selector: String,
    /// `rsa` or `ed25519`.
    pub kind: String,
    /// The private key in base64, as [`protocols_auth::dkim::SigningKey::new`] takes it.
    pub secret: String,
    /// From then on it signs, until a later one of its kind does.
    pub signs_from: UnixMillis,
}

/// [`DomainKey::signs_from`] of a key that gets its time once its record is found in the DNS.
pub const UNPUBLISHED: UnixMillis = UnixMillis::MAX;

/// Keeps the secret out of logs (invariant I14).
impl std::fmt::Debug for DomainKey {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "DomainKey({}, {}, from {})", self.selector, self.kind, self.signs_from)
    }
}

/// What a key is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyState {
    /// Its record is to be published; it signs from its time on.
    Waiting,
    /// It signs.
    Signing,
    /// Another one signs. Its record must stay until then, for messages on their way.
    Retired(UnixMillis),
}

/// The state of each key.
pub fn states(keys: &[DomainKey], now: UnixMillis) -> Vec<KeyState> {
    let state = |key: &DomainKey| {
        let is_later =
            |other: &&DomainKey| other.kind == key.kind && other.signs_from > key.signs_from && other.signs_from <= now;
        let successor = keys.iter().filter(is_later).map(|other| other.signs_from).min();
        match successor {
            Some(since) => KeyState::Retired(since.saturating_add(DKIM_RECORD_KEPT_MS)),
            None if key.signs_from > now => KeyState::Waiting,
            None => KeyState::Signing,
        }
    };
    keys.iter().map(state).collect()
}

/// The keys that stay when new ones are made: those that sign, and the latest that did while their records are needed.
pub fn kept(keys: &[DomainKey], now: UnixMillis) -> Vec<DomainKey> {
    let stays = |state: &KeyState| match state {
        KeyState::Signing => true,
        KeyState::Retired(until) => *until > now,
        KeyState::Waiting => false,
    };
    let mut kept: Vec<DomainKey> =
        keys.iter().zip(states(keys, now)).filter(|(_, state)| stays(state)).map(|(key, _)| key.clone()).collect();
    // They are in the order in which they were made.
    kept.drain(..kept.len().saturating_sub(DKIM_KEYS_KEPT_MAX));
    kept
}

/// If even the first keys of a domain sign only far after `now`: all keys, earlier by that much.
pub fn corrected(keys: &[DomainKey], now: UnixMillis) -> Option<Vec<DomainKey>> {
    let first = keys.iter().map(|key| key.signs_from).min()?;
    let correct = |key: &DomainKey| match key.signs_from {
        UNPUBLISHED => key.clone(),
        from => DomainKey { signs_from: now + (from - first), ..key.clone() },
    };
    (first != UNPUBLISHED && is_far_ahead(first, now)).then(|| keys.iter().map(correct).collect())
}

/// The keys of a domain, whose name is normalised; none before they are made.
///
/// # Errors
/// When the directory cannot be read.
pub fn read(directory: &Directory, domain: &str) -> Result<Vec<DomainKey>, ReadError> {
    parse(directory.setting(&registry::DKIM_KEYS.of(domain))?.as_deref())
}

/// The command that replaces the keys of a domain; no keys: forgets them.
///
/// # Errors
/// Never; the encoding cannot fail for these types.
pub fn store(domain: &str, keys: &[DomainKey]) -> Result<DirectoryCommand, serde_json::Error> {
    let value = if keys.is_empty() { None } else { Some(serde_json::to_string(keys)?.into()) };
    Ok(DirectoryCommand::SetSetting { name: registry::DKIM_KEYS.of(domain), value })
}

pub(super) fn parse(value: Option<&str>) -> Result<Vec<DomainKey>, ReadError> {
    // The value is not repeated in the error: it holds secrets.
    let parsed = |text| serde_json::from_str(text).map_err(|_| ReadError("the domain's DKIM keys are corrupt".into()));
    value.map_or_else(|| Ok(Vec::new()), parsed)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(selector: &str, kind: &str, signs_from: UnixMillis) -> DomainKey {
        DomainKey { selector: selector.into(), kind: kind.into(), secret: "c2VjcmV0".into(), signs_from }
    }

    #[test]
    fn a_new_key_waits_then_signs_and_the_old_record_stays_for_a_while() {
        let keys = [key("a", "rsa", 10), key("b", "ed25519", 10), key("c", "rsa", 500)];
        assert_eq!(states(&keys, 20), [KeyState::Signing, KeyState::Signing, KeyState::Waiting]);
        let until = 500 + DKIM_RECORD_KEPT_MS;
        assert_eq!(states(&keys, 500), [KeyState::Retired(until), KeyState::Signing, KeyState::Signing]);
        assert_eq!(kept(&keys, until - 1).len(), 3);
        assert_eq!(kept(&keys, until), [keys[1].clone(), keys[2].clone()]);
        assert_eq!(kept(&keys, 20), [keys[0].clone(), keys[1].clone()]);
        let many: Vec<_> = (0..100).map(|at| key(&at.to_string(), "rsa", at)).collect();
        assert_eq!(kept(&many, 100), many[100 - DKIM_KEYS_KEPT_MAX..]);
    }

    #[test]
    fn keys_of_a_clock_that_was_ahead_sign_at_once_and_keep_their_overlap() {
        const DAY: u64 = 86_400_000;
        let keys = |first| [key("a", "rsa", first), key("b", "rsa", first + DAY), key("c", "rsa", UNPUBLISHED)];
        assert_eq!(corrected(&keys(60 * DAY), DAY).unwrap(), keys(DAY));
        assert_eq!(corrected(&keys(DAY), DAY), None);
        assert_eq!(corrected(&keys(DAY)[2..], DAY), None);
    }

    #[test]
    fn keys_are_never_printed_i14() {
        assert!(!format!("{:?}", key("a", "rsa", 1)).contains("c2Vj"));
        let damaged = parse(Some("[{\"secret\":\"c2VjcmV0\"}")).unwrap_err();
        assert!(!format!("{damaged:?}").contains("c2Vj"));
        let stored = store("x.example", &[key("a", "rsa", 1)]).unwrap();
        let DirectoryCommand::SetSetting { value, .. } = stored else { panic!() };
        assert!(!format!("{value:?}").contains("c2Vj"));
        let value = value.map(|value| value.0);
        assert_eq!(parse(value.as_deref()).unwrap(), [key("a", "rsa", 1)]);
    }
}
