//! States of an account's types, of whose changes clients are told (RFC 8620 section 7.1).

use super::ids;
use super::quota::Usage;
use model::mailbox::journal::{self, Kind};
use model::mailbox::lookup;
use model::{AccountId, Read, ReadError};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

/// The state of each type.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct States(BTreeMap<Cow<'static, str>, u64>);

impl States {
    /// Reads them; empty while the account is not indexed.
    ///
    /// # Errors
    /// When rows cannot be read.
    pub fn read(from: &dyn Read, account: AccountId) -> Result<States, ReadError> {
        let Some(index) = lookup::index(from, account)? else { return Ok(States::default()) };
        let mut states = BTreeMap::from([
            ("Email", index.emails),
            ("Mailbox", index.mailboxes),
            ("Thread", index.threads),
            // RFC 8621 section 1.5: changes when Emails arrive, and not when they are read.
            ("EmailDelivery", index.threads),
        ]);
        for (kind, name) in Kind::pushed() {
            states.insert(name, journal::kind(from, account, kind)?.state);
        }
        states.insert("Quota", Usage::read(from, account)?.state());
        Ok(States::of(states))
    }

    fn of(states: impl IntoIterator<Item = (&'static str, u64)>) -> States {
        States(states.into_iter().map(|(name, state)| (Cow::Borrowed(name), state)).collect())
    }

    /// Those that differ from earlier ones, as clients see them.
    pub fn since(&self, earlier: &States) -> BTreeMap<String, String> {
        let changed = self.0.iter().filter(|(name, state)| earlier.0.get(*name) != Some(state));
        changed.map(|(name, state)| (name.to_string(), state.to_string())).collect()
    }

    /// Reads what `Display` writes; a client that missed events names the last one.
    pub fn parse(&self, text: &str) -> Option<States> {
        let states = text.split('.').map(|state| state.parse().ok()).collect::<Option<Vec<u64>>>()?;
        (states.len() == self.0.len()).then(|| States(self.0.keys().cloned().zip(states).collect()))
    }
}

/// The StateChange object for a push subscription (RFC 8620 section 7.1).
pub fn state_change(account: AccountId, changed: &BTreeMap<String, String>) -> String {
    json!({ "@type": "StateChange", "changed": { ids::account(account): changed } }).to_string()
}

impl fmt::Display for States {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, state) in self.0.values().enumerate() {
            write!(out, "{}{state}", if at == 0 { "" } else { "." })?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_changed_since_an_event_is_known() {
        let (old, new) = (States::of([("A", 1), ("B", 2)]), States::of([("A", 1), ("B", 3)]));
        assert_eq!(new.since(&old), BTreeMap::from([("B".to_owned(), "3".to_owned())]));
        assert_eq!(new.parse(&old.to_string()), Some(old));
        assert_eq!((new.parse("1"), new.parse("1.x")), (None, None));
    }
}
