//! Mailbox/query and Mailbox/queryChanges (RFC 8621 sections 2.3 and 2.4).

use super::{Mailbox, all, changed};
use crate::arguments::{check_account, present, read};
use crate::email::index_of;
use crate::error::MethodError;
use crate::filter::Filter;
use crate::ids;
use crate::limits::jmap::RESULTS_MAX;
use crate::standard::{self, Comparator, Query, QueryChanges};
use crate::store::Store;
use model::FolderId;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arguments {
    #[serde(default)]
    sort_as_tree: bool,
    #[serde(default)]
    filter_as_tree: bool,
    #[serde(flatten)]
    query: Query,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ChangesArguments {
    #[serde(default)]
    sort_as_tree: bool,
    #[serde(default)]
    filter_as_tree: bool,
    #[serde(flatten)]
    query: QueryChanges,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Condition {
    #[serde(default, deserialize_with = "present")]
    parent_id: Option<Option<String>>,
    name: Option<String>,
    #[serde(default, deserialize_with = "present")]
    role: Option<Option<String>>,
    has_any_role: Option<bool>,
    is_subscribed: Option<bool>,
}

impl Condition {
    fn matches(&self, mailbox: &Mailbox) -> bool {
        let parent = mailbox.parent.map(ids::mailbox);
        let has_name = |name: &String| mailbox.name.to_lowercase().contains(&name.to_lowercase());
        self.parent_id.as_ref().is_none_or(|wanted| *wanted == parent)
            && self.name.as_ref().is_none_or(has_name)
            && self.role.as_ref().is_none_or(|role| role.as_deref() == mailbox.role())
            && self.has_any_role.is_none_or(|wanted| wanted == mailbox.role().is_some())
            && self.is_subscribed.is_none_or(|wanted| wanted == mailbox.is_subscribed)
    }
}

fn compare(sort: &[Comparator], one: &Mailbox, two: &Mailbox) -> Ordering {
    let by = |comparator: &Comparator| {
        let order = match comparator.property.as_str() {
            "sortOrder" => one.sort_order().cmp(&two.sort_order()),
            "parentId" => one.parent.cmp(&two.parent),
            _ => one.name.to_lowercase().cmp(&two.name.to_lowercase()),
        };
        if comparator.is_ascending { order } else { order.reverse() }
    };
    sort.iter().map(by).find(|order| order.is_ne()).unwrap_or_else(|| one.id.cmp(&two.id))
}

/// Which mailboxes are wanted, in which order.
struct Question {
    filter: Option<Value>,
    sort: Option<Vec<Comparator>>,
    sort_as_tree: bool,
    filter_as_tree: bool,
}

/// The ids of a list in order.
fn list(store: &dyn Store, question: Question) -> Result<Vec<String>, MethodError> {
    let Question { filter, sort, sort_as_tree, filter_as_tree } = question;
    let sort = sort.unwrap_or_default();
    let is_known = |comparator: &Comparator| ["sortOrder", "name", "parentId"].contains(&comparator.property.as_str());
    standard::check_sort_size(sort.len())?;
    if !sort.iter().all(is_known) {
        return Err(MethodError::new("unsupportedSort", "mailboxes can only be sorted by sortOrder, name or parentId"));
    }
    let mailboxes = all(store)?;
    let filter = Filter::<Condition>::read(filter)?;
    let is_found = |mailbox: &&Mailbox| filter.matches(&|condition: &Condition| condition.matches(mailbox));
    let found: BTreeSet<FolderId> = mailboxes.iter().filter(is_found).map(|mailbox| mailbox.id).collect();
    let by_id: BTreeMap<FolderId, &Mailbox> = mailboxes.iter().map(|mailbox| (mailbox.id, mailbox)).collect();
    let line = |mailbox: &Mailbox| {
        let above = std::iter::successors(by_id.get(&mailbox.id).copied(), |one| by_id.get(&one.parent?).copied());
        let mut line: Vec<&Mailbox> = above.collect();
        line.reverse();
        line
    };
    let is_shown = |mailbox: &&Mailbox| match filter_as_tree {
        true => line(mailbox).iter().all(|one| found.contains(&one.id)),
        false => found.contains(&mailbox.id),
    };
    let mut list: Vec<&Mailbox> = mailboxes.iter().filter(is_shown).collect();
    if sort_as_tree {
        // Lines from the top: where two part, the mailboxes there decide; who is above the other comes first.
        list.sort_by(|one, two| {
            let (one, two) = (line(one), line(two));
            let parted = one.iter().zip(&two).find(|(one, two)| one.id != two.id);
            parted.map_or_else(|| one.len().cmp(&two.len()), |(one, two)| compare(&sort, one, two))
        });
    } else {
        list.sort_by(|one, two| compare(&sort, one, two));
    }
    Ok(list.into_iter().map(|mailbox| ids::mailbox(mailbox.id)).collect())
}

pub fn query(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let Arguments { sort_as_tree, filter_as_tree, mut query } = read(arguments)?;
    check_account(store, &query.account_id)?;
    let state = standard::state(store, index_of(store)?.mailboxes);
    let (filter, sort) = (query.filter.take(), query.sort.take());
    let ids = list(store, Question { filter, sort, sort_as_tree, filter_as_tree })?;
    query.response(&state, !sort_as_tree && !filter_as_tree, &ids)
}

/// In a tree a changed mailbox takes those below it along, which have not changed themselves.
pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let ChangesArguments { sort_as_tree, filter_as_tree, mut query } = read(arguments)?;
    check_account(store, &query.account_id)?;
    let unknown = || MethodError::new("cannotCalculateChanges", "cannot calculate query changes since that state");
    let since = standard::parse_state(store, &query.since_query_state).filter(|_| !sort_as_tree && !filter_as_tree);
    let since = since.ok_or_else(unknown)?;
    let changed = changed(store, &since, RESULTS_MAX)?;
    let (changed, _) = changed.filter(|(changed, _)| !changed.has_more).ok_or_else(unknown)?;
    let (filter, sort) = (query.filter.take(), query.sort.take());
    let ids = list(store, Question { filter, sort, sort_as_tree, filter_as_tree })?;
    let removed = [changed.created, changed.updated, changed.destroyed].concat();
    let removed: Vec<String> = removed.into_iter().map(ids::mailbox).collect();
    query.response(&standard::state(store, &changed.now), &removed, &ids)
}
