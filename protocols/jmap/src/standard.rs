//! What the standard methods have in common (RFC 8620 section 5): arguments and responses of /get, /changes and /query.

use super::arguments::check_account;
use super::error::MethodError;
use super::store::Store;
use crate::limits::jmap::{COMPARATORS_MAX, OBJECTS_IN_GET_MAX, RESULTS_MAX};
use model::mailbox::changes::{Changes, Since};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;

/// Arguments of a /get.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Get {
    pub account_id: String,
    pub ids: Option<Vec<String>>,
    pub properties: Option<Vec<String>>,
}

/// The ids that a /get names, each once.
pub fn ids(ids: Vec<String>) -> Result<Vec<String>, MethodError> {
    if ids.len() > OBJECTS_IN_GET_MAX {
        let text = format!("a call is limited to {OBJECTS_IN_GET_MAX} objects (maxObjectsInGet)");
        return Err(MethodError::new("requestTooLarge", text));
    }
    let mut seen = BTreeSet::new();
    Ok(ids.into_iter().filter(|id| seen.insert(id.clone())).collect())
}

/// The properties that are wanted, out of all there are; `id` always.
pub struct Wanted(Option<BTreeSet<String>>);

impl Wanted {
    /// Refuses properties that do not exist.
    pub fn new(properties: Option<Vec<String>>, known: &[&str]) -> Result<Wanted, MethodError> {
        if let Some(unknown) = properties.iter().flatten().find(|name| !known.contains(&name.as_str())) {
            return Err(MethodError::invalid_arguments(format!("unknown property {unknown}")));
        }
        Ok(Wanted::any(properties))
    }

    /// Of a type that has properties which this server does not know.
    pub fn any(properties: Option<Vec<String>>) -> Wanted {
        Wanted(properties.map(|names| names.into_iter().chain(["id".to_owned()]).collect()))
    }

    /// Whether this one is.
    pub fn has(&self, name: &str) -> bool {
        self.0.as_ref().is_none_or(|wanted| wanted.contains(name))
    }

    /// The object with no others.
    pub fn of(&self, object: Value) -> Value {
        match object {
            Value::Object(members) => {
                members.into_iter().filter(|(name, _)| self.has(name)).collect::<Map<_, _>>().into()
            }
            other => other,
        }
    }
}

/// The response to a /get.
pub fn got(account_id: &str, state: &str, list: Vec<Value>, not_found: Vec<String>) -> Value {
    json!({ "accountId": account_id, "state": state, "list": list, "notFound": not_found })
}

/// A map of a response, which is null when empty (RFC 8620 section 5.3).
pub fn or_null(members: Map<String, Value>) -> Value {
    if members.is_empty() { Value::Null } else { Value::Object(members) }
}

/// The state of a type for the client, given the owner's. A guest has one of its own, which hidden folders do not change.
pub fn state(store: &dyn Store, owners: impl std::fmt::Display) -> String {
    store.guest().map_or_else(|| owners.to_string(), |guest| guest.state.to_string())
}

/// Reads what [`state`] has returned; `None` when changes since then cannot be calculated.
pub fn parse_state(store: &dyn Store, text: &str) -> Option<Since> {
    store.guest().map_or_else(|| Since::parse(text), |guest| guest.since(text))
}

/// Arguments of a /changes.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GetChanges {
    pub account_id: String,
    pub since_state: String,
    pub max_changes: Option<u64>,
}

impl GetChanges {
    /// From which state on, and how many changes at most.
    pub fn check(&self, store: &dyn Store) -> Result<(Since, usize), MethodError> {
        check_account(store, &self.account_id)?;
        if self.max_changes == Some(0) {
            return Err(MethodError::invalid_arguments("maxChanges must be greater than 0"));
        }
        let most = self.max_changes.and_then(|most| usize::try_from(most).ok()).unwrap_or(usize::MAX);
        let since = parse_state(store, &self.since_state).ok_or_else(|| unknown_state(&self.since_state))?;
        Ok((since, most.min(RESULTS_MAX)))
    }

    /// The response.
    pub fn response<I>(
        &self,
        store: &dyn Store,
        changes: Option<Changes<I>>,
        name: impl Fn(I) -> String + Copy,
    ) -> Result<Map<String, Value>, MethodError> {
        let changes = changes.ok_or_else(|| unknown_state(&self.since_state))?;
        let names = |ids: Vec<I>| Value::Array(ids.into_iter().map(|id| name(id).into()).collect());
        let mut response = Map::new();
        response.insert("accountId".into(), json!(self.account_id));
        response.insert("oldState".into(), json!(self.since_state));
        response.insert("newState".into(), json!(state(store, &changes.now)));
        response.insert("hasMoreChanges".into(), json!(changes.has_more));
        response.insert("created".into(), names(changes.created));
        response.insert("updated".into(), names(changes.updated));
        response.insert("destroyed".into(), names(changes.destroyed));
        Ok(response)
    }
}

