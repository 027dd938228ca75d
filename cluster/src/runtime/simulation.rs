//! The interface of a simulation that replaces tokio. It is entered on one thread, and everything that starts on that
//! thread until it is left belongs to it.

use futures::future::BoxFuture;
use std::cell::{Cell, RefCell};
use std::pin::Pin;
use std::rc::Rc;
use std::task::Waker;
use std::time::Duration;
use tokio::time::Instant;

/// Runs tasks on its own clock.
pub trait Simulation: 'static {
    /// The time since the simulation began.
    fn now(&self) -> Duration;

    /// Runs a task; returns a number for it that is never reused.
    fn spawn(&self, task: BoxFuture<'static, ()>) -> u64;

    /// Drops a task, now or when it is next polled. One that has ended is no error.
    fn abort(&self, task: u64);

    /// A number for a timer that is never reused.
    fn new_timer(&self) -> u64;

    /// Wakes `waker` at `at`; replaces the timer's previous waker.
    fn arm(&self, at: Duration, timer: u64, waker: &Waker);

    /// Removes a timer; one that has fired or was never armed is no error.
    fn disarm(&self, at: Duration, timer: u64);

    /// The next random number.
    fn random(&self) -> u64;

    /// Runs other tasks until `future` is done: the running task waits in code that cannot await. Unwinds with
    /// [`Killed`] when that task is dropped meanwhile. Returns early at the end of the simulation, and if too many
    /// such waits are nested.
    fn run_until(&self, future: Pin<&mut dyn Future<Output = ()>>);

    /// What blocking work of the running task must wait for, if its machine's disk is slow or hung.
    fn disk_delay(&self) -> Option<BoxFuture<'static, ()>> {
        None
    }

    /// A task or blocking work has panicked.
    fn panicked(&self, message: &str);
}

/// The panic payload that unwinds a task which is dropped while it waits.
pub struct Killed;

thread_local! {
    static ENTERED: Cell<bool> = const { Cell::new(false) };
    static CURRENT: RefCell<Option<Current>> = const { RefCell::new(None) };
}

#[derive(Clone)]
struct Current {
    simulation: Rc<dyn Simulation>,
    /// The machine's instant at which the simulation's clock started.
    beginning: Instant,
}

/// Leaves the simulation when it is dropped.
pub struct Entered(());

impl Drop for Entered {
    fn drop(&mut self) {
        ENTERED.set(false);
        drop(CURRENT.take());
    }
}

/// Enters a simulation on this thread, and leaves the previous one.
#[must_use]
pub fn enter(simulation: Rc<dyn Simulation>) -> Entered {
    CURRENT.replace(Some(Current { simulation, beginning: Instant::now() }));
    ENTERED.set(true);
    Entered(())
}

/// The simulation of this thread.
pub(super) fn current() -> Option<Rc<dyn Simulation>> {
    if !ENTERED.get() {
        return None;
    }
    CURRENT.with_borrow(|current| current.as_ref().map(|current| current.simulation.clone()))
}

/// See [`Simulation::disk_delay`].
pub(super) fn disk_delay() -> Option<BoxFuture<'static, ()>> {
    current()?.disk_delay()
}

/// The simulation's time as an instant.
pub(super) fn now() -> Option<Instant> {
    if !ENTERED.get() {
        return None;
    }
    let current = CURRENT.with_borrow(Clone::clone)?;
    Some(current.beginning + current.simulation.now())
}

/// An instant as the time since the simulation began.
pub(super) fn since_beginning(instant: Instant) -> Duration {
    let beginning = CURRENT.with_borrow(|current| current.as_ref().map(|current| current.beginning));
    beginning.map_or(Duration::ZERO, |beginning| instant.saturating_duration_since(beginning))
}
