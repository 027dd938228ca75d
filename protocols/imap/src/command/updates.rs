//! UPDATE (RFC 5267 section 4.3): after news of the mailbox, tells which messages joined the results of searches and which left
//! them.
//!
//! Also writes FETCH responses about new messages that the client did not ask for by FETCH, but by UPDATE or NOTIFY
//! (RFC 5465).

use super::copy::runs;
use super::scan::{Scan, Scanned};
use super::step::{Finish, Running, Step};
use super::sync::Then;
use crate::context::{Context, Found, Places};
use crate::core::Core;
use crate::fetch::{FetchItem, FetchItems, FetchPlan, FetchTarget};
use crate::limits::imap::{CONTEXT_KEYS_MAX, CONTEXT_RESULTS_MAX, CONTEXTS_MAX};
use crate::order::{Order, OrderPlan, Ordered};
use crate::parser::command::Addressing;
use crate::parser::search::SearchKey;
use crate::parser::sequence::{SequenceEnd, SequenceSet};
use crate::search::compile;
use crate::snapshot::{Applied, Selection, Snapshot};
use crate::store::{Limit, Reply, Request, StoreError, Uid};
use crate::types::UidSet;
use std::sync::Arc;

/// What is kept of a search with UPDATE while it is carried out.
pub(super) struct Update {
    key: SearchKey,
    items: Vec<FetchItem>,
    order: Option<Order>,
}

impl Update {
    pub fn new(key: SearchKey, items: Vec<FetchItem>, order: Option<&Order>, snapshot: &Snapshot) -> Self {
        Self { key: without_numbers(key, snapshot), items, order: order.cloned() }
    }
}

/// RFC 5267 section 4.3: sequence numbers mean the messages that have them now, and so does `$`.
pub(super) fn without_numbers(key: SearchKey, snapshot: &Snapshot) -> SearchKey {
    let each = |keys: Vec<SearchKey>| keys.into_iter().map(|key| without_numbers(key, snapshot)).collect();
    let selection = match key {
        SearchKey::And(keys) => return SearchKey::And(each(keys)),
        SearchKey::Or(keys) => return SearchKey::Or(each(keys)),
        SearchKey::Not(key) => return SearchKey::Not(Box::new(without_numbers(*key, snapshot))),
        SearchKey::Sequence(set) => snapshot.select_existing(&set, Addressing::Sequence),
        SearchKey::Uid(SequenceSet::Saved) => snapshot.known(&snapshot.saved),
        key => return key,
    };
    let uids = snapshot.uids(&selection);
    let ends = |range: &(Uid, Uid)| (SequenceEnd::Number(range.0), SequenceEnd::Number(range.1));
    SearchKey::Uid(SequenceSet::Ranges(uids.ranges().iter().map(ends).collect()))
}

/// Follows the result of a search from now on, or says that it does not (RFC 5267 section 4.3.1).
pub(super) fn begin(core: &mut Core, update: Update, tag: &str, addressing: Addressing, found: &[Uid]) {
    let Some(snapshot) = &mut core.selected else { return };
    let Update { key, items, order } = update;
    let is_complex = compile(&key, snapshot).keys > CONTEXT_KEYS_MAX;
    let found = match order {
        None => Found::Unsorted(found.iter().copied().collect()),
        Some(Order::Sort(criteria)) => Found::Sorted(criteria, found.to_vec()),
        // THREAD has no RETURN.
        Some(Order::Thread(_)) => return,
    };
    let limit = if is_complex {
        Limit::new(CONTEXT_KEYS_MAX, "keys in a search with UPDATE")
    } else if found.size() + size(snapshot) > CONTEXT_RESULTS_MAX {
        results_limit()
    } else if snapshot.contexts.list().len() >= CONTEXTS_MAX {
        Limit::new(CONTEXTS_MAX, "searches with UPDATE")
    } else {
        return snapshot.contexts.add(Context { tag: tag.to_owned(), addressing, key, found, items });
    };
    core.line(&format!("NO [NOUPDATE \"{tag}\"] {limit}"));
}

fn results_limit() -> Limit {
    Limit::new(CONTEXT_RESULTS_MAX, "UID ranges in all results with UPDATE")
}

/// RFC 5267 section 4.3.
pub(super) fn tag_reused() -> Finish {
    Finish::bad("Tag is already in use by another search with UPDATE")
}

fn size(snapshot: &Snapshot) -> usize {
    snapshot.contexts.list().iter().map(|context| context.found.size()).sum()
}

