//! How Sieve scripts are kept: objects of the account, as JSON like those of other JMAP types.

use model::mailbox::journal::Kind;
use model::mailbox::object::objects;
use model::{AccountId, Read, ReadError};
use protocols_jmap::limits::jmap::SIEVE_SCRIPTS_MAX;
use serde::{Deserialize, Serialize};

/// A script of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoredScript {
    /// Its name, unique in the account.
    pub name: String,
    /// Whether it filters new mail; at most one does.
    #[serde(default)]
    pub is_active: bool,
    /// Its text.
    pub text: String,
}

/// All scripts of an account with their ids. Objects that a later release wrote otherwise are left out.
///
/// # Errors
/// When a row cannot be read.
pub fn scripts(from: &dyn Read, account: AccountId) -> Result<Vec<(Vec<u8>, StoredScript)>, ReadError> {
    let rows = objects(from, account, Kind::SIEVE_SCRIPT, None, SIEVE_SCRIPTS_MAX)?;
    Ok(rows.into_iter().filter_map(|(id, row)| Some((id, serde_json::from_slice(&row.value).ok()?))).collect())
}
