//! Email/query and Email/queryChanges (RFC 8621 sections 4.4 and 4.5).

use super::filter::{Filter, Looked, Reading};
use super::get::changed;
use super::index::{EmailIndex, Item};
use super::index_of;
use super::sort::{Comparator, Sort, is_by_thread, is_usual, without_idle};
use crate::arguments::read_for;
use crate::error::MethodError;
use crate::limits::jmap::RESULTS_MAX;
use crate::standard::{self, Window};
use crate::store::Store;
use model::mailbox::email::EmailId;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::{BTreeSet, HashSet};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arguments {
    account_id: String,
    filter: Option<Value>,
    sort: Option<Vec<Comparator>>,
    #[serde(default)]
    collapse_threads: bool,
    #[serde(default)]
    calculate_total: bool,
    #[serde(flatten)]
    window: Window,
}

/// A list of Emails: all that are as a filter says, in order.
struct List {
    items: Vec<Item>,
    /// A changed Email may change the place of others.
    by_thread: bool,
    /// Documents that are not indexed yet may change the list, though no Email changes.
    is_pending: bool,
    /// Documents were searched for it.
    has_documents: bool,
}

/// Ends the `queryState` of such a list: it differs from that of the final list, and names no state to continue from.
const PENDING: &str = "~";
/// Ends the `queryState` of a final list for which documents were searched. A node with other settings makes another
/// list from the same Emails, and the changes of one do not apply to the other.
const WITH_DOCUMENTS: &str = "+";

/// What makes a list.
struct Question<'a> {
    filter: Option<Value>,
    sort: &'a [Comparator],
    collapse: bool,
    /// How many Emails from the first on are wanted; `None` for all.
    end: Option<usize>,
}

impl List {
    fn new(store: &dyn Store, index: &EmailIndex, question: Question<'_>) -> Result<List, MethodError> {
        let Question { filter, sort, collapse, end } = question;
        let mut reading = Reading::new(index);
        let mut filter = reading.filter(filter)?;
        filter.look_up(store);
        let has_documents = filter.searches_documents();
        let by_thread = reading.by_thread || is_by_thread(sort) || collapse;
        let mut threads = HashSet::new();
        let mut is_first = |item: &Item| !collapse || threads.insert(item.thread);
        let sort = without_idle(sort, index);
        if is_usual(sort) {
            let (items, is_pending) = matching(store, index, &filter, (is_first, end))?;
            return Ok(List { items, by_thread, is_pending, has_documents });
        }
        let (mut items, is_pending) = matching(store, index, &filter, (|_: &Item| true, None))?;
        let sort = Sort::new(store, index, sort, &items)?;
        items.sort_by(|one, two| sort.compare(one, two));
        items.retain(&mut is_first);
        Ok(List { items, by_thread, is_pending, has_documents })
    }

    /// What follows the state of the Emails in its `queryState`.
    fn suffix(&self) -> &'static str {
        match (self.is_pending, self.has_documents) {
            (true, _) => PENDING,
            (false, true) => WITH_DOCUMENTS,
            (false, false) => "",
        }
    }
}

/// The Emails that are as the filter says, in the index's order: those that are `wanted`, until there are enough.
/// Also returns [`List::is_pending`].
fn matching(
    store: &dyn Store,
    index: &EmailIndex,
    filter: &Filter,
    (mut wanted, end): (impl FnMut(&Item) -> bool, Option<usize>),
) -> Result<(Vec<Item>, bool), MethodError> {
    let (mut items, mut is_pending) = (Vec::new(), false);
    for item in index.items() {
        if end.is_some_and(|end| items.len() >= end) {
            break;
        }
        let mut looked = Looked::new(store, item);
        looked.is_pending = is_pending;
        if filter.matches(item, &mut looked)? && wanted(item) {
            items.push(*item);
        }
        is_pending = looked.is_pending;
    }
    Ok((items, is_pending))
}