/// CANCELUPDATE (RFC 5267 section 4.3.5).
pub(super) fn cancel(core: &mut Core, tags: &[String]) -> Step {
    let Some(snapshot) = &mut core.selected else { return Finish::internal().into() };
    let known = tags.iter().filter(|tag| snapshot.contexts.cancel(tag)).count();
    if known < tags.len() {
        return Finish::no("[CANNOT]", "Some tags do not refer to a search with UPDATE").into();
    }
    Finish::ok("CANCELUPDATE completed").into()
}

/// Tells that messages leave the results because they are gone: ahead of EXPUNGE, as long as their numbers are valid (RFC 5267
/// section 4.3.4).
pub(super) fn expunged(core: &mut Core, applied: &Applied) {
    let Some(snapshot) = &mut core.selected else { return };
    let numbers: Vec<(Uid, u32)> = match snapshot.contexts.list() {
        [] => return,
        _ => applied.vanished.iter().zip(applied.expunged.iter().copied()).collect(),
    };
    let number = |uid: Uid| numbers.binary_search_by_key(&uid, |(uid, _)| *uid).ok().and_then(|at| numbers.get(at));
    for context in snapshot.contexts.list_mut() {
        let places = context.found.remove(&applied.vanished);
        write(&mut core.out, context, "REMOVEFROM", &places, &|uid| number(uid).map(|(_, number)| *number));
    }
}

/// An ESEARCH response about places in a result.
///
/// ```text
/// ret-data-addto = "ADDTO" SP "(" context-position SP sequence-set *(SP context-position SP sequence-set) ")"
/// ```
fn write(out: &mut Vec<u8>, context: &Context, label: &str, places: &Places, number: &dyn Fn(Uid) -> Option<u32>) {
    if places.is_empty() {
        return;
    }
    let uid = if context.addressing == Addressing::Uid { " UID" } else { "" };
    let mut line = format!("* ESEARCH (TAG \"{}\"){uid} {label} (", context.tag);
    for (index, (place, uids)) in places.iter().enumerate() {
        let set = match context.addressing {
            Addressing::Uid => runs(uids.iter().copied()),
            Addressing::Sequence => runs(uids.iter().filter_map(|uid| number(*uid))),
        };
        let separator = if index > 0 { " " } else { "" };
        line.push_str(&format!("{separator}{place} {set}"));
    }
    line.push_str(")\r\n");
    out.extend_from_slice(line.as_bytes());
}

/// Whether results have to be brought up to date.
pub(super) fn is_due(core: &Core) -> bool {
    core.selected.as_ref().is_some_and(|snapshot| snapshot.contexts.is_due())
}

/// Brings all results up to date and tells what changed, then ends with `finish`.
pub(super) fn start(core: &mut Core, finish: Finish) -> Step {
    let Some(snapshot) = &mut core.selected else { return finish.into() };
    let (changed, new_from) = snapshot.contexts.take_changed();
    Box::new(Updating { changed, new_from, next: 0, scan: None, added: UidSet::new(), finish }).resume(core)
}

struct Updating {
    /// The messages to be tested.
    changed: UidSet,
    /// Those from here on are new.
    new_from: Uid,
    /// The context to go on with.
    next: usize,
    scan: Option<Scan>,
    /// What joins its result.
    added: UidSet,
    finish: Finish,
}

impl Updating {
    /// The messages of `changed` that match the context are known.
    fn matched(mut self: Box<Self>, core: &mut Core, matched: Vec<Uid>) -> Step {
        let Some(snapshot) = &mut core.selected else { return self.finish.into() };
        let Some(context) = snapshot.contexts.list_mut().get_mut(self.next) else { return self.finish.into() };
        let known = context.found.among(&self.changed);
        let places = context.found.remove(&known.without(matched.iter().copied()));
        self.added = matched.into_iter().filter(|uid| !known.contains(*uid)).collect();
        let shown = self.added.intersection(&UidSet::range(self.new_from, Uid::MAX));
        let items = if shown.is_empty() { Vec::new() } else { context.items.clone() };
        self.write(core, "REMOVEFROM", &places);
        if items.is_empty() {
            return self.add(core);
        }
        // RFC 5465 section 7: ahead of the ESEARCH response.
        show(core, &shown, items, Box::new(move |core| self.add(core)))
    }

    fn write(&self, core: &mut Core, label: &str, places: &Places) {
        let Some(snapshot) = &core.selected else { return };
        if let Some(context) = snapshot.contexts.list().get(self.next) {
            let number = |uid: Uid| u32::try_from(snapshot.position(uid)? + 1).ok();
            write(&mut core.out, context, label, places, &number);
        }
    }

