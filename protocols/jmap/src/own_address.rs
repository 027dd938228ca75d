//! OwnAddress/get, an extension of this server: the addresses that stand for the user, with or without an Identity.

use super::arguments::{check_account, read};
use super::error::MethodError;
use super::store::Store;
use crate::limits::jmap::ADDRESS_CANDIDATES_MAX;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

/// Why an address is the user's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum AddressKind {
    /// The address of the account.
    Account,
    /// An alias that leads only to the account, or an address in a domain alias.
    Alias,
    /// One of those with `+detail`.
    Subaddress,
    /// It names nothing, and a catch-all leads only to the account.
    CatchAll,
    /// A send-as grant names it. Its mail may reach others.
    Granted,
    /// A masked address.
    Masked,
    /// Not the user's, but somebody else's masked address. Its mail must not be answered from a real address.
    ForeignMask,
}

/// An address of the user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct OwnAddress {
    /// A candidate keeps its spelling.
    pub email: String,
    /// Why it is the user's.
    pub kind: AddressKind,
    /// Whether submission accepts it as the sender.
    pub may_send: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arguments {
    account_id: String,
    candidates: Option<Vec<String>>,
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let Arguments { account_id, candidates } = read(arguments)?;
    check_account(store, &account_id)?;
    let candidates = candidates.unwrap_or_default();
    if candidates.len() > ADDRESS_CANDIDATES_MAX {
        let text = format!("a call is limited to {ADDRESS_CANDIDATES_MAX} candidates");
        return Err(MethodError::new("requestTooLarge", text));
    }
    let list = store.own_addresses(&candidates)?;
    let is_own = |candidate: &str| list.iter().any(|own| own.email.eq_ignore_ascii_case(candidate));
    let permitted = Vec::from_iter(candidates.iter().filter(|each| !is_own(each) && store.may_send_as(each)));
    Ok(json!({ "accountId": account_id, "list": list, "permitted": permitted }))
}
