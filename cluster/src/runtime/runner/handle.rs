//! One instance of a job: reports its outcomes, and restarts its tasks after a panic.

use super::record::Record;
use super::{Body, Instance, Outcome, Runner};
use crate::limits::{BACKOFF_FIRST, ERROR_CHARS_MAX, RESTART_WAIT_MAX};
use crate::runtime::{Doubling, JoinError, catch_panic, sleep};
use futures::FutureExt;
use model::GroupId;
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::DropGuard;

/// What the runner gives to each instance of a job.
#[derive(Clone)]
pub struct JobHandle {
    pub(super) runner: Runner,
    pub(super) name: &'static str,
    pub(super) instance: Instance,
}

impl JobHandle {
    /// The group whose leader runs this instance; the directory for a job of every node.
    pub fn group(&self) -> GroupId {
        self.instance.map_or(GroupId::DIRECTORY, |(group, _)| group)
    }

    /// Records a run. Failures in a row become a finding, unless the node is impaired anyway; a success ends it.
    pub fn report(&self, outcome: Outcome) {
        self.note(&outcome);
        match outcome {
            Ok(()) => self.with_record(|record| record.end_streak(self.instance)),
            Err(error) if self.runner.host.is_impaired() => {
                tracing::debug!(job = self.name, error = self.describe(error), "job interrupted, will retry");
            }
            Err(error) => {
                let led = self.runner.led.borrow().clone();
                self.with_record(|record| record.extend_streak(self.instance, self.describe(error), &led));
            }
        }
    }

    /// Records a run whose failure must not become a finding: it has one of its own, or concerns one account.
    pub fn note<T, E: Display>(&self, result: &Result<T, E>) {
        let error = result.as_ref().err().map(|error| self.describe(error));
        let now = self.runner.host.now();
        self.with_record(|record| record.count_run(error, now));
    }

    /// Runs a part of the job in a task of its own until the guard is dropped, anew after a panic.
    pub fn spawn<F: Future + Send + 'static>(
        &self,
        body: impl Fn(JobHandle) -> F + Send + Sync + 'static,
    ) -> DropGuard {
        self.clone().supervise(Arc::new(move |job| body(job).map(drop).boxed()))
    }

    pub(super) fn supervise(self, body: Body) -> DropGuard {
        let stop = self.runner.stop.child_token();
        self.runner.until(stop.clone()).spawn(Box::pin(async move {
            while let Err(panic) = catch_panic(async { body(self.clone()).await }).await {
                sleep(self.panicked(&panic)).await;
            }
            self.note(&Outcome::Ok(()));
        }));
        stop.drop_guard()
    }

    /// Returns the pause before the restart.
    pub(super) fn panicked(&self, panic: &JoinError) -> Duration {
        tracing::error!(job = self.name, error = self.describe(panic), "job panicked, restarting");
        self.note(&Err::<(), _>(panic));
        backoff(self.with_record(|record| record.count_panic(self.describe(panic))), RESTART_WAIT_MAX)
    }

    fn describe(&self, error: impl Display) -> String {
        let text = self.instance.map_or_else(|| error.to_string(), |(group, _)| format!("{group}: {error}"));
        text.replace(char::is_control, " ").chars().take(ERROR_CHARS_MAX).collect()
    }

    fn with_record<T>(&self, change: impl FnOnce(&mut Record) -> T) -> T {
        change(self.runner.records.lock().entry(self.name).or_default())
    }
}

pub(super) fn backoff(failures: u32, longest: Duration) -> Duration {
    Doubling::new(BACKOFF_FIRST, longest).after(failures.saturating_sub(1))
}
