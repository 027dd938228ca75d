//! Routes and limits that name MX hosts, such as `mx:*.protection.outlook.com`.
//!
//! Microsoft receives for countless domains and blocks or throttles a sender for all of them at once, so no list of
//! domains can describe it. But a shard chooses a message's destination before it claims the message, and cannot wait
//! for the DNS then. So each delivery looks the MX hosts up and decides, and the shard goes by the last answer. Where
//! the two differ, the delivery takes a turn at the right destination.

use crate::limits::queue::EXCHANGES_REMEMBERED_MAX;
use crate::queue::outside::{NextHop, Outside};
use crate::queue::result::Obstacle;
use crate::queue::worker::Worker;
use mail_core::directory::routing::{Hop, Rule};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;

/// The names of the MX hosts of the domains that were looked up. Clones share them.
#[derive(Clone, Default)]
pub(in crate::queue) struct KnownExchanges(Arc<Mutex<HashMap<String, Vec<String>>>>);

impl Worker {
    /// The hop after rules and limits by MX. Asks the DNS only if there are any.
    ///
    /// # Errors
    /// When the lookup has failed for now: the mail must not take a way that a rule avoids.
    pub(in crate::queue) async fn hop_by_dns(&self, outside: &dyn Outside, hop: NextHop) -> Result<NextHop, Obstacle> {
        if !self.depends_on_exchanges(&hop) {
            return Ok(hop);
        }
        let names = outside.exchanges(&hop).await?;

        let mut known = self.destinations.exchanges.0.lock();
        if known.len() >= EXCHANGES_REMEMBERED_MAX {
            known.clear();
        }
        known.insert(hop.domain.clone(), names.clone());
        drop(known);

        Ok(self.hop_among(hop, &names))
    }

    /// The destination that the hop had at its last lookup.
    pub(in crate::queue) fn likely_destination(&self, hop: NextHop) -> String {
        let known = || self.destinations.exchanges.0.lock().get(&hop.domain).cloned();
        match self.depends_on_exchanges(&hop).then(known).flatten() {
            Some(names) => self.hop_among(hop, &names).destination(),
            None => hop.destination(),
        }
    }

    fn depends_on_exchanges(&self, hop: &NextHop) -> bool {
        hop.follows_exchange_rules || (hop.relay.is_none() && self.destinations.shares.has_exchange_limits())
    }

    fn hop_among(&self, mut hop: NextHop, exchanges: &[String]) -> NextHop {
        let routing = self.directory.routing();
        match routing.exchange_rule(exchanges).filter(|_| hop.follows_exchange_rules).and_then(Rule::hop) {
            Some(Hop::Host(relay)) => (hop.relay, hop.is_smarthost) = (Some(relay.clone()), true),
            Some(Hop::Mx) => hop.relay = None,
            Some(Hop::Discard | Hop::Reject) | None => {}
        }
        hop.exchange_limit = self.destinations.shares.exchange_limit(&hop.domain, exchanges);
        hop
    }
}
