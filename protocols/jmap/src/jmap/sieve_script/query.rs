//! SieveScript/query (RFC 9661 section 2.5).

use super::{all, is_active, state, text};
use crate::jmap::arguments::{check_account, read};
use crate::jmap::error::MethodError;
use crate::jmap::filter::Filter;
use crate::jmap::object::Members;
use crate::jmap::standard::{Comparator, Query, check_sort_size};
use crate::jmap::store::Store;
use serde::Deserialize;
use serde_json::{Map, Value};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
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
    let mut arguments: Query = read(arguments)?;
    check_account(store, &arguments.account_id)?;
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
