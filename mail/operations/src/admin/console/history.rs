//! Samples this node's history, and collects that of all nodes.

use super::overview::disk_space;
use super::peers::{Peers, Question};
use crate::admin::Admin;
use mail_api::admin::{AdminError, History, HistorySpan};
use mail_core::history::{Rings, merge};
use mail_core::metrics::Metrics;

impl Admin {
    /// To be called every [`crate::limits::console::SAMPLE_INTERVAL`].
    pub fn sample_history(&self, metrics: &Metrics) {
        self.console.history.lock().sample(self.services.clock.now(), metrics, disk_space(self));
    }
}

pub async fn of_cluster(admin: &Admin, span: HistorySpan) -> Result<History, AdminError> {
    let rings = rings(&Peers::all(admin).await?, span).await;
    Ok(merge(span, admin.services.clock.now(), &rings))
}

/// Those of the peers, and this node's own.
pub async fn rings(peers: &Peers<'_>, span: HistorySpan) -> Rings {
    let mut rings = peers.ask_all(Question::History(span)).await;
    let own = peers.admin.console.history.lock().ring(span).clone();
    rings.insert(peers.admin.services.cluster.status().node_name, Some(own));
    rings
}
