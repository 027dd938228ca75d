//! Verifies a recipient of a split domain or relay domain at RCPT, by asking its next hop. Mail that the hop would refuse
//! is not accepted, so its bounce cannot go to a forged sender.
//!
//! [`Prober`] runs probes within their bounds: one for all who ask about a recipient, a few for each hop, and none for
//! a known answer.
//!
//! Two servers that probe each other come to an end: the second probe joins the first, which times out, and that result
//! is remembered for longer than the other server's probe can last.

mod memory;
#[cfg(test)]
mod tests;

use super::outside::{NextHop, Outside, Probed};
use crate::limits::callout::{
    CALLOUT_QUEUE_TIMEOUT, CALLOUT_TEXT_BYTES_MAX, CALLOUT_TIMEOUT, CALLOUTS_AT_ONCE, CALLOUTS_PENDING_MAX,
    CALLOUTS_PER_HOP,
};
use crate::recipients::Resolved;
use cluster::runtime::{catch_panic, spawn, timeout};
use futures::future::{BoxFuture, FutureExt as _, Shared};
use mail_core::directory::routing::{Downstream, Routing};
use mail_core::directory::{Directory, fold, normalise_domain};
use mail_core::live::Live;
use memory::{Key, Memory};
use model::ReadError;
use model::directory::domain_aliases;
use model::directory::view::Target;
use parking_lot::Mutex;
use protocols_base::address::Address;
use protocols_smtp::{EnhancedCode, Reply};
use std::collections::HashMap;
use std::sync::{Arc, Weak};
use tokio::sync::Semaphore;

/// The callouts of a node. Clones share answers and running probes.
#[derive(Clone)]
pub struct Callout {
    directory: Directory,
    prober: Arc<Prober>,
}

impl Callout {
    /// Asks the hops of this directory's routing table.
    pub fn new(directory: Directory, outside: Live<Arc<dyn Outside>>) -> Callout {
        Callout { directory, prober: Arc::new(Prober::new(outside)) }
    }

    /// Succeeds at once for a recipient that needs no callout.
    ///
    /// # Errors
    /// The reply to RCPT: the hop's refusal, or a deferral. Own clients are never deferred.
    pub async fn check(&self, to: &Resolved, is_own_client: bool) -> Result<(), Reply> {
        let routing = self.directory.routing();
        let (address, kind) = match self.to_verify(to) {
            Ok(Some(found)) => found,
            Err(_) if !is_own_client => return Err(Reply::try_later("The directory is temporarily unavailable")),
            Ok(None) | Err(_) => return Ok(()),
        };
        // The recipient has a rule of its own, so the sender does not matter.
        let Ok(hop) = NextHop::new(&routing, None, &address, true) else {
            return Ok(());
        };
        match self.prober.ask(routing, hop, address).await {
            Some(Probed::Accepted) => Ok(()),
            Some(Probed::Refused(reply)) => Err(refusal(&reply)),
            _ if is_own_client => Ok(()),
            // A backup MX exists for the time in which the hop is down.
            Some(Probed::Undecided | Probed::Unreachable) if matches!(kind, Downstream::RelayDomain) => Ok(()),
            Some(Probed::Undecided | Probed::Unreachable) => Err(Reply::new(
                451,
                EnhancedCode::new(4, 4, 3),
                "The recipient cannot be verified now, try again later",
            )),
            // Accepting here would let a flood of unknown recipients turn verification off.
            None => {
                let text = format!(
                    "Too many recipients are being verified (limit: {CALLOUTS_PER_HOP} for a next hop, \
                     {CALLOUTS_AT_ONCE} in all), try again later"
                );
                Err(Reply::new(451, EnhancedCode::new(4, 4, 5), text))
            }
        }
    }

    /// The address to ask about. Members of aliases and the addresses that a rule names are the operator's word.
    fn to_verify(&self, to: &Resolved) -> Result<Option<(Address, Downstream)>, ReadError> {
        let [Target::Outside(target)] = to.targets.as_slice() else { return Ok(None) };
        let Some((local, domain)) = target.rsplit_once('@') else { return Ok(None) };
        let Ok(address) = Address::parse(target).or_else(|_| Address::from_parts(local, domain)) else {
            return Ok(None);
        };
        let kind = self.directory.downstream(&address.unquoted())?;
        let Some(kind @ (Downstream::SplitDomain | Downstream::RelayDomain)) = kind else { return Ok(None) };
        Ok(self.is_same_mailbox(&to.recipient.address, &address)?.then_some((address, kind)))
    }

    /// Whether `target` is the address that the client named, or that address in the main domain of a domain alias.
    fn is_same_mailbox(&self, named: &Address, target: &Address) -> Result<bool, ReadError> {
        if fold(named.local_part()) != fold(target.local_part()) {
            return Ok(false);
        }
        let (Ok(own), Ok(main)) = (normalise_domain(named.domain()), normalise_domain(target.domain())) else {
            return Ok(false);
        };
        Ok(own == main || self.directory.with_rows(|rows| domain_aliases::target(rows, &own))? == Some(main))
    }
}

/// The hop's refusal as one line of ASCII. Codes below 550 would be about this session, and 521 would end it.
fn refusal(reply: &Reply) -> Reply {
    let printable = |character: char| match character {
        ' '..='~' => character,
        '\n' => ' ',
        _ => '?',
    };
    let said = String::from_iter(reply.text().chars().map(printable).take(CALLOUT_TEXT_BYTES_MAX));
    let code = if (550..=559).contains(&reply.code()) { reply.code() } else { 550 };
    let enhanced = reply.enhanced().unwrap_or(EnhancedCode::new(5, 1, 1));
    Reply::new(code, enhanced, format!("The recipient's server refuses this address: {said}"))
}

/// Gives `None` when no probe was free.
type Pending = Shared<BoxFuture<'static, Option<Probed>>>;

struct Prober {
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
    fn new(outside: Live<Arc<dyn Outside>>) -> Prober {
        Prober { outside, permits: Semaphore::new(CALLOUTS_AT_ONCE), state: Mutex::default() }
    }

    /// `None` when no probe was free. An old good answer counts while there is no new decision.
    async fn ask(self: &Arc<Self>, routing: Arc<Routing>, hop: NextHop, to: Address) -> Option<Probed> {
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
