//! Counts the disk operations in flight, so that one that never returns is noticed. Reads no clock: a sampler asks
//! whether the operations that it saw before have ended, which works in virtual time too.

use crate::limits::IO_WATCH_STRIPES;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

/// The kind of a disk operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// Reads data or metadata.
    Read,
    /// Changes or syncs them.
    Write,
}

/// The operations in flight on one node's disk.
#[derive(Default)]
pub struct IoWatch {
    reads: InFlight,
    writes: InFlight,
}

/// Two generations of counters. New operations join the current one, so the other can only drain.
#[derive(Default)]
struct InFlight {
    current: AtomicBool,
    stripes: [Stripe; IO_WATCH_STRIPES],
}

/// Aligned, so that threads which scan rows share no cache line.
#[derive(Default)]
#[repr(align(128))]
struct Stripe([AtomicUsize; 2]);

/// Names the counter of an operation in flight.
#[must_use = "the disk counts as hung until the operation is ended"]
pub struct IoTicket {
    access: Access,
    stripe: usize,
    generation: usize,
}

/// An operation that is in flight until this is dropped.
#[must_use]
pub struct IoGuard<'a>(&'a AtomicUsize);

static THREADS: AtomicUsize = AtomicUsize::new(0);

thread_local! {
    static STRIPE: usize = THREADS.fetch_add(1, Relaxed) % IO_WATCH_STRIPES;
}

impl IoWatch {
    /// An operation begins.
    pub fn begin(&self, access: Access) -> IoGuard<'_> {
        IoGuard(self.counter(&self.submit(access)))
    }

    /// Runs one operation.
    pub(crate) fn during<T>(&self, access: Access, operation: impl FnOnce() -> T) -> T {
        let _in_flight = self.begin(access);
        operation()
    }

    /// An operation begins that ends in a callback.
    pub(crate) fn submit(&self, access: Access) -> IoTicket {
        let generation = usize::from(self.of(access).current.load(Relaxed));
        let ticket = IoTicket { access, stripe: STRIPE.with(|stripe| *stripe), generation };
        self.counter(&ticket).fetch_add(1, Relaxed);
        ticket
    }

    /// Ends an operation of [`Self::submit`].
    pub(crate) fn complete(&self, ticket: IoTicket) {
        self.counter(&ticket).fetch_sub(1, Relaxed);
    }

    /// Whether an operation is still in flight that began before the last call that returned `false`. For one sampler.
    pub fn sample(&self, access: Access) -> bool {
        let InFlight { current, stripes } = self.of(access);
        let older = !current.load(Relaxed);
        let is_stalled = stripes.iter().any(|stripe| stripe.0[usize::from(older)].load(Relaxed) > 0);
        if !is_stalled {
            current.store(older, Relaxed);
        }
        is_stalled
    }

    fn counter(&self, ticket: &IoTicket) -> &AtomicUsize {
        &self.of(ticket.access).stripes[ticket.stripe].0[ticket.generation]
    }

    fn of(&self, access: Access) -> &InFlight {
        match access {
            Access::Read => &self.reads,
            Access::Write => &self.writes,
        }
    }
}

impl Drop for IoGuard<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_that_is_never_idle_is_not_stalled() {
        let watch = IoWatch::default();
        let mut running = watch.submit(Access::Write);
        for _ in 0..5 {
            assert!(!watch.sample(Access::Write));
            watch.complete(std::mem::replace(&mut running, watch.submit(Access::Write)));
        }
    }

    #[test]
    fn quick_operations_do_not_hide_one_that_hangs() {
        let watch = IoWatch::default();
        let hung = watch.begin(Access::Read);
        assert!(!watch.sample(Access::Read));
        for _ in 0..5 {
            watch.during(Access::Read, || ());
            assert!(watch.sample(Access::Read) && !watch.sample(Access::Write));
        }
        drop(hung);
        assert!(!watch.sample(Access::Read));
    }
}
