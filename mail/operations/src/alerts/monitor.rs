//! Turns a sensor's observations into alerts. A change counts once it has lasted for the delay within one leadership.

use super::Alerts;
use super::state::{Kind, Problem, State};
use crate::limits::alerts::{OBSERVATIONS_PER_DELAY, OPEN_PER_KIND_MAX, TICK};
use cluster::runtime::{Instant, beat};
use futures::future::BoxFuture;
use mail_core::runner::{JobHandle, Runner, Scope};
use model::GroupId;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Mutex;

/// In [`Observation::unknown`], stands for every subject of a kind.
pub(super) const ANY_SUBJECT: &str = "*";

/// Looks for problems of some kinds.
pub trait Sensor: Send {
    /// The kinds whose alerts end when it no longer reports them.
    fn kinds(&self) -> &'static [Kind];

    /// The pause between observations.
    fn interval(&self, delay: Duration) -> Duration {
        delay / OBSERVATIONS_PER_DELAY
    }

    /// After an error nothing begins or ends.
    fn observe<'a>(&'a mut self, alerts: &'a Alerts) -> BoxFuture<'a, Result<Observation, String>>;
}

/// What a sensor found.
#[derive(Default)]
pub struct Observation {
    /// What is wrong now.
    pub problems: Vec<Problem>,
    /// Kinds and subjects that could not be checked; unless they are among the problems, nothing changes for them.
    pub unknown: Vec<(Kind, String)>,
}

/// `None` when a check has no result; otherwise the problem, if there is one.
pub(super) type Checked = Option<Option<String>>;

impl Observation {
    pub(super) fn add(&mut self, kind: Kind, subject: &str, checked: Checked) {
        match checked {
            Some(problem) => self.problems.extend(problem.map(|detail| Problem::new(kind, subject, &detail))),
            None => self.unknown.push((kind, subject.to_owned())),
        }
    }
}

#[derive(Clone)]
pub(super) struct Change {
    problem: Problem,
    begins: bool,
    first_seen: Instant,
}

/// The differences between the observations and the state.
#[derive(Default)]
pub(super) struct Debounce(Vec<Change>);

impl Change {
    pub fn apply(&self, state: &mut State, now: model::UnixMillis) {
        if !self.begins {
            state.end(&self.problem, now);
        } else if state.open.iter().filter(|alert| alert.problem.kind == self.problem.kind).count() < OPEN_PER_KIND_MAX
        {
            state.begin(&self.problem, now);
        }
    }
}

impl Debounce {
    /// The changes that this observation confirms and that no other has contradicted for `delay`.
    pub fn due(
        &mut self,
        state: &State,
        kinds: &[Kind],
        seen: &Observation,
        now: Instant,
        delay: Duration,
    ) -> Vec<Change> {
        let is_unknown = |problem: &Problem| {
            let mut unknown = seen.unknown.iter().filter(|(kind, _)| kind.name() == problem.kind);
            unknown.any(|(_, subject)| *subject == problem.subject || subject == ANY_SUBJECT)
                && !seen.problems.iter().any(|found| found.is_same(problem))
        };
        let is_gone = |open: &&Problem| {
            kinds.iter().any(|kind| kind.name() == open.kind) && !seen.problems.iter().any(|found| found.is_same(open))
        };
        let change = |problem: &Problem, begins| {
            let known = self.0.iter().find(|known| known.begins == begins && known.problem.is_same(problem));
            Change { problem: problem.clone(), begins, first_seen: known.map_or(now, |known| known.first_seen) }
        };
        let begun = seen.problems.iter().filter(|found| !state.is_open(found)).map(|found| change(found, true));
        let ended = state.open.iter().map(|alert| &alert.problem).filter(is_gone).map(|open| change(open, false));
        let mut changes: Vec<Change> = ended.chain(begun).filter(|change| !is_unknown(&change.problem)).collect();
        self.0.retain(|change| is_unknown(&change.problem));
        self.0.extend(changes.iter().cloned());
        changes.retain(|change| now.saturating_duration_since(change.first_seen) >= delay);
        changes
    }
}

impl Alerts {
    /// The term in which this node leads the directory with a quorum.
    pub(super) fn term(&self) -> Option<u64> {
        let led = self.cluster.leaderships().into_iter().find(|(group, _)| group.is_directory());
        led.filter(|_| !self.cluster.has_lost_quorum(GroupId::DIRECTORY)).map(|(_, term)| term)
    }

    pub(super) fn start_monitor(&self, runner: &Runner, name: &'static str, sensor: Box<dyn Sensor>) {
        // Shared between terms, so that elections neither delay observations nor repeat them.
        let sensor = Arc::new(Mutex::new((sensor, Instant::now())));
        runner.serve(name, Scope::Directory, self.clone(), move |alerts, job| alerts.monitor(sensor.clone(), job));
    }

    /// `sensor` comes with the time of its last observation.
    async fn monitor(self, sensor: Arc<Mutex<(Box<dyn Sensor>, Instant)>>, job: JobHandle) {
        let (sensor, observed) = &mut *sensor.lock().await;
        let mut debounce = Debounce::default();
        loop {
            let delay = self.host.options().delay;
            beat(TICK.min(delay / 2)).await;
            if self.term().is_none() {
                debounce = Debounce::default();
            } else if observed.elapsed() >= sensor.interval(delay) {
                job.report(self.round(&mut **sensor, &mut debounce, delay).await.map_err(Into::into));
                *observed = Instant::now();
            }
        }
    }

    async fn round(&self, sensor: &mut dyn Sensor, debounce: &mut Debounce, delay: Duration) -> Result<(), String> {
        let term = self.term();
        let seen = sensor.observe(self).await?;
        let due = debounce.due(&self.state()?, sensor.kinds(), &seen, Instant::now(), delay);
        if due.is_empty() {
            return Ok(());
        }
        self.update(|state| {
            // Another leader may have acted on later observations.
            if term.is_some() && self.term() == term {
                due.iter().for_each(|change| change.apply(state, self.clock.now()));
            }
        })
        .await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One observation a second (`x` wrong, `.` fine, `?` unknown), with a delay of two seconds.
    fn events(observations: &str) -> Vec<(u64, &'static str)> {
        let (mut state, mut debounce, start) = (State::default(), Debounce::default(), Instant::now());
        for (second, sign) in (0..).zip(observations.chars()) {
            let seen = Observation {
                problems: Vec::from_iter((sign == 'x').then(|| Problem::new(Kind::Disk, "a", ""))),
                unknown: Vec::from_iter((sign == '?').then(|| (Kind::Disk, "a".to_owned()))),
            };
            let now = start + Duration::from_secs(second);
            for change in debounce.due(&state, &[Kind::Disk], &seen, now, Duration::from_secs(2)) {
                change.apply(&mut state, second);
            }
        }
        state.outbox.iter().map(|notification| (notification.at(), notification.event())).collect()
    }

    #[test]
    fn only_lasting_changes_are_reported() {
        assert_eq!(events("xx.xx.x????."), []);
        assert_eq!(events("xxx..x.x????x"), [(2, "begin")]);
        assert_eq!(events("x??x...xxx"), [(3, "begin"), (6, "end"), (9, "begin")]);
    }
}
