//! Blob/lookup (RFC 9404 section 4.3): the Email that a blob is part of, with its thread and mailboxes.

use crate::arguments::{check_account, read};
use crate::capability::Capability;
use crate::email::facts;
use crate::error::MethodError;
use crate::ids::{self, BlobId, BlobOf};
use crate::store::Store;
use crate::{blob, standard};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

/// `supportedTypeNames`.
pub const TYPES: [&str; 3] = ["Email", "Mailbox", "Thread"];

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    type_names: BTreeSet<String>,
    ids: Vec<String>,
}

/// A blob that is hidden or does not exist matches nothing, so that a client cannot distinguish them.
pub fn lookup(store: &dyn Store, arguments: Map<String, Value>, using: &[Capability]) -> Result<Value, MethodError> {
    let Arguments { account_id, type_names, ids } = read(arguments)?;
    check_account(store, &account_id)?;
    let is_known = |name: &str| TYPES.contains(&name) && using.contains(&Capability::Mail);
    if let Some(name) = type_names.iter().find(|name| !is_known(name)) {
        return Err(MethodError::new("unknownDataType", format!("unknown type {name} for the capabilities in using")));
    }
    let mut list = Vec::new();
    for id in standard::ids(ids)? {
        let mut found = None;
        if let Some(blob) = BlobId::parse(&id)
            && let BlobOf::Email(email) = blob.of
            && blob::find(store, &blob)?.is_some()
        {
            found = facts::find(store, email)?;
        }
        let matches = |name: &str| match (&found, name) {
            (None, _) => Vec::new(),
            (Some((email, _)), "Email") => vec![email.id.to_string()],
            (Some((email, _)), "Thread") => vec![email.thread.to_string()],
            (Some((_, facts)), _) => facts.mailboxes.iter().copied().map(ids::mailbox).collect(),
        };
        let matched: Value = type_names.iter().map(|name| (name.as_str(), matches(name))).collect();
        list.push(json!({ "id": id, "matchedIds": matched }));
    }
    Ok(json!({ "accountId": account_id, "list": list, "notFound": [] }))
}
