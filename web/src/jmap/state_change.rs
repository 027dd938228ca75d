//! StateChange objects (RFC 8620 section 7.1) for event streams and WebSockets.

use mail_api::mail::StateChange;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// The data types whose changes a client wants; `None` for all.
pub struct Types(pub Option<Vec<String>>);

impl Types {
    /// The members of the object for a change; `None` when no wanted type changed.
    pub fn of(&self, account: String, changed: BTreeMap<String, String>) -> Option<Map<String, Value>> {
        let is_wanted = |name: &String| self.0.as_ref().is_none_or(|types| types.contains(name));
        let changed: BTreeMap<_, _> = changed.into_iter().filter(|(name, _)| is_wanted(name)).collect();
        let members = [("@type", json!("StateChange")), ("changed", json!({ account: changed }))];
        (!changed.is_empty()).then(|| members.map(|(name, value)| (name.to_owned(), value)).into_iter().collect())
    }

    /// The message of a WebSocket for a change; the id of the change is its `pushState` (RFC 8887 section 4.3.5.1).
    pub fn message(&self, change: StateChange) -> Option<String> {
        let mut members = self.of(change.account, change.changed)?;
        members.insert("pushState".to_owned(), json!(change.id));
        Some(Value::Object(members).to_string())
    }

    /// The server-sent event for a change.
    pub fn event(&self, change: StateChange) -> Option<String> {
        let data = Value::Object(self.of(change.account, change.changed)?);
        Some(format!("id: {}\nevent: state\ndata: {data}\n\n", change.id))
    }
}
