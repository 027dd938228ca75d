//! Counts the runs of one job, and decides whether it keeps failing.

use super::{Instance, Leaderships, Scope, is_current};
use crate::limits::{FAILING_AFTER, FAILURES_TOLERATED, PANIC_MEMORY};
use crate::runtime::Instant;
use model::UnixMillis;
use std::collections::BTreeMap;

/// How a job has fared on this node since the process started.
#[derive(Clone, Debug, Default)]
pub struct JobStatus {
    /// One of a fixed set, so that it can be a label.
    pub name: &'static str,
    /// Where it runs.
    pub scope: Scope,
    /// Finished runs of all instances, including those that found nothing to do.
    pub runs: u64,
    /// The runs that failed or panicked.
    pub failures: u64,
    /// The runs that panicked.
    pub panics: u64,
    /// When a run last succeeded.
    pub last_success: Option<UnixMillis>,
    /// When a run last failed, and why.
    pub last_error: Option<(UnixMillis, String)>,
    /// The error with which it keeps failing, while it does.
    pub problem: Option<String>,
}

#[derive(Default)]
pub(super) struct Record {
    status: JobStatus,
    /// By instance, so that one shard's success does not hide another's failure.
    streaks: BTreeMap<Instance, Streak>,
    /// No success ends it, because a restarted job may work until it meets the cause again.
    panics: Option<Streak>,
}

struct Streak {
    length: u32,
    first: Instant,
    last: Instant,
    error: String,
}

impl Streak {
    fn after(earlier: Option<Streak>, error: String) -> Streak {
        let last = Instant::now();
        let (length, first) = earlier.map_or((0, last), |earlier| (earlier.length, earlier.first));
        Streak { length: length.saturating_add(1), first, last, error }
    }

    fn is_lasting(&self) -> bool {
        self.length > FAILURES_TOLERATED && self.last - self.first >= FAILING_AFTER
    }

    fn is_recent(&self) -> bool {
        self.last.elapsed() < PANIC_MEMORY
    }
}

impl Record {
    pub fn new(name: &'static str, scope: Scope) -> Record {
        Record { status: JobStatus { name, scope, ..JobStatus::default() }, ..Record::default() }
    }

    pub fn count_run(&mut self, error: Option<String>, now: UnixMillis) {
        self.status.runs += 1;
        self.status.failures += u64::from(error.is_some());
        match error {
            Some(error) => self.status.last_error = Some((now, error)),
            None => self.status.last_success = Some(now),
        }
    }

    /// Returns the number of recent panics.
    pub fn count_panic(&mut self, error: String) -> u32 {
        self.status.panics += 1;
        let earlier = self.panics.take().filter(Streak::is_recent);
        self.panics.insert(Streak::after(earlier, error)).length
    }

    pub fn extend_streak(&mut self, instance: Instance, error: String, led: &Leaderships) {
        self.streaks.retain(|instance, _| is_current(*instance, led));
        let earlier = self.streaks.remove(&instance);
        let was_lasting = earlier.as_ref().is_some_and(Streak::is_lasting);
        let streak = Streak::after(earlier, error);
        if streak.length == 1 {
            tracing::info!(job = self.status.name, error = streak.error, "job failed, will retry");
        } else if streak.is_lasting() && !was_lasting {
            tracing::warn!(job = self.status.name, error = streak.error, "job keeps failing");
        }
        self.streaks.insert(instance, streak);
    }

    pub fn end_streak(&mut self, instance: Instance) {
        if self.streaks.remove(&instance).is_some_and(|streak| streak.is_lasting()) {
            tracing::info!(job = self.status.name, "job works again");
        }
    }

    pub fn status(&self, led: &Leaderships) -> JobStatus {
        let panics = self.panics.as_ref().filter(|panics| panics.length > FAILURES_TOLERATED && panics.is_recent());
        let failures =
            self.streaks.iter().find(|(instance, streak)| streak.is_lasting() && is_current(**instance, led));
        let problem = panics.or(failures.map(|(_, streak)| streak)).map(|streak| streak.error.clone());
        JobStatus { problem, ..self.status.clone() }
    }
}
