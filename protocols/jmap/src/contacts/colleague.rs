//! Colleague/query, an extension of this server: completes names and addresses from the user's directory.

use super::query::Words;
use crate::arguments::read_for;
use crate::error::MethodError;
use crate::ids;
use crate::limits::contacts::QUERIED_COLLEAGUES_MAX;
use crate::store::Store;
use protocols_dav::directory::Colleague;
use serde::Deserialize;
use serde_json::{Map, Value, json};

#[derive(Deserialize)]
struct Arguments {
    text: Option<Words>,
    limit: Option<usize>,
}

pub fn query(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let Arguments { text, limit } = read_for(store, arguments)?;
    let text = text.map(Words::unfinished);
    let is_wanted = |colleague: &Colleague| {
        let texts = [colleague.name.clone().unwrap_or_default(), colleague.address.clone()];
        text.as_ref().is_none_or(|words| words.are_in(&texts))
    };
    let found = store.colleagues(&is_wanted, limit.unwrap_or(usize::MAX).min(QUERIED_COLLEAGUES_MAX))?;

    let show = |Colleague { name, address, is_list }| json!({ "name": name, "email": address, "kind": if is_list { "group" } else { "individual" } });
    Ok(json!({ "accountId": ids::account(store.account()), "list": Vec::from_iter(found.into_iter().map(show)) }))
}
