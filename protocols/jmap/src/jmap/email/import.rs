//! Email/import (RFC 8621 section 4.8): messages out of blobs that a client has uploaded.

use super::create::NewEmail;
use super::set::{Answer, Of, check_state};
use crate::jmap::arguments::{check_account, read};
use crate::jmap::blob;
use crate::jmap::compose::Composition;
use crate::jmap::error::{MethodError, SetError};
use crate::jmap::exchange::{Created, Step};
use crate::jmap::ids::BlobId;
use crate::jmap::store::Store;
use crate::limits::jmap::OBJECTS_IN_SET_MAX;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    #[serde(default)]
    if_in_state: Option<String>,
    emails: BTreeMap<String, Map<String, Value>>,
}

pub fn import(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let arguments: Arguments = read(arguments)?;
    check_account(store, &arguments.account_id)?;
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
    properties: Map<String, Value>,
    created: &Created,
) -> Result<(NewEmail, Composition), SetError> {
    let (mut email, mut blob) = (NewEmail::default(), None);
    for (name, value) in properties {
        if name == "blobId" {
            blob = value.as_str().map(str::to_owned);
        } else {
            let unknown = || Err(SetError::invalid_properties([name.as_str()], "unknown import property"));
            email.take(&name, &value, created).unwrap_or_else(unknown)?;
        }
    }
    if email.mailboxes.is_empty() {
        return Err(SetError::invalid_properties(["mailboxIds"], "an Email must be in at least one mailbox"));
    }
    let id = blob.ok_or_else(|| SetError::invalid_properties(["blobId"], "blobId is required"))?;
    let source = match BlobId::parse(&id) {
        Some(blob) => blob::find(store, &blob).map_err(SetError::from)?,
        None => None,
    };
    let source = source.ok_or_else(|| SetError::blob_not_found(&id))?;
    let is_message = source.digest(store).map_err(MethodError::from)?.structure.root().is_some_and(|root| {
        // A header section and what is behind it: plain text without a field is no message.
        root.header.end > root.header.start
    });
    if !is_message {
        return Err(SetError::new("invalidEmail", "the blob is not a valid message"));
    }
    Ok((email, Composition::of(source)))
}
