//! The vacation reply of an account: the one that its owner sets in the webmail (RFC 8621 section 8).

use super::accounts::owner;
use super::jmap_objects::{Object, Properties};
use crate::admin::Admin;
use crate::limits::admin::{VACATION_SUBJECT_BYTES_MAX, VACATION_TEXT_BYTES_MAX};
use chrono::DateTime;
use mail_api::admin::{AdminError, Vacation};
use mail_api::execute;
use mail_core::time::rfc3339;
use model::UnixMillis;
use model::mailbox::journal::Kind;
use serde_json::{Value, json};

execute! { admin: Admin;
    VacationShow { address } => show(admin, &address).await,
    VacationSet { address, vacation } => set(admin, &address, vacation).await,
}

pub(in crate::admin) async fn show(admin: &Admin, address: &str) -> Result<Vacation, AdminError> {
    Ok(shown(&object(admin, address)?.get().await?))
}

async fn set(admin: &Admin, address: &str, new: Option<Vacation>) -> Result<Vacation, AdminError> {
    let (object, now) = (object(admin, address)?, admin.services.clock.now());
    let changes = match new {
        Some(new) => checked(&merged(new, shown(&object.get().await?), now), now).map_err(AdminError::refused)?,
        None => json!({ "isEnabled": false }),
    };
    store(admin, address, &changes).await
}

/// The properties of a reply that has no end, and keeps nothing of an earlier one.
pub(in crate::admin) fn endless(admin: &Admin, text: &str) -> Result<Value, AdminError> {
    let reply = Vacation { enabled: true, text: Some(text.to_owned()), ..Vacation::default() };
    checked(&reply, admin.services.clock.now()).map_err(AdminError::refused)
}

pub(in crate::admin) async fn store(admin: &Admin, address: &str, changes: &Value) -> Result<Vacation, AdminError> {
    let edit = |stored: &mut Properties| stored.extend(changes.as_object().cloned().unwrap_or_default());
    Ok(shown(&object(admin, address)?.edit(edit).await?))
}

fn object<'a>(admin: &'a Admin, address: &str) -> Result<Object<'a>, AdminError> {
    Ok(Object { admin, owner: owner(admin, address)?, kind: Kind::VACATION, id: "singleton" })
}

/// A correction keeps the rest of a vacation. Of one that is over, only the text is used again.
fn merged(new: Vacation, old: Vacation, now: UnixMillis) -> Vacation {
    let text = new.text.or(old.text);
    if !old.enabled || old.until.as_deref().is_some_and(|until| millis(until).is_ok_and(|until| until <= now)) {
        return Vacation { text, ..new };
    }
    let (from, until, subject) = (new.from.or(old.from), new.until.or(old.until), new.subject.or(old.subject));
    Vacation { enabled: new.enabled, from, until, subject, text }
}

fn checked(new: &Vacation, now: UnixMillis) -> Result<Value, String> {
    let (from, until) = (new.from.as_deref().map(millis).transpose()?, new.until.as_deref().map(millis).transpose()?);
    if until.is_some_and(|until| until <= now.max(from.unwrap_or(0))) {
        return Err("the vacation must end in the future, and after it begins".to_owned());
    }
    let (subject, text) = (new.subject.as_deref().unwrap_or_default(), new.text.as_deref().unwrap_or_default());
    if subject.len() > VACATION_SUBJECT_BYTES_MAX || subject.contains(char::is_control) {
        return Err(format!("the subject must be one line of at most {VACATION_SUBJECT_BYTES_MAX} bytes"));
    }
    if text.len() > VACATION_TEXT_BYTES_MAX || text.trim().is_empty() {
        return Err(format!("the reply needs a text, of at most {VACATION_TEXT_BYTES_MAX} bytes"));
    }
    Ok(json!({
        "isEnabled": new.enabled, "fromDate": from.map(rfc3339), "toDate": until.map(rfc3339),
        "subject": Some(subject).filter(|subject| !subject.is_empty()), "textBody": text, "htmlBody": null,
    }))
}

fn millis(time: &str) -> Result<UnixMillis, String> {
    let millis = DateTime::parse_from_rfc3339(time).ok().and_then(|time| time.timestamp_millis().try_into().ok());
    millis.ok_or_else(|| format!("{time:?}: expected a time as in RFC 3339"))
}

fn shown(stored: &Properties) -> Vacation {
    let text = |name| stored.get(name).and_then(Value::as_str).map(str::to_owned);
    Vacation {
        enabled: stored.get("isEnabled") == Some(&Value::Bool(true)),
        from: text("fromDate"),
        until: text("toDate"),
        subject: text("subject"),
        text: text("textBody"),
    }
}