fn unknown_state(state: &str) -> MethodError {
    MethodError::new("cannotCalculateChanges", format!("changes since state {state} are no longer available"))
}

/// By which property a list is sorted (RFC 8620 section 5.5).
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Comparator {
    pub property: String,
    #[serde(default = "yes")]
    pub is_ascending: bool,
}

/// Checks the number of comparators.
pub fn check_sort_size(count: usize) -> Result<(), MethodError> {
    if count > COMPARATORS_MAX {
        return Err(MethodError::new("unsupportedSort", format!("a sort is limited to {COMPARATORS_MAX} properties")));
    }
    Ok(())
}

fn yes() -> bool {
    true
}

/// Arguments of a /query whose list is short enough to be made whole.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Query {
    pub account_id: String,
    pub filter: Option<Value>,
    pub sort: Option<Vec<Comparator>>,
    #[serde(default)]
    calculate_total: bool,
    #[serde(flatten)]
    window: Window,
}

impl Query {
    /// The response, out of the ids of the whole list.
    pub fn response<I: AsRef<str>>(&self, state: &str, has_changes: bool, list: &[I]) -> Result<Value, MethodError> {
        let place = |id: &str| list.iter().position(|other| other.as_ref() == id);
        let (position, limit) = self.window.of(list.len(), place)?;
        let mut response = json!({
            "accountId": self.account_id,
            "queryState": state,
            "canCalculateChanges": has_changes,
            "position": position.min(list.len()),
            "ids": list.iter().skip(position).take(limit).map(AsRef::as_ref).collect::<Vec<&str>>(),
        });
        if let Some(response) = response.as_object_mut().filter(|_| self.calculate_total) {
            response.insert("total".into(), json!(list.len()));
        }
        Ok(response)
    }
}

/// Arguments of a /queryChanges (RFC 8620 section 5.6) whose list is short enough to be made whole.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct QueryChanges {
    pub account_id: String,
    pub filter: Option<Value>,
    pub sort: Option<Vec<Comparator>>,
    pub since_query_state: String,
    max_changes: Option<u64>,
    #[serde(default)]
    calculate_total: bool,
}

impl QueryChanges {
    /// The response: each changed object leaves the list, and returns at its place when it belongs there.
    pub fn response<I: AsRef<str>>(&self, state: &str, changed: &[I], list: &[I]) -> Result<Value, MethodError> {
        let removed: BTreeSet<&str> = changed.iter().map(AsRef::as_ref).collect();
        let list = list.iter().map(AsRef::as_ref);
        let added = list.clone().enumerate().filter(|(_, id)| removed.contains(id));
        let added: Vec<Value> = added.map(|(at, id)| json!({ "id": id, "index": at })).collect();
        if self.max_changes.is_some_and(|most| (removed.len() + added.len()) as u64 > most) {
            return Err(MethodError::new("tooManyChanges", "there are more changes than maxChanges"));
        }
        let mut response = json!({
            "accountId": self.account_id,
            "oldQueryState": self.since_query_state,
            "newQueryState": state,
            "removed": removed,
            "added": added,
        });
        if let Some(response) = response.as_object_mut().filter(|_| self.calculate_total) {
            response.insert("total".into(), json!(list.len()));
        }
        Ok(response)
    }
}

/// Which part of a list is wanted (RFC 8620 section 5.5).
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Window {
    position: i64,
    anchor: Option<String>,
    anchor_offset: i64,
    limit: Option<u64>,
}

impl Window {
    /// First place and number of places, for a list of `total`; `find` says where an id stands.
    pub fn of(&self, total: usize, find: impl FnOnce(&str) -> Option<usize>) -> Result<(usize, usize), MethodError> {
        let total = i64::try_from(total).unwrap_or(i64::MAX);
        let first = match &self.anchor {
            Some(anchor) => {
                let not_found = || MethodError::new("anchorNotFound", format!("{anchor} is not in the list"));
                let at = i64::try_from(find(anchor).ok_or_else(not_found)?).unwrap_or(i64::MAX);
                at.saturating_add(self.anchor_offset).max(0)
            }
            None if self.position < 0 => total.saturating_add(self.position).max(0),
            None => self.position,
        };
        Ok((usize::try_from(first).unwrap_or(usize::MAX), self.count()))
    }

    /// How many objects from the first on decide the response; `None` when the whole list does.
    pub fn end(&self) -> Option<usize> {
        let first = usize::try_from(self.position).ok().filter(|_| self.anchor.is_none())?;
        Some(first.saturating_add(self.count()))
    }

    fn count(&self) -> usize {
        self.limit.and_then(|limit| usize::try_from(limit).ok()).unwrap_or(usize::MAX).min(RESULTS_MAX)
    }

    /// Whether the server's own bound is the smaller one, so that it is told (RFC 8620 section 5.5, `limit`).
    pub fn is_bounded(&self) -> bool {
        self.limit.is_none_or(|limit| limit > RESULTS_MAX as u64)
    }
}
