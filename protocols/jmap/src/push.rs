//! States of an account's types, of whose changes clients are told (RFC 8620 section 7.1).

use super::calendar_states::{CalendarStates, TYPES as CALENDAR_TYPES};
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
        // Absent before the format has calendars, so that nodes of two releases read each other's event ids.
        let calendars = CalendarStates::of_owner(from, account)?;
        if calendars != CalendarStates::default() {
            states.extend(calendars.by_type());
        }
        Ok(States::of(states))
    }

    fn of(states: impl IntoIterator<Item = (&'static str, u64)>) -> States {
        States(states.into_iter().map(|(name, state)| (Cow::Borrowed(name), state)).collect())
    }

    /// Those of calendars come last: an event id from before the account had any lacks them.
    fn in_order(&self) -> Vec<(&str, u64)> {
        let mut states = Vec::from_iter(self.0.iter().map(|(name, state)| (&**name, *state)));
        states.sort_by_key(|(name, _)| CALENDAR_TYPES.contains(name));
        states
    }

    /// Those that differ from earlier ones, as clients see them.
    pub fn since(&self, earlier: &States) -> BTreeMap<String, String> {
        let changed = self.0.iter().filter(|(name, state)| earlier.0.get(*name) != Some(state));
        changed.map(|(name, state)| (name.to_string(), state.to_string())).collect()
    }

    /// Reads what `Display` writes; a client that missed events names the last one.
    pub fn parse(&self, text: &str) -> Option<States> {
        let states = text.split('.').map(|state| state.parse().ok()).collect::<Option<Vec<u64>>>()?;
        let names = Vec::from_iter(self.in_order().into_iter().map(|(name, _)| name));
        let lacks_only_calendars = names.get(states.len()..)? == CALENDAR_TYPES;
        let is_whole = states.len() == names.len() || lacks_only_calendars;
        is_whole.then(|| States(names.into_iter().map(|name| Cow::Owned(name.to_owned())).zip(states).collect()))
    }
}

/// The StateChange object for a push subscription (RFC 8620 section 7.1).
pub fn state_change(account: AccountId, changed: &BTreeMap<String, String>) -> String {
    json!({ "@type": "StateChange", "changed": { ids::account(account): changed } }).to_string()
}

impl fmt::Display for States {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, (_, state)) in self.in_order().into_iter().enumerate() {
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

    #[test]
    fn an_event_from_before_the_first_calendar_is_resumed() {
        let old = States::of([("A", 1), ("Email", 2)]);
        let new = States::of([("A", 1), ("Calendar", 0), ("CalendarEvent", 4), ("Email", 3)]);
        assert_eq!(new.parse(&old.to_string()), Some(old));
        assert_eq!(new.parse(&new.to_string()), Some(new));
    }
}
