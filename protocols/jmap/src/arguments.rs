//! Arguments of methods as typed values, and the account they name.

use super::error::MethodError;
use super::ids;
use super::store::Store;
use crate::limits::jmap::OBJECTS_IN_SET_MAX;
use chrono::DateTime;
use model::AccountId;
use serde::Deserialize;
use serde::de::{DeserializeOwned, Error};
use serde_json::{Map, Value};

/// Reads the arguments of a method.
pub fn read<T: DeserializeOwned>(arguments: Map<String, Value>) -> Result<T, MethodError> {
    serde_json::from_value(Value::Object(arguments)).map_err(|error| MethodError::invalid_arguments(error.to_string()))
}

/// Reads arguments that have an `accountId`, and then checks that account.
pub fn read_for<T: DeserializeOwned>(store: &dyn Store, arguments: Map<String, Value>) -> Result<T, MethodError> {
    let account_id = text_member(&arguments, "accountId").to_owned();
    let arguments = read(arguments)?;
    check_account(store, &account_id)?;
    Ok(arguments)
}

/// A member that is a string; empty otherwise.
pub fn text_member<'a>(members: &'a Map<String, Value>, name: &str) -> &'a str {
    members.get(name).and_then(Value::as_str).unwrap_or_default()
}

/// Checks that a method is asked of the account that the client may use.
pub fn check_account(store: &dyn Store, account_id: &str) -> Result<(), MethodError> {
    if account_id == ids::account(store.account()) {
        return Ok(());
    }
    Err(MethodError::no_account("accountNotFound"))
}

/// Checks the accounts of a /copy (RFC 8620 section 5.4), and returns the one to copy to.
pub fn copy_target(from: &dyn Store, from_account_id: &str, account_id: &str) -> Result<AccountId, MethodError> {
    check_account(from, from_account_id).map_err(|_| MethodError::no_account("fromAccountNotFound"))?;
    if from_account_id == account_id {
        return Err(MethodError::invalid_arguments("the two accounts must differ"));
    }
    ids::parse_account(account_id).ok_or_else(|| MethodError::no_account("accountNotFound"))
}

/// Checks the number of objects that a call changes.
pub fn check_set_size(count: usize) -> Result<(), MethodError> {
    if count > OBJECTS_IN_SET_MAX {
        let text = format!("a call is limited to {OBJECTS_IN_SET_MAX} changes (maxObjectsInSet)");
        return Err(MethodError::new("requestTooLarge", text));
    }
    Ok(())
}

/// A member that may be absent, and then says something else than when it is null.
pub fn present<'de, T, D>(deserializer: D) -> Result<Option<T>, D::Error>
where
    T: Deserialize<'de>,
    D: serde::Deserializer<'de>,
{
    T::deserialize(deserializer).map(Some)
}

/// A date (RFC 8620 section 1.4) in UTC milliseconds.
pub struct Moment(pub i64);

impl<'de> Deserialize<'de> for Moment {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Moment, D::Error> {
        let text = String::deserialize(deserializer)?;
        let date =
            DateTime::parse_from_rfc3339(&text).map_err(|_| D::Error::custom(format!("{text} is not a valid date")))?;
        Ok(Moment(date.timestamp_millis()))
    }
}
