//! Samples this node's disk, clock and replicas, and exchanges vitals with the peers while something is wrong.
//! Waits for nothing but its timer, so it runs on while the disk or a consensus task hangs.

use crate::health::disk::{DiskCondition, DiskJudge, DiskReport, Sample, samples_in};
use crate::health::fitness::{Fitness, Observed, Position, Vitals};
use crate::health::held_growth::HeldGrowth;
use crate::health::status::{GroupStatus, Role};
use crate::limits::{
    BLOCKED_AFTER, DISK_OPERATION_SLOW, DISK_PROBE_INTERVAL, HEALTH_SAMPLE_INTERVAL, REPLICA_LAG_MAX, VITALS_INTERVAL,
};
use crate::members::sick_leader;
use crate::members::status_poll::{HealthRequest, request_health};
use crate::node::context::NodeContext;
use crate::raft::group::Group;
use crate::runtime::{Instant, ticks};
use model::{GroupId, NodeId};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use storage::{Access, Store};
use tokio::sync::oneshot::{self, error::TryRecvError};

/// Samples the disk, with one probe at a time.
#[derive(Default)]
struct DiskSampler {
    judge: DiskJudge,
    condition: DiskCondition,
    probe: Option<oneshot::Receiver<io::Result<()>>>,
    since_probe: Duration,
    probe_failures: u32,
}

/// The recent past of a running replica.
#[derive(Default)]
struct Track {
    /// Newest first.
    positions: VecDeque<Position>,
    blocked_for: Duration,
    leaderless_for: Duration,
}

impl Track {
    /// Whether apply has work, and has not advanced since the last sample. No write is answered meanwhile (I20).
    fn is_stuck(&self, applied: Option<u64>, has_entries_to_apply: bool) -> bool {
        has_entries_to_apply && self.positions.front().is_some_and(|before| before.applied == applied)
    }
}

/// By group and replica id.
type Tracks = BTreeMap<(GroupId, u64), Track>;

/// Never returns.
pub async fn run(context: Arc<NodeContext>) {
    let mut ticks = ticks(HEALTH_SAMPLE_INTERVAL);
    let mut disk = DiskSampler::default();
    let mut tracks = Tracks::new();
    let mut sent = Vitals::default();
    let mut sent_at = Instant::now();
    let mut growth = HeldGrowth::default();
    let mut led_as_witness = false;
    loop {
        ticks.tick().await;
        let groups = context.replicas.groups();
        let peers: BTreeSet<NodeId> = context.transport.peers().into_iter().map(|peer| peer.node).collect();
        let statuses = Vec::from_iter(groups.iter().map(|group| group.status()));
        context.leaderless_times.sample(&context.leaderless(&statuses));
        let sampled = groups.iter().zip(&statuses);
        tracks = sampled.filter_map(|(group, status)| advance(&context, group, status, &mut tracks)).collect();
        let earlier = tracks.iter().filter_map(|((group, _), track)| Some((*group, *track.positions.back()?)));
        let is_witness = context.store.is_witness();
        let mut witnesses = context.directory.last_rows().map(|rows| rows.witnesses.clone()).unwrap_or_default();
        witnesses.extend(is_witness.then_some(context.node));
        context.router.vitals.observe(Observed {
            disk: disk.sample(&context.store),
            earlier: earlier.collect(),
            unresponsive: context.peer_client.liveness.unresponsive(&peers),
            witnesses,
            held_bytes_per_day: if is_witness { growth.observe(context.store.held().bytes) } else { 0 },
        });
        let own = own_vitals(&context, &groups, &tracks);
        context.router.vitals.record(context.node, own.clone());
        // It needs the vitals of the full nodes to choose a successor.
        let leads_as_witness = is_witness && statuses.iter().any(|status| status.role == Role::Leader);
        let has_changed = own.fitness() != sent.fitness()
            || own.blocked != sent.blocked
            || own.defers_mail != sent.defers_mail
            || (leads_as_witness && !led_as_witness);
        led_as_witness = leads_as_witness;
        let is_wrong = own.fitness() != Fitness::Fit || !own.blocked.is_empty() || own.defers_mail || leads_as_witness;
        if own.defers_mail && !sent.defers_mail {
            tracing::warn!("the witness is needed for a quorum and its disk is nearly full, deferring new mail");
        }
        if has_changed || (is_wrong && sent_at.elapsed() >= VITALS_INTERVAL) {
            exchange(&context, &peers, &own);
            sent = own.clone();
            sent_at = Instant::now();
        }
        for replica in groups.iter().filter_map(|group| group.replica()) {
            if let Some(track) = tracks.get(&(replica.context().group, replica.context().replica)) {
                sick_leader::steer(&context, &replica, &own, track.leaderless_for);
            }
        }
    }
}

