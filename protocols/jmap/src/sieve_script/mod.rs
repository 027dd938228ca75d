//! Sieve scripts (RFC 9661). Each is an object with `name`, `isActive` and `text`; clients read and write the text as a blob.
//!
//! SieveScript/query follows section 2.5.

mod content;
pub mod failure;
pub mod set;

pub use content::{find, validate};

use super::arguments::read_for;
use super::error::MethodError;
use super::object::Members;
use super::standard::{self, Comparator, Get, Query, Wanted, check_sort_size};
use super::store::Store;
use crate::filter::Filter;
use crate::limits::jmap::SIEVE_SCRIPTS_MAX;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::objects;
use model::{AccountId, Read, ReadError};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// The scripts of an account by id.
type Scripts = BTreeMap<String, Members>;

fn all(store: &dyn Store) -> Result<Scripts, MethodError> {
    Ok(all_of(store.rows(), store.account())?)
}

fn all_of(rows: &dyn Read, account: AccountId) -> Result<Scripts, ReadError> {
    let rows = objects(rows, account, Kind::SIEVE_SCRIPT, None, SIEVE_SCRIPTS_MAX)?;
    let script = |(id, value): (Vec<u8>, bytes::Bytes)| {
        Some((String::from_utf8(id).ok()?, serde_json::from_slice::<Members>(&value).ok()?))
    };
    Ok(rows.into_iter().filter_map(|(id, row)| script((id, row.value))).collect())
}

fn state(store: &dyn Store) -> Result<u64, MethodError> {
    Ok(state_of(store.rows(), store.account(), Kind::SIEVE_SCRIPT)?)
}

fn state_of(rows: &dyn Read, account: AccountId, kind: Kind) -> Result<u64, ReadError> {
    Ok(journal::kind(rows, account, kind)?.state)
}

fn text<'a>(script: &'a Members, name: &str) -> &'a str {
    script.get(name).and_then(Value::as_str).unwrap_or_default()
}

fn is_active(script: &Members) -> bool {
    script.get("isActive") == Some(&Value::Bool(true))
}

/// SieveScript/get (RFC 9661 section 2.3).
pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read_for(store, arguments)?;
    let wanted = Wanted::new(arguments.properties, &["id", "name", "blobId", "isActive"])?;
    let (mut scripts, state) = (all(store)?, state(store)?.to_string());
    let ids = match arguments.ids {
        Some(ids) => standard::ids(ids)?,
        None => scripts.keys().cloned().collect(),
    };
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    for id in ids {
        let Some(script) = scripts.remove(&id) else {
            not_found.push(id);
            continue;
        };
        let blob = wanted.has("blobId").then(|| content::blob_id(text(&script, "text")));
        list.push(wanted.of(json!({
            "id": id, "name": text(&script, "name"), "blobId": blob, "isActive": is_active(&script),
        })));
    }
    Ok(standard::got(&arguments.account_id, &state, list, not_found))
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Condition {
    name: Option<String>,
    is_active: Option<bool>,
}

impl Condition {
    fn matches(&self, script: &Members) -> bool {
        let name = text(script, "name").to_lowercase();
        self.name.as_ref().is_none_or(|part| name.contains(&part.to_lowercase()))
            && self.is_active.is_none_or(|wanted| wanted == is_active(script))
    }
}

pub fn query(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let mut arguments: Query = read_for(store, arguments)?;
    let filter = Filter::<Condition>::read(arguments.filter.take())?;
    let sort = arguments.sort.take().unwrap_or_default();
    check_sort_size(sort.len())?;
    let mut list: Vec<(String, Members)> = all(store)?.into_iter().collect();
    list.retain(|(_, script)| filter.matches(&|condition: &Condition| condition.matches(script)));
    for Comparator { property, is_ascending } in sort.into_iter().rev() {
        let compare = match property.as_str() {
            "name" => |one: &Members, two: &Members| text(one, "name").cmp(text(two, "name")),
            "isActive" => |one: &Members, two: &Members| is_active(one).cmp(&is_active(two)),
            _ => return Err(MethodError::new("unsupportedSort", "scripts can only be sorted by name or isActive")),
        };
        list.sort_by(|(_, one), (_, two)| {
            let order = compare(one, two);
            if is_ascending { order } else { order.reverse() }
        });
    }
    let ids: Vec<String> = list.into_iter().map(|(id, _)| id).collect();
    arguments.response(&state(store)?.to_string(), false, &ids)
}
