//! Snoozed Emails: they wait in the mailbox Snoozed (RFC 9979 section 3.1) and return to the inbox at their time, which
//! `mail/flow/src/snooze/` does. The time is an object of the account with the Email's id; Email/set changes it by the property `snoozed`.

use super::email::facts::Facts;
use super::email::header::utc_date;
use super::error::{MethodError, SetError};
use super::mailbox::{self, SNOOZED_ROLE};
use super::object::refused;
use super::store::Store;
use chrono::DateTime;
use model::mailbox::MailboxCommand;
use model::mailbox::email::EmailId;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, ObjectResult, ObjectRow, object};
use model::{FolderId, ReadError, UnixMillis};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// When an Email returns, as it is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snooze {
    /// Its time.
    pub until: UnixMillis,
    /// Where it waits. Elsewhere it is not snoozed any more.
    pub mailbox: u64,
}

impl Snooze {
    /// The one in an object's row; `None` when it cannot be read.
    pub fn decode(row: &ObjectRow) -> Option<Snooze> {
        serde_json::from_slice(&row.value).ok()
    }

    /// Its value as an object.
    pub fn encode(&self) -> bytes::Bytes {
        serde_json::to_vec(self).unwrap_or_default().into()
    }

    /// Where it waits.
    pub fn folder(&self) -> FolderId {
        FolderId(self.mailbox)
    }
}

/// The id of the object that has an Email's time.
pub fn object_id(email: EmailId) -> Vec<u8> {
    email.to_string().into_bytes()
}

/// Reads [`object_id`].
pub fn parse_object_id(id: &[u8]) -> Option<EmailId> {
    EmailId::parse(std::str::from_utf8(id).ok()?)
}

/// The property `snoozed` of an Email: null unless it waits.
pub fn property(store: &dyn Store, email: EmailId, facts: &Facts) -> Result<Value, ReadError> {
    let row = object(store.rows(), store.account(), Kind::SNOOZE, &object_id(email))?;
    let snooze = row.as_ref().and_then(Snooze::decode).filter(|snooze| facts.mailboxes.contains(&snooze.folder()));
    Ok(snooze.map_or(Value::Null, |snooze| json!({ "until": utc_date((snooze.until / 1000) as i64) })))
}

/// Times that one Email/set changes. They are kept before the Emails move: a time without a snoozed Email does nothing.
#[derive(Default)]
pub struct Snoozes {
    /// The client's name for each Email.
    names: Vec<String>,
    changes: Vec<ObjectChange>,
}

impl Snoozes {
    /// Notes the new value of an Email's property.
    pub fn add(&mut self, store: &dyn Store, name: &str, email: EmailId, value: &Value) -> Result<(), SetError> {
        let id = object_id(email);
        let kept = object(store.rows(), store.account(), Kind::SNOOZE, &id).map_err(MethodError::from)?;
        let action = match (until("snoozed", value)?, kept) {
            (None, None) => return Ok(()),
            (None, Some(_)) => ObjectAction::Destroy,
            (Some(until), kept) => {
                let mailboxes = mailbox::all(store)?;
                let snoozed = mailboxes.iter().find(|mailbox| mailbox.role() == Some(SNOOZED_ROLE));
                let missing = || SetError::invalid_properties(["snoozed"], "no mailbox has the role snoozed");
                let snooze = Snooze { until, mailbox: snoozed.ok_or_else(missing)?.id.0 };
                let value = snooze.encode();
                match kept {
                    None => ObjectAction::Create(value),
                    Some(_) => ObjectAction::Update { value, unchanged_since: None },
                }
            }
        };
        self.push(name, ObjectChange { id, action });
        Ok(())
    }

    /// Notes the change of a time.
    pub fn push(&mut self, name: &str, change: ObjectChange) {
        self.names.push(name.to_owned());
        self.changes.push(change);
    }

    /// The command that keeps them; `None` when there are none.
    pub fn command(&mut self, store: &dyn Store) -> Option<MailboxCommand> {
        let changes = std::mem::take(&mut self.changes);
        let changes = ObjectChanges { kind: Kind::SNOOZE, if_in_state: None, changes };
        (!changes.changes.is_empty()).then(|| MailboxCommand::Objects { account: store.account(), changes })
    }

    /// Emails whose time could not be changed, with the reasons.
    pub fn failed(self, results: &[ObjectResult]) -> impl Iterator<Item = (String, SetError)> {
        let results: Vec<Option<SetError>> = results.iter().map(|result| refused(*result)).collect();
        self.names.into_iter().zip(results).filter_map(|(name, error)| Some((name, error?)))
    }
}

/// `{ "until": UTCDate }` or null.
pub(super) fn until(property: &'static str, value: &Value) -> Result<Option<UnixMillis>, SetError> {
    if value.is_null() {
        return Ok(None);
    }
    let members = value.as_object().filter(|members| members.len() == 1);
    let date = members.and_then(|members| DateTime::parse_from_rfc3339(members.get("until")?.as_str()?).ok());
    let time = date.and_then(|date| UnixMillis::try_from(date.timestamp_millis()).ok());
    let invalid = || SetError::invalid_properties([property], "must be null or { until: date }");
    time.map(Some).ok_or_else(invalid)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_a_date_and_nothing_else() {
        let until = |value: &Value| until("snoozed", value);
        assert_eq!(until(&Value::Null).unwrap(), None);
        assert_eq!(until(&json!({ "until": "1970-01-01T00:00:02Z" })).unwrap(), Some(2_000));
        for wrong in [json!({}), json!(true), json!({ "until": 7 }), json!({ "until": "1969-01-01T00:00:00Z" })] {
            assert!(until(&wrong).is_err(), "{wrong}");
        }
        let more = json!({ "until": "1970-01-01T00:00:02Z", "setKeywords": {} });
        assert!(until(&more).is_err());
    }
}
