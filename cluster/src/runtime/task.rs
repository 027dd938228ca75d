//! Tasks that run concurrently with the one that spawned them.

use super::simulation::{self, Killed};
use futures::FutureExt;
use futures::future::BoxFuture;
use std::any::Any;
use std::marker::PhantomData;
use std::panic::AssertUnwindSafe;
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::sync::oneshot;

/// Tasks and their outputs are boxed, so that tokio's machinery is compiled once instead of for every caller.
pub(super) type AnyOutput = Box<dyn Any + Send>;

/// Runs a task. It continues when the handle is dropped.
pub fn spawn<F>(task: F) -> JoinHandle<F::Output>
where
    F: Future + Send + 'static,
    F::Output: Send + 'static,
{
    let task = task.map(|output| Box::new(output) as AnyOutput);
    JoinHandle { inner: spawn_boxed(Box::pin(task)), output: PhantomData }
}

fn spawn_boxed(task: BoxFuture<'static, AnyOutput>) -> Inner {
    let Some(simulation) = simulation::current() else { return Inner::Tokio(tokio::spawn(task)) };
    let (told, outcome) = oneshot::channel();
    let number = simulation.spawn(Box::pin(async move {
        let done = AssertUnwindSafe(task).catch_unwind().await;
        // The receiver is gone when the handle was dropped.
        let _ = told.send(done.map_err(|payload| JoinError::of_panic(&*payload)));
    }));
    Inner::Simulated { number, outcome }
}

pub(super) fn unboxed<T: 'static>(output: AnyOutput) -> Result<T, JoinError> {
    output.downcast().map(|output| *output).map_err(|other| JoinError::of_panic(&*other))
}

/// Runs a future in the caller's task, and turns its panic into an error. A simulation is notified of the panic.
pub async fn catch_panic<F: Future>(future: F) -> Result<F::Output, JoinError> {
    match AssertUnwindSafe(future).catch_unwind().await {
        Err(payload) if payload.is::<Killed>() => std::panic::resume_unwind(payload),
        done => done.map_err(|payload| JoinError::of_panic(&*payload)),
    }
}

/// The output of a task, once it is done.
pub struct JoinHandle<T> {
    inner: Inner,
    output: PhantomData<fn() -> T>,
}

enum Inner {
    Tokio(tokio::task::JoinHandle<AnyOutput>),
    Simulated { number: u64, outcome: oneshot::Receiver<Result<AnyOutput, JoinError>> },
}

impl<T> JoinHandle<T> {
    /// Drops the task, unless it is done.
    pub fn abort(&self) {
        match &self.inner {
            Inner::Tokio(handle) => handle.abort(),
            Inner::Simulated { number, .. } => {
                if let Some(simulation) = simulation::current() {
                    simulation.abort(*number);
                }
            }
        }
    }
}

impl<T: 'static> Future for JoinHandle<T> {
    type Output = Result<T, JoinError>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let polled = match &mut self.get_mut().inner {
            Inner::Tokio(handle) => Pin::new(handle).poll(context).map_err(JoinError::from),
            Inner::Simulated { outcome, .. } => {
                let dropped = || Err(JoinError { has_panicked: false, reason: "the task was dropped".into() });
                Pin::new(outcome).poll(context).map(|outcome| outcome.unwrap_or_else(|_| dropped()))
            }
        };
        polled.map(|output| unboxed(output?))
    }
}

/// Why a task or blocking work has no output.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct JoinError {
    has_panicked: bool,
    reason: String,
}

impl JoinError {
    /// Whether it panicked; otherwise it was dropped.
    pub fn is_panic(&self) -> bool {
        self.has_panicked
    }

    /// The error for a panic. A simulation is notified of it.
    pub(super) fn of_panic(payload: &(dyn Any + Send)) -> Self {
        if payload.is::<Killed>() {
            return JoinError { has_panicked: false, reason: "the task was dropped".into() };
        }
        let text = payload.downcast_ref::<&str>().map(|text| (*text).to_owned());
        let text = text.or_else(|| payload.downcast_ref::<String>().cloned()).unwrap_or_default();
        if let Some(simulation) = simulation::current() {
            simulation.panicked(&text);
        }
        JoinError { has_panicked: true, reason: format!("panicked: {text}") }
    }
}

impl From<tokio::task::JoinError> for JoinError {
    fn from(error: tokio::task::JoinError) -> Self {
        JoinError { has_panicked: error.is_panic(), reason: error.to_string() }
    }
}

impl From<JoinError> for std::io::Error {
    fn from(error: JoinError) -> Self {
        std::io::Error::other(error)
    }
}