/// Takes a running replica's track out of `tracks` and adds a sample.
fn advance(
    context: &NodeContext,
    group: &Group,
    status: &GroupStatus,
    tracks: &mut Tracks,
) -> Option<((GroupId, u64), Track)> {
    let replica = group.replica()?;
    let key = (status.group, group.context().replica);
    let mut track = tracks.remove(&key).unwrap_or_default();
    // Only a leader's log never shrinks within a term.
    let last_log = if status.role == Role::Leader { status.last_log } else { status.applied };
    // On a full disk, apply waits for space, and writes are refused with that reason.
    let has_space = !replica.context().space.status().exhausted;
    let is_stuck = has_space && track.is_stuck(status.applied, replica.has_entries_to_apply());
    track.positions.push_front(Position { term: status.term, last_log, applied: status.applied });
    track.positions.truncate(samples_in(REPLICA_LAG_MAX) + 1);
    let lasting = |time, goes_on| if goes_on { time + HEALTH_SAMPLE_INTERVAL } else { Duration::ZERO };
    // Every node detects a lost quorum by itself, and its return.
    let has_quorum = !context.quorums.has_lost(status.group);
    let is_blocked = replica.leads() && has_quorum && (is_stuck || !context.router.can_commit(&replica, false));
    track.blocked_for = lasting(track.blocked_for, is_blocked);
    track.leaderless_for = lasting(track.leaderless_for, replica.leader_is_silent());
    if track.blocked_for == BLOCKED_AFTER && is_stuck {
        tracing::warn!(group = %status.group, "committed entries are not being applied, writes wait");
    } else if track.blocked_for == BLOCKED_AFTER {
        tracing::warn!(group = %status.group, "too many voters are behind or hung, rejecting writes");
    }
    Some((key, track))
}

fn own_vitals(context: &NodeContext, groups: &[Arc<Group>], tracks: &Tracks) -> Vitals {
    let stopped = groups.iter().filter(|group| group.replica().is_none() || group.context().history.fence().is_some());
    let blocked = tracks.iter().filter(|(_, track)| track.blocked_for >= BLOCKED_AFTER);
    let shards = groups.iter().filter(|group| !group.context().group.is_directory());
    let defers_mail = shards.filter_map(|group| group.replica()).any(|at| context.router.needs_full_witness(&at));
    Vitals {
        disk: context.disk(),
        has_wrong_clock: !context.clock.trust().may_lead(),
        stopped: stopped.map(|group| group.context().group).collect(),
        blocked: blocked.map(|((group, _), _)| *group).collect(),
        lacks_space: context.store.space().full,
        defers_mail,
    }
}

/// Sends `own` to each peer and records its answer.
fn exchange(context: &Arc<NodeContext>, peers: &BTreeSet<NodeId>, own: &Vitals) {
    for node in peers.iter().copied() {
        let caller = context.clone();
        let request = HealthRequest::Exchange(own.clone());
        context.spawn(async move {
            if let Some(Some(vitals)) = request_health(&caller, node, &request).await {
                caller.router.vitals.record(node, vitals);
            }
        });
    }
}

impl DiskSampler {
    fn sample(&mut self, store: &Store) -> DiskReport {
        self.poll_probe(store);
        let watch = store.io_watch();
        let report = self.judge.observe(Sample {
            read_stalled: watch.sample(Access::Read),
            write_stalled: watch.sample(Access::Write),
            probe_pending: if self.probe.is_some() { self.since_probe } else { Duration::ZERO },
            probe_failures: self.probe_failures,
        });
        if std::mem::replace(&mut self.condition, report.condition) != report.condition {
            match report.condition {
                DiskCondition::Healthy => tracing::info!("the disk is healthy again"),
                sick => tracing::warn!(stalled_ms = report.stalled_ms, "the disk is {sick}; this node avoids leading"),
            }
        }
        report
    }

    /// A slow probe is repeated at once, so that an idle disk is judged like a busy one.
    fn poll_probe(&mut self, store: &Store) {
        self.since_probe += HEALTH_SAMPLE_INTERVAL;
        let interval = if self.probe.is_some() { DISK_OPERATION_SLOW } else { DISK_PROBE_INTERVAL };
        match self.probe.as_mut().map(oneshot::Receiver::try_recv) {
            Some(Err(TryRecvError::Empty)) => return,
            Some(Ok(Ok(()))) => self.probe_failures = 0,
            Some(Ok(Err(error))) => {
                self.probe_failures = self.probe_failures.saturating_add(1);
                if self.probe_failures == 1 {
                    tracing::warn!(%error, "disk probe failed");
                }
            }
            Some(Err(TryRecvError::Closed)) | None => {}
        }
        self.probe = None;
        if self.since_probe >= interval {
            let (done, probe) = oneshot::channel();
            store.probe(Box::new(move |result| drop(done.send(result))));
            self.probe = Some(probe);
            self.since_probe = Duration::ZERO;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn apply_is_stuck_while_it_has_work_and_does_not_advance() {
        let mut track = Track::default();
        assert!(!track.is_stuck(Some(7), true), "one sample shows nothing");

        track.positions.push_front(Position { term: 1, last_log: Some(9), applied: Some(7) });
        assert!(track.is_stuck(Some(7), true));
        assert!(!track.is_stuck(Some(8), true) && !track.is_stuck(Some(7), false));
    }
}
