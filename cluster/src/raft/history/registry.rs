//! The histories of all replicas of a node, and its incidents. They are known before the replicas run.

use super::History;
use super::testimony::{Inquiry, Testimonies};
use crate::health::history::{HistoryReport, Incident, IncidentKind};
use crate::limits::INCIDENT_WINDOW;
use model::{GroupId, NodeId, UnixMillis};
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::{Acquire, Release};
use std::sync::{Arc, Weak};
use tokio::sync::{Notify, watch};

/// The histories of one node.
#[derive(Default)]
pub struct Histories {
    open: Mutex<BTreeMap<GroupId, Weak<History>>>,
    is_complete: AtomicBool,
    incidents: Mutex<Incidents>,
    /// The incidents that are on disk.
    pub saved_incidents: watch::Sender<Vec<Incident>>,
    /// Notified when an incident or a fence should be saved at once.
    pub urgent: Notify,
    /// Notified when a replica was replaced.
    pub replaced: Notify,
}

#[derive(Default)]
struct Incidents {
    /// What has no time yet.
    noticed: Vec<(IncidentKind, GroupId)>,
    latest: Vec<Incident>,
    set_aside: u64,
}

impl Histories {
    pub(in crate::raft) fn add(&self, group: GroupId, history: &Arc<History>) {
        self.open.lock().insert(group, Arc::downgrade(history));
    }

    /// All replicas that are on disk have been added.
    pub fn complete(&self) {
        self.is_complete.store(true, Release);
    }

    /// The replica of `group` is being erased.
    pub fn remove(&self, group: GroupId) {
        self.open.lock().remove(&group);
    }

    pub(in crate::raft) fn get(&self, group: GroupId) -> Option<Arc<History>> {
        self.open.lock().get(&group)?.upgrade()
    }

    pub(in crate::raft) fn all(&self) -> Vec<(GroupId, Arc<History>)> {
        self.open.lock().iter().filter_map(|(group, history)| Some((*group, history.upgrade()?))).collect()
    }

    /// Answers the inquiry of `node`.
    pub(in crate::raft) fn testify(&self, node: NodeId, inquiry: Inquiry) -> Testimonies {
        let is_complete = self.is_complete.load(Acquire);
        let testify = |(group, applied)| match self.get(group) {
            Some(history) if history.is_outvoted() => None,
            Some(history) => Some((group, Some(history.standing().testify(node, applied)))),
            None => is_complete.then_some((group, None)),
        };
        inquiry.into_iter().filter_map(testify).collect()
    }

    /// Makes all histories durable. Blocks.
    pub fn save(&self) -> io::Result<()> {
        let mut written = None;
        for (_, history) in self.all() {
            if history.save()? {
                written = Some(history);
            }
        }
        written.map_or(Ok(()), |history| history.log.sync_histories())
    }

    /// Adds a replica to the current incident of a kind.
    pub(in crate::raft) fn notice(&self, kind: IncidentKind, group: GroupId) {
        let noticed = &mut self.incidents.lock().noticed;
        if !noticed.contains(&(kind, group)) {
            noticed.push((kind, group));
        }
        self.urgent.notify_one();
    }

    /// As [`Self::notice`] for a divergence, and waits until that is on disk: the replacement removes the evidence.
    pub(in crate::raft) async fn notice_divergence(&self, group: GroupId) {
        let names_it =
            |incident: &Incident| incident.kind == IncidentKind::Diverged && incident.groups.contains(&group);
        self.saved_incidents.send_modify(|saved| saved.retain(|earlier| !names_it(earlier)));
        self.notice(IncidentKind::Diverged, group);
        // The sender is in `self`, which outlives this.
        let _ = self.saved_incidents.subscribe().wait_for(|saved| saved.iter().any(names_it)).await;
    }

    /// One replica has old data. The others share its disk, and may lack what only an absent peer has recorded.
    pub(in crate::raft) fn fence_all(&self) {
        for (group, history) in self.all() {
            let mut standing = history.standing();
            if standing.record.fenced.is_none() && !standing.has_conflict() {
                standing.raise_fence(IncidentKind::OldData);
                self.notice(IncidentKind::OldData, group);
            }
        }
    }

    /// Takes over the incidents of earlier runs.
    pub fn restore_incidents(&self, earlier: Vec<Incident>) {
        self.incidents.lock().latest.clone_from(&earlier);
        self.saved_incidents.send_replace(earlier);
    }

    /// Dates what was noticed since the last call, and returns all incidents.
    pub fn incidents(&self, now: UnixMillis) -> Vec<Incident> {
        let Incidents { noticed, latest, .. } = &mut *self.incidents.lock();
        for (kind, group) in noticed.drain(..) {
            latest.retain(|past| past.kind != kind || u128::from(now.abs_diff(past.at)) < INCIDENT_WINDOW.as_millis());
            match latest.iter_mut().find(|incident| incident.kind == kind) {
                Some(incident) => drop(incident.groups.insert(group)),
                None => {
                    log(kind);
                    latest.push(Incident { kind, at: now, groups: BTreeSet::from([group]), returned: 0 });
                }
            }
        }
        latest.clone()
    }

    /// `returned` more messages are back, and `left` are still set aside.
    pub fn record_salvage(&self, returned: u64, left: u64) {
        let mut incidents = self.incidents.lock();
        incidents.set_aside = left;
        for incident in incidents.latest.iter_mut().filter(|incident| incident.kind == IncidentKind::Diverged) {
            incident.returned += returned;
        }
    }

    /// Touches no disk.
    pub fn report(&self) -> HistoryReport {
        let fenced = self.all().into_iter().filter_map(|(group, history)| Some((group, history.fence()?))).collect();
        let incidents = self.incidents.lock();
        HistoryReport { fenced, incidents: incidents.latest.clone(), set_aside: incidents.set_aside }
    }
}

fn log(kind: IncidentKind) {
    match kind {
        IncidentKind::OldData => tracing::error!(
            "this node has less data than it acknowledged, as after a restored snapshot; it catches up before it votes"
        ),
        IncidentKind::Diverged => tracing::error!(
            "the other nodes continued without changes that this node has; mail that only it has is put back"
        ),
    }
}
