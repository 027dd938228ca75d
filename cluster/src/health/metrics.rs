//! Counters of the cluster layer, for the node's metrics.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use storage::{Histogram, HistogramView};

/// Live counters, shared by all groups.
#[derive(Default)]
pub(crate) struct Counters {
    pub(crate) proposal: Histogram,
    pub(crate) proposals_failed: AtomicU64,
    pub(crate) proposals_unknown: AtomicU64,
    pub(crate) proposed_bytes: AtomicU64,
    pub(crate) reads: AtomicU64,
    pub(crate) reads_by_message: AtomicU64,
    pub(crate) delegated: AtomicU64,
    pub(crate) delegations_served: AtomicU64,
    pub(crate) delegation_fallbacks: AtomicU64,
    pub(crate) applied_entries: AtomicU64,
    pub(crate) applied_batches: AtomicU64,
    pub(crate) snapshots: AtomicU64,
    pub(crate) rebuilds: AtomicU64,
}

/// The counters at one moment; each is monotonic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClusterMetrics {
    /// Latency from proposal to reply, of the proposals that got one.
    pub proposal: HistogramView,
    /// Proposals that were certainly not applied.
    pub proposals_failed: u64,
    /// Proposals whose outcome is unknown.
    pub proposals_unknown: u64,
    /// Encoded bytes of all proposals.
    pub proposed_bytes: u64,
    /// Reads that passed their barrier.
    pub reads: u64,
    /// Of those, reads that had to ask the group's consensus task.
    pub reads_by_message: u64,
    /// Work that was sent to another node; each attempt counts.
    pub delegated: u64,
    /// Work that was accepted from other nodes.
    pub delegations_served: u64,
    /// Work that ran here without a ready replica, because no other node took it.
    pub delegation_fallbacks: u64,
    /// Entries applied.
    pub applied_entries: u64,
    /// Batches in which they were applied.
    pub applied_batches: u64,
    /// Snapshots taken to compact logs.
    pub snapshots: u64,
    /// Times a failed group was rebuilt.
    pub rebuilds: u64,
}

impl Counters {
    /// The counters now.
    pub fn read(&self) -> ClusterMetrics {
        ClusterMetrics {
            proposal: self.proposal.view(),
            proposals_failed: self.proposals_failed.load(Relaxed),
            proposals_unknown: self.proposals_unknown.load(Relaxed),
            proposed_bytes: self.proposed_bytes.load(Relaxed),
            reads: self.reads.load(Relaxed),
            reads_by_message: self.reads_by_message.load(Relaxed),
            delegated: self.delegated.load(Relaxed),
            delegations_served: self.delegations_served.load(Relaxed),
            delegation_fallbacks: self.delegation_fallbacks.load(Relaxed),
            applied_entries: self.applied_entries.load(Relaxed),
            applied_batches: self.applied_batches.load(Relaxed),
            snapshots: self.snapshots.load(Relaxed),
            rebuilds: self.rebuilds.load(Relaxed),
        }
    }
}
