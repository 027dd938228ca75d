//! EmailSubmission/query (RFC 8621 section 7.3). An account has few of them, so all are looked at.

use super::Kept;
use super::get::{all, state, undo_status};
use crate::arguments::{Moment, read_for, text_member};
use crate::error::MethodError;
use crate::filter::Filter;
use crate::standard::{Comparator, Query, check_sort_size};
use crate::store::Store;
use model::UnixMillis;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeSet;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Condition {
    identity_ids: Option<BTreeSet<String>>,
    email_ids: Option<BTreeSet<String>>,
    thread_ids: Option<BTreeSet<String>>,
    undo_status: Option<String>,
    before: Option<Moment>,
    after: Option<Moment>,
}

impl Condition {
    fn matches(&self, kept: &Kept, now: UnixMillis) -> bool {
        let text = |name: &str| text_member(kept, name);
        let is_among =
            |ids: &Option<BTreeSet<String>>, name: &str| ids.as_ref().is_none_or(|ids| ids.contains(text(name)));
        let at = kept.get("sendAt").and_then(Value::as_i64).unwrap_or_default();
        is_among(&self.identity_ids, "identityId")
            && is_among(&self.email_ids, "emailId")
            && is_among(&self.thread_ids, "threadId")
            && self.undo_status.as_ref().is_none_or(|status| status == undo_status(kept, now))
            && self.before.as_ref().is_none_or(|before| at < before.0)
            && self.after.as_ref().is_none_or(|after| at >= after.0)
    }
}

pub fn query(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let mut arguments: Query = read_for(store, arguments)?;
    let (filter, now) = (Filter::<Condition>::read(arguments.filter.take())?, store.now());
    let sort = arguments.sort.take().unwrap_or_default();
    check_sort_size(sort.len())?;
    let mut list = all(store)?;
    list.retain(|(_, kept)| filter.matches(&|condition: &Condition| condition.matches(kept, now)));
    for Comparator { property, is_ascending } in sort.into_iter().rev() {
        if !["emailId", "threadId", "sentAt", "sendAt"].contains(&property.as_str()) {
            return Err(MethodError::new(
                "unsupportedSort",
                "submissions can only be sorted by emailId, threadId or sentAt",
            ));
        }
        let name = if property == "sentAt" { "sendAt".to_owned() } else { property };
        let key = |kept: &Map<String, Value>| match kept.get(&name) {
            Some(Value::Number(number)) => (number.as_u64(), String::new()),
            other => (None, other.and_then(Value::as_str).unwrap_or_default().to_owned()),
        };
        list.sort_by(|(_, one), (_, two)| {
            let order = key(one).cmp(&key(two));
            if is_ascending { order } else { order.reverse() }
        });
    }
    let ids: Vec<String> = list.into_iter().map(|(id, _)| id).collect();
    arguments.response(&state(store)?.to_string(), false, &ids)
}