    fn add(mut self: Box<Self>, core: &mut Core) -> Step {
        let Some(snapshot) = &mut core.selected else { return self.finish.into() };
        let folder = snapshot.folder;
        let Some(context) = snapshot.contexts.list_mut().get_mut(self.next) else { return self.finish.into() };
        if let Found::Sorted(criteria, order) = &context.found
            && !self.added.is_empty()
        {
            let uids: UidSet = order.iter().copied().chain(self.added.iter()).collect();
            let plan = OrderPlan { folder, uids: uids.iter().collect(), order: Order::Sort(criteria.clone()) };
            return Step::Call(Request::Order(Arc::new(plan)), self);
        }
        let places = context.found.add(&std::mem::take(&mut self.added));
        self.told(core, &places)
    }

    fn told(mut self: Box<Self>, core: &mut Core, places: &Places) -> Step {
        self.write(core, "ADDTO", places);
        if core.selected.as_ref().is_some_and(|snapshot| size(snapshot) > CONTEXT_RESULTS_MAX) {
            return give_up(core, self.finish, &results_limit().to_string());
        }
        self.next += 1;
        self.resume(core)
    }
}

/// No result is kept up to date any more.
fn give_up(core: &mut Core, finish: Finish, reason: &str) -> Step {
    let tags = core.selected.as_mut().map(|snapshot| snapshot.contexts.cancel_all()).unwrap_or_default();
    for tag in tags {
        core.line(&format!("NO [NOUPDATE \"{tag}\"] {reason}"));
    }
    finish.into()
}

impl Running for Updating {
    fn resume(mut self: Box<Self>, core: &mut Core) -> Step {
        let Some(snapshot) = &core.selected else { return self.finish.into() };
        let Some(context) = snapshot.contexts.list().get(self.next) else { return self.finish.into() };
        let scan = self.scan.get_or_insert_with(|| {
            // The full-text index costs more than it spares for few messages.
            let program = compile(&context.key, snapshot).without_index();
            Scan::new(Arc::new(program), snapshot.known(&self.changed))
        });
        match scan.go_on(snapshot) {
            Scanned::Done(matched) => {
                self.scan = None;
                self.matched(core, matched)
            }
            Scanned::Ask(request) => Step::Call(request, self),
            Scanned::Yield => Step::Yield(self),
        }
    }

    fn reply(mut self: Box<Self>, core: &mut Core, reply: Result<Reply, StoreError>) -> Step {
        match (reply, &mut self.scan) {
            (Ok(Reply::Matched(uids)), Some(scan)) => {
                scan.matched(uids);
                self.resume(core)
            }
            (Ok(Reply::Ordered(Ordered::Sorted(sorted))), None) => {
                let added = std::mem::take(&mut self.added);
                let context =
                    core.selected.as_mut().and_then(|snapshot| snapshot.contexts.list_mut().get_mut(self.next));
                let places = context.map(|context| context.found.add_sorted(&added, &sorted)).unwrap_or_default();
                self.told(core, &places)
            }
            _ => give_up(core, self.finish, "This result is no longer kept up to date"),
        }
    }
}

/// Shows items of messages, then goes on. No message becomes `\Seen` by it. What cannot be had now is left out: the client fetches
/// it when it needs it.
pub(super) fn show(core: &mut Core, uids: &UidSet, items: Vec<FetchItem>, then: Then) -> Step {
    let (utf8, implied) = (core.utf8(), core.implied());
    let Some(snapshot) = &core.selected else { return then(core) };
    let items = Arc::new(FetchItems::new(items, snapshot.keywords.clone(), utf8, implied));
    Box::new(Showing { items, left: snapshot.known(uids), then }).resume(core)
}

struct Showing {
    items: Arc<FetchItems>,
    left: Selection,
    then: Then,
}

impl Running for Showing {
    fn resume(mut self: Box<Self>, core: &mut Core) -> Step {
        let Some(snapshot) = &core.selected else { return (self.then)(core) };
        let targets = self.left.take_front(snapshot.fetch_batch_messages()).into_iter().filter_map(|position| {
            let (state, sequence) = (*snapshot.messages().get(position)?, u32::try_from(position + 1).ok()?);
            Some(FetchTarget { sequence, state, flags_changed: false })
        });
        let messages: Vec<FetchTarget> = targets.collect();
        if messages.is_empty() {
            return (self.then)(core);
        }
        let plan = FetchPlan { folder: snapshot.folder, items: self.items.clone(), messages };
        Step::Call(Request::Fetch(Arc::new(plan)), self)
    }

    fn reply(self: Box<Self>, core: &mut Core, reply: Result<Reply, StoreError>) -> Step {
        if reply.is_ok() { self.resume(core) } else { (self.then)(core) }
    }
}
