//! The latest error of each Sieve script at a delivery. It is an object of the account with the script's id, which
//! `mail/flow/src/scripts/failures.rs` writes. SieveFailure/get is an extension of this server: RFC 9661 has no way to show it.

use super::{Scripts, all_of, content, state_of, text};
use crate::arguments::read_for;
use crate::email::header::utc_date;
use crate::error::MethodError;
use crate::limits::jmap::SIEVE_SCRIPTS_MAX;
use crate::standard::{self, Get, Wanted};
use crate::store::Store;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectRow, objects};
use model::{AccountId, Read, ReadError, UnixMillis};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

/// An error that ended a run of a script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SieveFailure {
    /// The text of the script at that time, as a blob id.
    pub blob_id: String,
    /// When it happened.
    pub failed_at: UnixMillis,
    /// The message that was delivered, by the id that logs and `Received` have.
    pub message_id: String,
    /// The line of the script; the first one is 1.
    pub line: u32,
    /// A sentence for the script's author.
    pub description: String,
}

impl SieveFailure {
    /// The failure in an object's row; `None` when a later release wrote it otherwise.
    pub fn decode(row: &ObjectRow) -> Option<SieveFailure> {
        serde_json::from_slice(&row.value).ok()
    }

    /// Its value as an object.
    pub fn encode(&self) -> bytes::Bytes {
        serde_json::to_vec(self).unwrap_or_default().into()
    }
}

/// The blob id of a script's text.
pub fn text_id(text: &str) -> String {
    content::blob_id(text)
}

/// Names of scripts and their failures, by the scripts' ids. A script that was changed since has none.
///
/// # Errors
/// When a row cannot be read.
pub fn failures(rows: &dyn Read, account: AccountId) -> Result<Vec<(String, String, SieveFailure)>, ReadError> {
    let kept = objects(rows, account, Kind::SIEVE_FAILURE, None, SIEVE_SCRIPTS_MAX)?;
    // Most accounts have none, and scripts are large.
    let scripts = if kept.is_empty() { Scripts::new() } else { all_of(rows, account)? };
    let current = |(id, row): (Vec<u8>, ObjectRow)| {
        let (id, failure) = (String::from_utf8(id).ok()?, SieveFailure::decode(&row)?);
        let script = scripts.get(&id).filter(|script| text_id(text(script, "text")) == failure.blob_id)?;
        Some((id, text(script, "name").to_owned(), failure))
    };
    Ok(kept.into_iter().filter_map(current).collect())
}

/// SieveFailure/get.
pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read_for(store, arguments)?;
    let known = ["id", "blobId", "failedAt", "messageId", "line", "description"];
    let wanted = Wanted::new(arguments.properties, &known)?;
    let (rows, account) = (store.rows(), store.account());
    // A change of a script may end its failure.
    let state = state_of(rows, account, Kind::SIEVE_SCRIPT)?.max(state_of(rows, account, Kind::SIEVE_FAILURE)?);
    let ids = arguments.ids.map(standard::ids).transpose()?;
    let (mut list, mut found) = (Vec::new(), Vec::new());
    for (id, _, failure) in failures(rows, account)? {
        if ids.as_ref().is_some_and(|ids| !ids.contains(&id)) {
            continue;
        }
        let SieveFailure { blob_id, failed_at, message_id, line, description } = failure;
        let failed_at = utc_date(i64::try_from(failed_at / 1000).unwrap_or_default());
        list.push(wanted.of(json!({
            "id": id, "blobId": blob_id, "failedAt": failed_at, "messageId": message_id, "line": line,
            "description": description,
        })));
        found.push(id);
    }
    let not_found = ids.unwrap_or_default().into_iter().filter(|id| !found.contains(id)).collect();
    Ok(standard::got(&arguments.account_id, &state.to_string(), list, not_found))
}
