//! Log writers without a thread: for tests, and for a simulation, where a sync takes simulated time.

use super::record;
use super::request::Request;
use super::writer::{Batches, Queue};
use crate::rows::{Column, SimRows, Sync};
use faults::Fault;
use parking_lot::Mutex;
use std::sync::Arc;

/// Decides when a sync is over, for a simulation.
pub trait SyncClock: Send + std::marker::Sync {
    /// Runs `then` once a sync that begins now is over; drops it unrun when the power goes out before.
    fn sync(&self, then: Box<dyn FnOnce() + Send>);
}

/// Carries out each request on the calling thread.
pub struct Inline(pub Arc<Batches>);

impl Queue for Inline {
    fn send(&self, request: Request) -> Option<Request> {
        self.0.carry_out(vec![request]);
        None
    }

    fn close(&self) {}
}

/// Requests gather while a sync runs, as they do for the thread.
#[derive(Clone)]
pub struct Simulated {
    batches: Arc<Batches>,
    clock: Arc<dyn SyncClock>,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    waiting: Vec<Request>,
    is_syncing: bool,
    is_closed: bool,
    /// A caller blocks until what it asks for is done.
    is_blocking: bool,
}

impl Simulated {
    /// Syncs take the time that `clock` gives them.
    pub fn new(batches: Arc<Batches>, clock: Arc<dyn SyncClock>) -> Simulated {
        Simulated { batches, clock, state: Arc::default() }
    }

    /// Writes what waits and syncs it in the time that takes, then what has gathered meanwhile.
    fn begin(&self) {
        let mut requests = std::mem::take(&mut self.state.lock().waiting);
        self.batches.refuse(&mut requests);
        let written = self.batches.write(&mut requests, Sync::No);
        if written.is_ok() && faults::planted(Fault::AckBeforeSync) {
            self.batches.complete(std::mem::take(&mut requests), Ok(()));
        }
        let again = self.clone();
        self.clock.sync(Box::new(move || {
            let synced = written.and_then(|()| again.batches.sync());
            again.batches.complete(requests, synced);
            let mut state = again.state.lock();
            state.is_syncing = !state.waiting.is_empty();
            if state.is_syncing {
                drop(state);
                again.begin();
            }
        }));
    }

    /// Carries out a request behind what its log asked for before, or that would be written after it.
    fn carry_out_now(&self, request: Request) {
        let mut state = self.state.lock();
        let group = request.log.shared.group;
        let mut requests: Vec<Request> =
            state.waiting.extract_if(.., |other| other.log.shared.group == group).collect();
        drop(state);
        faults::mark_if("blocking write behind waiting ones", || !requests.is_empty());
        requests.push(request);
        self.batches.carry_out(requests);
    }
}

impl Queue for Simulated {
    fn send(&self, request: Request) -> Option<Request> {
        let mut state = self.state.lock();
        if state.is_blocking {
            drop(state);
            self.carry_out_now(request);
            return None;
        }
        if state.is_closed {
            return Some(request);
        }
        state.waiting.push(request);
        if !std::mem::replace(&mut state.is_syncing, true) {
            drop(state);
            self.begin();
        }
        None
    }

    fn close(&self) {
        let rest = {
            let mut state = self.state.lock();
            state.is_closed = true;
            std::mem::take(&mut state.waiting)
        };
        self.batches.carry_out(rest);
    }

    fn at_once(&self, ask: &mut dyn FnMut()) {
        self.state.lock().is_blocking = true;
        ask();
        self.state.lock().is_blocking = false;
    }
}

impl SimRows {
    /// The synced log records of all groups, as they were appended.
    pub fn durable_records(&self) -> Vec<Vec<u8>> {
        self.read_durable(Column::RaftLog, |value| Some(record::decode(value).ok()?.bytes.to_vec()))
    }
}
