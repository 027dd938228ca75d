//! FETCH responses about new messages that the client did not ask for by FETCH, but by UPDATE or NOTIFY (RFC 5465).

use std::sync::Arc;

use super::step::{Running, Step};
use super::sync::Then;
use crate::imap::core::Core;
use crate::imap::fetch::{FetchItem, FetchItems, FetchPlan, FetchTarget};
use crate::imap::snapshot::Selection;
use crate::imap::store::{Reply, Request, StoreError};
use crate::imap::types::UidSet;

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
