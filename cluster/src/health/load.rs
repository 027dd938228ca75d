//! How many proposals this node works on. A busy node trades a little latency for fewer messages; an idle one does not.

use crate::limits::BUSY_PROPOSALS;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// Counts the proposals in flight.
pub struct Load {
    in_flight: AtomicUsize,
    busy_from: AtomicUsize,
}

/// One proposal, until it is dropped.
pub struct InFlight<'a>(&'a Load);

impl Default for Load {
    fn default() -> Self {
        Load { in_flight: AtomicUsize::new(0), busy_from: AtomicUsize::new(BUSY_PROPOSALS) }
    }
}

impl Load {
    /// Counts a proposal.
    pub fn enter(&self) -> InFlight<'_> {
        self.in_flight.fetch_add(1, Relaxed);
        InFlight(self)
    }

    /// Whether so many are in flight that the node is busy.
    pub fn is_busy(&self) -> bool {
        self.in_flight.load(Relaxed) >= self.busy_from.load(Relaxed)
    }

    /// Sets how many those are.
    pub fn set_busy_from(&self, proposals: usize) {
        self.busy_from.store(proposals, Relaxed);
    }
}

impl Drop for InFlight<'_> {
    fn drop(&mut self) {
        self.0.in_flight.fetch_sub(1, Relaxed);
    }
}
