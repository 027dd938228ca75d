//! Runs probes within their bounds: one for all who ask about a recipient, a few for each hop, and none for a known answer.
//!
//! Two servers that probe each other come to an end: the second probe joins the first, which times out, and that result
//! is remembered for longer than the other server's probe can last.

use super::memory::{Key, Memory};
use crate::limits::callout::{
    CALLOUT_QUEUE_TIMEOUT, CALLOUT_TIMEOUT, CALLOUTS_AT_ONCE, CALLOUTS_PENDING_MAX, CALLOUTS_PER_HOP,
};
use crate::queue::outside::{NextHop, Outside, Probed};
use cluster::runtime::{catch_panic, spawn, timeout};
use futures::future::{BoxFuture, FutureExt as _, Shared};
use mail_core::directory::routing::Routing;
use mail_core::live::Live;
use parking_lot::Mutex;
use protocols::address::Address;
use std::collections::HashMap;
use std::sync::{Arc, Weak};
use tokio::sync::Semaphore;

/// Gives `None` when no probe was free.
type Pending = Shared<BoxFuture<'static, Option<Probed>>>;

pub(super) struct Prober {
    outside: Live<Arc<dyn Outside>>,
    permits: Semaphore,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The table under which the remembered failures happened.
    routing: Arc<Routing>,
    memory: Memory,
    pending: HashMap<Key, Pending>,
    /// The permits of each hop that has pending probes.
    hops: HashMap<String, Weak<Semaphore>>,
}

impl Prober {
    pub(super) fn new(outside: Live<Arc<dyn Outside>>) -> Prober {
        Prober { outside, permits: Semaphore::new(CALLOUTS_AT_ONCE), state: Mutex::default() }
    }

    /// `None` when no probe was free. An old good answer counts while there is no new decision.
    pub(super) async fn ask(self: &Arc<Self>, routing: Arc<Routing>, hop: NextHop, to: Address) -> Option<Probed> {
        let key = (hop.destination(), to);
        let answer = match self.begin(routing, hop, &key) {
            Ok(pending) => pending.await,
            Err(answer) => answer,
        };
        let is_decided = matches!(answer, Some(Probed::Accepted | Probed::Refused(_)));
        if !is_decided && self.state.lock().memory.was_good(&key) { Some(Probed::Accepted) } else { answer }
    }

    /// The probe to wait for, or else the answer.
    fn begin(self: &Arc<Self>, routing: Arc<Routing>, hop: NextHop, key: &Key) -> Result<Pending, Option<Probed>> {
        let mut state = self.state.lock();
        if !Arc::ptr_eq(&state.routing, &routing) {
            state.routing = routing;
            state.memory.forget_failures();
        }
        if let Some(known) = state.memory.current(key) {
            return Err(Some(known));
        }
        if let Some(pending) = state.pending.get(key) {
            return Ok(pending.clone());
        }
        if state.pending.len() >= CALLOUTS_PENDING_MAX {
            return Err(None);
        }
        state.hops.retain(|_, permits| permits.strong_count() > 0);
        let permits = state.hops.get(&key.0).and_then(Weak::upgrade);
        let permits = permits.unwrap_or_else(|| Arc::new(Semaphore::new(CALLOUTS_PER_HOP)));
        state.hops.insert(key.0.clone(), Arc::downgrade(&permits));
        // A task of its own, because the session that asked first may end before the others.
        let task = spawn(Arc::clone(self).run(permits, hop, key.clone()));
        let pending = task.map(|answer| answer.ok().flatten()).boxed().shared();
        state.pending.insert(key.clone(), pending.clone());
        Ok(pending)
    }

    async fn run(self: Arc<Self>, of_hop: Arc<Semaphore>, hop: NextHop, key: Key) -> Option<Probed> {
        let answer = catch_panic(self.probe(&of_hop, &hop, &key)).await.ok().flatten();
        self.state.lock().pending.remove(&key);
        answer
    }

    async fn probe(&self, of_hop: &Semaphore, hop: &NextHop, key: &Key) -> Option<Probed> {
        let acquire = async { (of_hop.acquire().await, self.permits.acquire().await) };
        let permits = timeout(CALLOUT_QUEUE_TIMEOUT, acquire).await;
        // An earlier probe may have found the hop unreachable meanwhile.
        let known = self.state.lock().memory.current(key);
        if known.is_some() || permits.is_err() {
            return known;
        }
        let outside = self.outside.get();
        let probed = timeout(CALLOUT_TIMEOUT, outside.probe(hop, &key.1)).await.unwrap_or(Probed::Unreachable);
        if probed == Probed::Unreachable {
            tracing::warn!(hop = %key.0, "recipient verification failed: the next hop is unreachable");
        }
        self.state.lock().memory.insert(key.clone(), probed.clone());
        Some(probed)
    }
}
