//! Quota/query and Quota/queryChanges (RFC 9425 sections 4.4 and 4.5).

use super::{Quota, Usage, changed, known, parts_of, unknown_state};
use crate::arguments::read_for;
use crate::capability::Capability;
use crate::error::MethodError;
use crate::filter::Filter;
use crate::standard::{Comparator, Query, QueryChanges, check_sort_size};
use crate::store::Store;
use serde::Deserialize;
use serde_json::{Map, Value};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Condition {
    name: Option<String>,
    scope: Option<String>,
    resource_type: Option<String>,
    #[serde(rename = "type")]
    of: Option<String>,
}

impl Condition {
    fn matches(&self, quota: &Quota) -> bool {
        self.name.as_ref().is_none_or(|name| quota.id.contains(name.as_str()))
            && self.scope.as_ref().is_none_or(|scope| scope == "account")
            && self.resource_type.as_ref().is_none_or(|resource| resource == quota.resource_type)
            && self.of.as_ref().is_none_or(|of| of == quota.of)
    }
}

/// The ids of a list in order.
fn list(
    known: &[Quota],
    filter: Option<Value>,
    sort: Option<Vec<Comparator>>,
) -> Result<Vec<&'static str>, MethodError> {
    let sort = sort.unwrap_or_default();
    check_sort_size(sort.len())?;
    if !sort.iter().all(|by| ["name", "used"].contains(&by.property.as_str())) {
        return Err(MethodError::new("unsupportedSort", "quotas can only be sorted by name or used"));
    }
    let filter = Filter::<Condition>::read(filter)?;
    let is_listed = |quota: &Quota| filter.matches(&|condition: &Condition| condition.matches(quota));
    let mut list: Vec<&Quota> = known.iter().filter(|quota| is_listed(quota)).collect();
    for by in sort.iter().rev() {
        list.sort_by(|one, two| {
            let order = if by.property == "used" { one.used.cmp(&two.used) } else { one.id.cmp(two.id) };
            if by.is_ascending { order } else { order.reverse() }
        });
    }
    Ok(list.into_iter().map(|quota| quota.id).collect())
}

pub fn query(store: &dyn Store, arguments: Map<String, Value>, using: &[Capability]) -> Result<Value, MethodError> {
    let mut arguments: Query = read_for(store, arguments)?;
    let usage = Usage::read(store.rows(), store.account())?;
    let list = list(&known(store, usage, using), arguments.filter.take(), arguments.sort.take())?;
    arguments.response(&usage.state().to_string(), true, &list)
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>, using: &[Capability]) -> Result<Value, MethodError> {
    let mut arguments: QueryChanges = read_for(store, arguments)?;
    let since = parts_of(&arguments.since_query_state).ok_or_else(unknown_state)?;
    let now = Usage::read(store.rows(), store.account())?;
    let known = known(store, now, using);
    let list = list(&known, arguments.filter.take(), arguments.sort.take())?;
    arguments.response(&now.state().to_string(), &changed(&known, since, now), &list)
}
