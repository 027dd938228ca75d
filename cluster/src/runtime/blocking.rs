//! Blocking work, and waiting for futures in code that cannot await.

use super::simulation::{self, Killed};
use super::task::{AnyOutput, JoinError, spawn, unboxed};
use futures::FutureExt;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::pin;
use tokio::runtime::{Handle, RuntimeFlavor};

/// Runs work that may block on the disk on a thread for it; in a simulation immediately, unless the disk is slow.
pub async fn blocking<T, W>(work: W) -> Result<T, JoinError>
where
    T: Send + 'static,
    W: FnOnce() -> T + Send + 'static,
{
    unboxed(blocking_boxed(Box::new(|| Box::new(work()))).await?)
}

async fn blocking_boxed(work: Box<dyn FnOnce() -> AnyOutput + Send>) -> Result<AnyOutput, JoinError> {
    if simulation::current().is_none() {
        return Ok(tokio::task::spawn_blocking(work).await?);
    }
    if let Some(delay) = simulation::disk_delay() {
        // In a task, because blocking work goes on when its caller gives up.
        return spawn(delay.map(|()| work())).await;
    }
    match catch_unwind(AssertUnwindSafe(work)) {
        Err(payload) if payload.is::<Killed>() => resume_unwind(payload),
        done => done.map_err(|payload| JoinError::of_panic(&*payload)),
    }
}

/// Runs fallible work on a clone of `resource`, as [`blocking`] does. Interrupted work is an error as well.
pub async fn blocking_with<R, T, E>(
    resource: &R,
    work: impl FnOnce(&R) -> Result<T, E> + Send + 'static,
) -> Result<T, E>
where
    R: Clone + Send + 'static,
    T: Send + 'static,
    E: From<JoinError> + Send + 'static,
{
    let resource = resource.clone();
    let worked = blocking(move || work(&resource)).await;
    worked.unwrap_or_else(|error| Err(error.into()))
}

/// Starts work that may block and that nothing waits for, such as removing a file on drop; without a runtime it runs here.
pub fn blocking_detached(work: impl FnOnce() + Send + 'static) {
    let work: Box<dyn FnOnce() + Send> = Box::new(work);
    match Handle::try_current() {
        Ok(runtime) if simulation::current().is_none() => drop(runtime.spawn_blocking(work)),
        _ => work(),
    }
}

/// Waits for futures in code that runs as blocking work.
pub struct Waiter {
    runtime: Option<Handle>,
}

impl Waiter {
    /// Waits with the runtime, or the simulation, of the caller.
    pub fn here() -> Self {
        Waiter { runtime: Handle::try_current().ok() }
    }

    /// Waits for `future` where blocking is allowed, or on a worker of a multi-threaded runtime. An error outside of
    /// any runtime.
    pub fn wait<T>(&self, future: impl Future<Output = T>) -> std::io::Result<T> {
        if let Some(simulation) = simulation::current() {
            let mut output = None;
            simulation.run_until(pin!(async { output = Some(future.await) }));
            return output.ok_or_else(|| std::io::Error::other("the simulation has given up the wait"));
        }
        let runtime = self.runtime.as_ref().ok_or_else(|| std::io::Error::other("no async runtime available"))?;
        Ok(match Handle::try_current() {
            Ok(current) if current.runtime_flavor() == RuntimeFlavor::MultiThread => {
                tokio::task::block_in_place(|| runtime.block_on(future))
            }
            _ => runtime.block_on(future),
        })
    }
}
