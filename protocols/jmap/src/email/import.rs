//! Email/import (RFC 8621 section 4.8): messages out of blobs that a client has uploaded.

use super::create::NewEmail;
use super::parse::{beginning, is_message};
use super::set::{Answer, Of, check_mailboxes, check_state};
use crate::arguments::read_for;
use crate::blob;
use crate::compose::Composition;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Step};
use crate::ids::BlobId;
use crate::limits::jmap::OBJECTS_IN_SET_MAX;
use crate::properties::Invalid;
use crate::store::Store;
use protocols_base::mime::{SentDate, fields};
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    if_in_state: Option<String>,
    emails: BTreeMap<String, Map<String, Value>>,
}

pub fn import(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let arguments: Arguments = read_for(store, arguments)?;
    if arguments.emails.len() > OBJECTS_IN_SET_MAX {
        let text = format!("a request is limited to {OBJECTS_IN_SET_MAX} Emails");
        return Err(MethodError::new("requestTooLarge", text));
    }
    let (old_state, if_in_state) = check_state(store, arguments.if_in_state.as_deref())?;
    let mut answer = Answer { account_id: arguments.account_id, old_state, is_import: true, ..Answer::default() };
    let mut new = Vec::new();
    for (name, properties) in arguments.emails {
        match one(store, properties, created) {
            Ok((email, composition)) => new.push((name, email, composition)),
            Err(error) => drop(answer.not_created.insert(name, error.to_json())),
        }
    }
    Ok(answer.carry_out(store, if_in_state, new, Vec::<Of>::new(), Vec::new()))
}

fn one(
    store: &dyn Store,
    mut properties: Map<String, Value>,
    created: &Created,
) -> Result<(NewEmail, Composition), SetError> {
    let mut invalid = Invalid::of_create(&mut properties, &["blobId", "mailboxIds", "keywords", "receivedAt"]);
    let mut email = NewEmail::read(&mut properties, created, &mut invalid);
    check_mailboxes(store, &email.mailboxes, &mut invalid);
    let id = properties.get("blobId").and_then(Value::as_str).and_then(BlobId::parse);
    let source = id.map(|id| blob::find(store, &id)).transpose()?.flatten();
    let source = source.ok_or_else(|| SetError::invalid_properties(["blobId"], "no such blob"));
    invalid.check(source.clone());
    invalid.finish()?;
    let source = source?;
    let start = source.open(store).and_then(|mut content| beginning(&mut content)).map_err(MethodError::from)?;
    if !is_message(&start) {
        return Err(SetError::new("invalidEmail", "the blob is not a valid message"));
    }
    email.received = email.received.or_else(|| last_received(&start));
    Ok((email, Composition::of(source)))
}

/// The time of the most recent Received field, in UTC seconds.
fn last_received(header: &[u8]) -> Option<i64> {
    let field = fields(header).find(|field| field.is("Received"))?;
    Some(SentDate::parse(field.value.rsplit(|octet| *octet == b';').next()?)?.utc_seconds)
}
