//! Reminders of sent Emails that nobody answers, which `mail/flow/src/snooze/` carries out. The time is kept like that
//! of a snooze, under another id; Email/set changes it by the property `remind`.
//!
//! A reminder is pending while its Email has [`AWAITING`]. The entry that brings the Email to the inbox removes that
//! keyword, so it comes once.

use super::email::facts::{self, Facts};
use super::email::header::utc_date;
use super::error::{MethodError, SetError};
use super::snooze::{self, Snooze};
use super::store::Store;
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, Patch};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, object};
use model::mailbox::row::NO_FOLDER;
use model::{AccountId, Read, ReadError};
use serde_json::{Value, json};

/// The property of an Email.
pub const PROPERTY: &str = "remind";
/// The keyword of an Email with a pending reminder.
pub const AWAITING: &str = "$awaitinganswer";
/// The keyword of an Email that a reminder has brought to the inbox.
pub const UNANSWERED: &str = "$unanswered";
/// No Email's id begins with it.
const ID_PREFIX: &[u8] = b"?";

/// The id of the object that has the time of an Email's reminder.
pub fn object_id(email: EmailId) -> Vec<u8> {
    [ID_PREFIX, snooze::object_id(email).as_slice()].concat()
}

/// Reads [`object_id`].
pub fn parse_object_id(id: &[u8]) -> Option<EmailId> {
    snooze::parse_object_id(id.strip_prefix(ID_PREFIX)?)
}

/// Whether the Email exists and has [`AWAITING`].
///
/// # Errors
/// When rows cannot be read.
pub fn is_pending(rows: &dyn Read, account: AccountId, id: EmailId) -> Result<bool, ReadError> {
    Ok(facts::read(rows, account, None, id)?.is_some_and(|(_, facts)| facts.keywords.contains(AWAITING)))
}

/// The property: null unless a reminder is pending, and for guests.
pub(super) fn property(store: &dyn Store, email: EmailId, facts: &Facts) -> Result<Value, ReadError> {
    if store.guest().is_some() || !facts.keywords.contains(AWAITING) {
        return Ok(Value::Null);
    }
    let row = object(store.rows(), store.account(), Kind::SNOOZE, &object_id(email))?;
    let time = row.as_ref().and_then(Snooze::decode);
    Ok(time.map_or(Value::Null, |time| json!({ "until": utc_date((time.until / 1000) as i64) })))
}

/// Adds the keywords for a new value of the property to `change`, and returns the change of the time.
pub(super) fn set(
    store: &dyn Store,
    email: EmailId,
    value: &Value,
    change: &mut EmailChange,
) -> Result<Option<ObjectChange>, SetError> {
    let until = snooze::until(PROPERTY, value)?;
    match (until, store.guest()) {
        (None, Some(_)) => return Ok(None),
        (Some(_), Some(_)) => return Err(SetError::new("forbidden", "only the owner may set a reminder")),
        _ => {}
    }
    if let EmailChange::Update { keywords, .. } = change {
        set_keyword(keywords, AWAITING, until.is_some());
        if until.is_some() {
            set_keyword(keywords, UNANSWERED, false);
        }
    }
    let id = object_id(email);
    let kept = object(store.rows(), store.account(), Kind::SNOOZE, &id).map_err(MethodError::from)?;
    let action = match (until.map(|until| Snooze { until, mailbox: NO_FOLDER.0 }.encode()), kept) {
        (None, None) => return Ok(None),
        (None, Some(_)) => ObjectAction::Destroy,
        (Some(value), None) => ObjectAction::Create(value),
        (Some(value), Some(_)) => ObjectAction::Update { value, unchanged_since: None },
    };
    Ok(Some(ObjectChange { id, action }))
}

fn set_keyword(patch: &mut Patch<String>, keyword: &str, is_set: bool) {
    if let Patch::Change { remove, .. } = patch {
        remove.retain(|name| name != keyword);
        remove.extend((!is_set).then(|| keyword.to_owned()));
    }
    let (Patch::Replace(add) | Patch::Change { add, .. }) = patch;
    add.retain(|name| name != keyword);
    add.extend(is_set.then(|| keyword.to_owned()));
}