pub fn query(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Arguments = read_for(store, arguments)?;
    let state = standard::state(store, index_of(store)?.emails);
    let index = store.emails()?;
    let sort = arguments.sort.unwrap_or_default();
    let window = &arguments.window;
    let end = window.end().filter(|_| !arguments.calculate_total);
    let question = Question { filter: arguments.filter, sort: &sort, collapse: arguments.collapse_threads, end };
    let list = List::new(store, &index, question)?;
    let total = list.items.len();
    let place = |id: &str| EmailId::parse(id).and_then(|id| list.items.iter().position(|item| item.id == id));
    let (position, limit) = window.of(total, place)?;
    let page = list.items.iter().skip(position).take(limit);
    let ids: Vec<String> = page.map(|item| item.id.to_string()).collect();
    let state = state + list.suffix();
    let mut response = json!({
        "accountId": arguments.account_id,
        "queryState": state,
        "canCalculateChanges": !list.by_thread && !list.is_pending,
        "position": position.min(total),
        "ids": ids,
    });
    let mut add = |name: &str, value: Value| {
        response.as_object_mut().into_iter().for_each(|all| drop(all.insert(name.into(), value.clone())))
    };
    if arguments.calculate_total {
        add("total", json!(total));
    }
    if list.is_pending {
        add("hasPendingDocuments", json!(true));
    }
    if window.is_bounded() {
        add("limit", json!(RESULTS_MAX));
    }
    Ok(response)
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct ChangesArguments {
    account_id: String,
    filter: Option<Value>,
    sort: Option<Vec<Comparator>>,
    #[serde(default)]
    collapse_threads: bool,
    since_query_state: String,
    max_changes: Option<u64>,
    up_to_id: Option<String>,
    #[serde(default)]
    calculate_total: bool,
}

/// Every changed Email leaves the list, and comes back at its place when it belongs there (RFC 8620 section 5.6 allows both).
pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: ChangesArguments = read_for(store, arguments)?;
    let unknown = || MethodError::new("cannotCalculateChanges", "cannot calculate query changes since that state");
    let stripped = arguments.since_query_state.strip_suffix(WITH_DOCUMENTS);
    let had_documents = stripped.is_some();
    let since = standard::parse_state(store, stripped.unwrap_or(&arguments.since_query_state)).ok_or_else(unknown)?;
    let changed = changed(store.rows(), store.account(), store.guest(), &since, RESULTS_MAX)?.ok_or_else(unknown)?;
    let sort = arguments.sort.unwrap_or_default();
    let question = Question { filter: arguments.filter, sort: &sort, collapse: arguments.collapse_threads, end: None };
    let list = List::new(store, &*store.emails()?, question)?;
    if list.by_thread || list.is_pending || list.has_documents != had_documents || changed.has_more {
        return Err(unknown());
    }
    let state = standard::state(store, &changed.now) + list.suffix();
    let removed: BTreeSet<EmailId> =
        [changed.created, changed.updated, changed.destroyed].concat().into_iter().collect();
    let up_to = arguments.up_to_id.as_deref().filter(|_| is_usual(&sort)).and_then(EmailId::parse);
    let end = up_to.and_then(|id| list.items.iter().position(|item| item.id == id)).map_or(usize::MAX, |at| at + 1);
    let added = list.items.iter().enumerate().take(end).filter(|(_, item)| removed.contains(&item.id));
    let added: Vec<Value> = added.map(|(at, item)| json!({ "id": item.id.to_string(), "index": at })).collect();
    if arguments.max_changes.is_some_and(|most| (removed.len() + added.len()) as u64 > most) {
        return Err(MethodError::new("tooManyChanges", "there are more changes than maxChanges"));
    }
    let mut response = json!({
        "accountId": arguments.account_id,
        "oldQueryState": arguments.since_query_state,
        "newQueryState": state,
        "removed": removed.iter().map(ToString::to_string).collect::<Vec<_>>(),
        "added": added,
    });
    if let Some(response) = response.as_object_mut().filter(|_| arguments.calculate_total) {
        response.insert("total".into(), json!(list.items.len()));
    }
    Ok(response)
}
