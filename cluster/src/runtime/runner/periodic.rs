//! Jobs that work in rounds. One task takes the instances in turn, so that 32 shards need one timer and scan one at a
//! time. A round that has begun outlasts its leadership.

use super::handle::backoff;
use super::{JobHandle, Outcome, Runner, Scope, changed, is_current};
use crate::runtime::live::Live;
use crate::runtime::{Instant, catch_panic, next_beat, timeout_at};
use futures::FutureExt;
use futures::future::BoxFuture;
use model::GroupId;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// One round for a group. The state belongs to the instance, and starts anew in each term and after a panic.
type Round<S> = for<'a> fn(&'a mut S, GroupId) -> BoxFuture<'a, Outcome>;

/// When the rounds of a job are due.
#[derive(Default)]
pub struct Schedule {
    interval: Duration,
    is_prompt: bool,
    backoff_max: Option<Live<Duration>>,
    runs_at_stop: bool,
}

impl Schedule {
    /// A pause of `interval` before each round, cut to [`next_beat`]. A change of leader does not restart it.
    pub fn every(interval: Duration) -> Schedule {
        Schedule { interval, ..Schedule::default() }
    }

    /// Also a round as soon as the job starts or a leadership begins.
    pub fn promptly(self) -> Schedule {
        Schedule { is_prompt: true, ..self }
    }

    /// After a failure the pause starts at a second and doubles up to `max`, whatever the interval.
    pub fn backing_off(self, max: impl Into<Live<Duration>>) -> Schedule {
        Schedule { backoff_max: Some(max.into()), ..self }
    }

    /// A shutdown interrupts no round, and waits for a last one.
    pub fn and_at_stop(self) -> Schedule {
        Schedule { runs_at_stop: true, ..self }
    }
}

impl Runner {
    /// Starts a periodic job. Each instance gets a clone of `state`.
    pub fn repeat<S>(&self, name: &'static str, scope: Scope, schedule: Schedule, state: S, round: Round<S>)
    where
        S: Clone + Send + 'static,
    {
        let abort = if schedule.runs_at_stop { CancellationToken::new() } else { self.stop.clone() };
        self.until(abort).spawn(run(self.register(name, scope), scope, schedule, state, round).boxed());
    }
}

async fn run<S: Clone>(mut job: JobHandle, scope: Scope, schedule: Schedule, initial: S, round: Round<S>) {
    let mut led = job.runner.led.clone();
    // The state of each, when it is due if not at the next tick, and its failures in a row.
    let mut instances = BTreeMap::new();
    let mut tick = next_beat(schedule.interval);
    let mut is_last = false;
    loop {
        let is_tick = Instant::now() >= tick;
        let current = scope.instances(&led.borrow_and_update());
        instances.retain(|instance, _| current.contains(instance));
        for instance in current {
            let new = || (initial.clone(), schedule.is_prompt.then(Instant::now), 0u32);
            let (state, due, failures) = instances.entry(instance).or_insert_with(new);
            let is_due = is_last || due.map_or(is_tick, |at| at <= Instant::now());
            if !is_due || !is_current(instance, &led.borrow()) {
                continue;
            }
            job.instance = instance;
            let wait = match catch_panic(async { round(state, job.group()).await }).await {
                Ok(outcome) => {
                    let backoff_max = schedule.backoff_max.as_ref().filter(|_| outcome.is_err());
                    *failures = if outcome.is_ok() { 0 } else { *failures + 1 };
                    job.report(outcome);
                    backoff_max.map(|max| backoff(*failures, max.get()))
                }
                Err(panic) => {
                    *state = initial.clone();
                    Some(job.panicked(&panic))
                }
            };
            *due = wait.map(|wait| Instant::now() + wait);
        }
        if is_tick {
            tick = next_beat(schedule.interval);
        }
        let wake = instances.values().filter_map(|(_, due, _)| *due).fold(tick, Instant::min);
        let is_stopped = job.runner.stop.run_until_cancelled(timeout_at(wake, changed(&mut led))).await.is_none();
        if is_last || (is_stopped && !schedule.runs_at_stop) {
            return;
        }
        is_last = is_stopped;
    }
}
