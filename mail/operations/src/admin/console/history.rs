//! Samples this node's history, and collects that of all nodes.

use super::overview::disk_space;
use super::peers::{Peers, Question};
use crate::admin::Admin;
use mail::history::{Ring, merge};
use mail::metrics::Metrics;
use mail_api::admin::{AdminError, History, HistorySpan};

impl Admin {
    /// To be called every [`crate::limits::console::SAMPLE_INTERVAL`].
    pub fn sample_history(&self, metrics: &Metrics) {
        self.console.history.lock().sample(self.services.clock.now(), metrics, disk_space(self));
    }
}

pub async fn of_cluster(admin: &Admin, span: HistorySpan) -> Result<History, AdminError> {
    let answers = Peers::all(admin).await?.ask_all::<Ring>(Question::History(span)).await;
    let missing = answers.iter().filter(|(_, ring)| ring.is_none()).map(|(name, _)| name.clone()).collect();
    let own = admin.console.history.lock().ring(span).clone();
    let rings = Vec::from_iter(answers.into_values().flatten().chain([own]));
    Ok(History { missing, ..merge(span, admin.services.clock.now(), &rings) })
}
