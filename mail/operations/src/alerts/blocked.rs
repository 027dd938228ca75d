//! The alert for a node that cannot write at all, for lack of a quorum or a usable disk. Its state is local and the
//! node calls the webhook itself; the notifications move to the replicated outbox, for mail, once writes work again.

use super::Alerts;
use super::monitor::{Debounce, Observation};
use super::state::{Kind, Problem, State};
use crate::limits::alerts::{OBSERVATIONS_PER_DELAY, TICK};
use cluster::DiskCondition;
use cluster::runtime::{Instant, beat};
use futures::FutureExt;
use mail_core::health::{bounded, lost_quorum};
use mail_core::runner::JobHandle;
use model::GroupId;

impl Alerts {
    /// Runs on every node. Never returns.
    pub(super) async fn watch_blocked_writes(self, job: JobHandle) {
        let mut state = self.local_state().await;
        let (mut saved, mut debounce, mut attempted) = (state.clone(), Debounce::default(), Instant::now());
        let mut is_paused = false;
        loop {
            beat(TICK).await;
            // A hung disk must not hold up the alert about itself.
            if !mail_core::health::is_disk_hung(&self.cluster) {
                is_paused = self.is_paused();
            }
            if is_paused {
                job.report(Ok(()));
                continue;
            }
            let (delay, obstacle) = (self.host.options().delay, self.obstacle());
            let is_blocked = obstacle.is_some();
            let reported = obstacle.filter(|_| !state.open.is_empty() || self.is_reporter());
            let problems =
                Vec::from_iter(reported.map(|text| Problem::new(Kind::WritesBlocked, &self.hostname, &text)));
            let seen = Observation { problems, unknown: Vec::new() };
            for change in debounce.due(&state, &[Kind::WritesBlocked], &seen, Instant::now(), delay) {
                change.apply(&mut state, self.clock.now());
            }
            // Before the request, so that a restart repeats its id.
            self.save(&state, &mut saved).await;
            if !state.outbox.is_empty() && attempted.elapsed() >= delay / OBSERVATIONS_PER_DELAY {
                if let Err(error) = self.pass_on(&mut state, is_blocked).await {
                    tracing::warn!(error, "failed to send an alert, will retry");
                }
                attempted = Instant::now();
                self.save(&state, &mut saved).await;
            }
            job.report(Ok(()));
        }
    }

    pub(super) async fn local_state(&self) -> State {
        State::parse(self.host.load().await.as_deref()).unwrap_or_default()
    }

    async fn save(&self, state: &State, saved: &mut State) {
        if state != saved {
            let text = serde_json::to_string(state).unwrap_or_default();
            // A hung disk must not hold up the alert about itself.
            if bounded(&self.cluster, self.host.save(text).map(Ok)).await.is_ok() {
                saved.clone_from(state);
            }
        }
    }

    fn has_unusable_disk(&self) -> bool {
        matches!(self.cluster.disk().condition, DiskCondition::Full | DiskCondition::Failing | DiskCondition::Hung)
    }

    fn obstacle(&self) -> Option<String> {
        if self.has_unusable_disk() {
            let condition = self.cluster.disk().condition;
            return Some(format!("the disk is {condition} and this node cannot write; see: mailnode status"));
        }
        if self.cluster.is_blocked(GroupId::DIRECTORY) && !self.cluster.has_lost_quorum(GroupId::DIRECTORY) {
            return Some("too few replicas of the directory can commit; see: mailnode status".to_owned());
        }
        self.cluster.has_lost_quorum(GroupId::DIRECTORY).then(|| lost_quorum(&self.cluster, &self.directory))?
    }

    /// Of the full nodes that still reach each other, the one with the lowest id reports a lost quorum.
    fn is_reporter(&self) -> bool {
        let (peers, witnesses) = (self.cluster.peers(), self.cluster.witnesses());
        let mut rivals = peers.iter().filter(|peer| peer.connected && !witnesses.contains(&peer.node));
        !self.cluster.is_witness() && (self.has_unusable_disk() || rivals.all(|peer| peer.node > self.cluster.node()))
    }

    async fn pass_on(&self, local: &mut State, is_blocked: bool) -> Result<(), String> {
        if is_blocked {
            for notification in local.outbox.iter_mut().filter(|notification| notification.webhook_pending) {
                self.post(notification).await?;
                notification.webhook_pending = false;
            }
        } else {
            self.update(|state| local.outbox.iter().for_each(|notification| state.enqueue(notification.clone())))
                .await?;
            local.outbox.clear();
        }
        Ok(())
    }
}
