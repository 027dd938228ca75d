//! Judges a node's disk from samples of its operations in flight. Pure. Time is the number of samples, so a process
//! that was suspended does not blame its disk.

use crate::limits::{
    DISK_OPERATION_SLOW, DISK_PROBE_FAILURES_MAX, DISK_RECOVERY_MAX, DISK_RECOVERY_MIN, DISK_RELAPSE_WITHIN,
    DISK_STALLED_MAX, DISK_STALLED_SUSPECT, DISK_WINDOW, HEALTH_SAMPLE_INTERVAL,
};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::fmt;
use std::time::Duration;
use storage::SpaceStatus;
use storage::disk::Space;

/// The condition of a disk, from best to worst.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum DiskCondition {
    /// Nothing is wrong.
    #[default]
    Healthy,
    /// The node rejects new mail, but still stores what others accept.
    NearlyFull,
    /// Operations take seconds, or did so a moment ago.
    Slow,
    /// The next write may fail.
    Full,
    /// Probes end with errors.
    Failing,
    /// An operation does not return.
    Hung,
}

/// What a node knows about its disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskReport {
    /// The worst condition that applies.
    pub condition: DiskCondition,
    /// The duration of the longest recent operation, finished or not.
    pub stalled_ms: u64,
    /// The last measurement of free space.
    pub space: Option<Space>,
    /// Recent operations were too slow for an election. Set before the condition changes.
    pub is_suspect: bool,
    /// The symptoms have ended, but not for long enough.
    pub is_recovering: bool,
    /// No write completes, so the node cannot acknowledge an entry.
    pub writes_hang: bool,
}

/// What was observed after one [`HEALTH_SAMPLE_INTERVAL`].
#[derive(Clone, Copy, Debug, Default)]
pub struct Sample {
    /// See [`storage::IoWatch::sample`].
    pub read_stalled: bool,
    pub write_stalled: bool,
    /// How long the probe in flight has taken.
    pub probe_pending: Duration,
    /// Failed probes in a row.
    pub probe_failures: u32,
}

/// Turns samples into reports.
#[derive(Default)]
pub struct DiskJudge {
    read_stall: Duration,
    write_stall: Duration,
    /// For each recent sample, newest first, the duration of the longest operation that was in flight.
    window: VecDeque<Duration>,
    episode: Option<Episode>,
}

/// The last time that the disk was sick.
struct Episode {
    condition: DiskCondition,
    stalled: Duration,
    since_symptom: Duration,
    recovery: Duration,
}

impl DiskJudge {
    /// The report after one more sample, without regard to free space.
    pub fn observe(&mut self, sample: Sample) -> DiskReport {
        let stall = self.record(sample);
        let slow = self.window.iter().filter(|stall| **stall >= DISK_OPERATION_SLOW);
        let slow_for: Duration = slow.map(|_| HEALTH_SAMPLE_INTERVAL).sum();
        let longest = self.window.iter().copied().max().unwrap_or_default();
        let symptom = if stall >= DISK_STALLED_MAX {
            Some(DiskCondition::Hung)
        } else if sample.probe_failures >= DISK_PROBE_FAILURES_MAX {
            Some(DiskCondition::Failing)
        } else {
            // One operation in flight is on its way to `Hung`.
            (slow_for > DISK_STALLED_MAX + HEALTH_SAMPLE_INTERVAL).then_some(DiskCondition::Slow)
        };
        if let Some(condition) = symptom {
            let recovery = self.episode.as_ref().map_or(DISK_RECOVERY_MIN, Episode::next_recovery);
            self.episode = Some(Episode { condition, stalled: longest, since_symptom: Duration::ZERO, recovery });
        } else if let Some(episode) = &mut self.episode {
            episode.since_symptom += HEALTH_SAMPLE_INTERVAL;
        }
        let episode = self.episode.as_ref().filter(|episode| episode.since_symptom < episode.recovery);
        let stalled = episode.map_or(longest, |episode| episode.stalled);
        DiskReport {
            condition: episode.map_or(DiskCondition::Healthy, |episode| episode.condition),
            stalled_ms: u64::try_from(stalled.as_millis()).unwrap_or(u64::MAX),
            space: None,
            is_suspect: slow_for >= DISK_STALLED_SUSPECT,
            is_recovering: episode.is_some() && symptom.is_none(),
            writes_hang: self.write_stall >= DISK_STALLED_MAX && sample.probe_pending >= DISK_OPERATION_SLOW,
        }
    }

    /// Returns the age of the oldest operation in flight.
    fn record(&mut self, sample: Sample) -> Duration {
        let age = |stall, goes_on| if goes_on { stall + HEALTH_SAMPLE_INTERVAL } else { Duration::ZERO };
        self.read_stall = age(self.read_stall, sample.read_stalled);
        self.write_stall = age(self.write_stall, sample.write_stalled);
        let stall = self.read_stall.max(self.write_stall);
        self.window.push_front(stall);
        self.window.truncate(samples_in(DISK_WINDOW));
        for earlier in self.window.iter_mut().take(samples_in(stall) + 1) {
            *earlier = stall.max(*earlier);
        }
        stall
    }
}

impl Episode {
    /// The recovery time after another symptom now.
    fn next_recovery(&self) -> Duration {
        if self.since_symptom < self.recovery {
            self.recovery
        } else if self.since_symptom < DISK_RELAPSE_WITHIN {
            (self.recovery * 2).min(DISK_RECOVERY_MAX)
        } else {
            DISK_RECOVERY_MIN
        }
    }
}

impl DiskReport {
    /// Adds free space to the judgement.
    pub(crate) fn with_space(self, status: SpaceStatus) -> Self {
        let condition = match status {
            SpaceStatus { exhausted: true, .. } => DiskCondition::Full,
            SpaceStatus { full: true, .. } => DiskCondition::NearlyFull,
            _ => DiskCondition::Healthy,
        };
        let is_recovering = self.is_recovering && !status.exhausted;
        DiskReport { condition: self.condition.max(condition), space: status.space, is_recovering, ..self }
    }
}

impl fmt::Display for DiskCondition {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            DiskCondition::Healthy => "healthy",
            DiskCondition::NearlyFull => "nearly full",
            DiskCondition::Slow => "slow",
            DiskCondition::Full => "full",
            DiskCondition::Failing => "failing",
            DiskCondition::Hung => "hung",
        })
    }
}

/// The number of samples that are taken in `duration`.
pub const fn samples_in(duration: Duration) -> usize {
    (duration.as_millis() / HEALTH_SAMPLE_INTERVAL.as_millis()) as usize
}

#[cfg(test)]
mod tests {
    use super::DiskCondition::{Failing, Full, Healthy, Hung, Slow};
    use super::*;
    use crate::limits::DISK_PROBE_INTERVAL;

    /// The reports while syncs of `each_ms` follow each other.
    fn syncs(judge: &mut DiskJudge, each_ms: u64, seconds: u64) -> Vec<DiskReport> {
        let each = samples_in(Duration::from_millis(each_ms));
        let sample = |at: usize| Sample { write_stalled: !at.is_multiple_of(each), ..Sample::default() };
        (0..samples_in(Duration::from_secs(seconds))).map(|at| judge.observe(sample(at))).collect()
    }

    fn conditions(reports: &[DiskReport]) -> Vec<DiskCondition> {
        let mut conditions = Vec::from_iter(reports.iter().map(|report| report.condition));
        conditions.dedup();
        conditions
    }

    #[test]
    fn a_busy_disk_and_a_single_hiccup_are_healthy() {
        let mut judge = DiskJudge::default();
        for (each_ms, seconds) in [(750, 60), (6_000, 6), (250, 60)] {
            assert_eq!(conditions(&syncs(&mut judge, each_ms, seconds)), [Healthy]);
        }
    }

    #[test]
    fn a_slow_disk_stays_slow_and_is_suspect_more_than_a_probe_earlier() {
        let reports = syncs(&mut DiskJudge::default(), 3_000, 120);
        assert_eq!(conditions(&reports), [Healthy, Slow]);
        let slow = reports.iter().position(|report| report.condition == Slow).unwrap();
        assert!(slow < samples_in(DISK_WINDOW));
        assert!(reports[slow - samples_in(DISK_PROBE_INTERVAL + DISK_OPERATION_SLOW)].is_suspect);
    }

    #[test]
    fn a_hung_disk_recovers_and_takes_longer_after_a_relapse() {
        let mut judge = DiskJudge::default();
        for seconds in [10, 20, 40, 40] {
            assert_eq!(conditions(&syncs(&mut judge, 30_000, 30)), [Healthy, Hung]);
            let after = syncs(&mut judge, 250, 60);
            assert_eq!(conditions(&after), [Slow, Healthy]);
            let recovering = after.iter().filter(|report| report.is_recovering).count();
            assert_eq!(recovering + 1, samples_in(Duration::from_secs(seconds)));
        }
    }

    #[test]
    fn writes_hang_only_when_the_probe_does_too() {
        let after = |sample| {
            let mut judge = DiskJudge::default();
            let report = (0..100).fold(DiskReport::default(), |_, _| judge.observe(sample));
            (report.condition, report.writes_hang)
        };
        let probing = Sample { probe_pending: DISK_WINDOW, ..Sample::default() };
        assert_eq!(after(Sample { write_stalled: true, ..probing }), (Hung, true));
        assert_eq!(after(Sample { read_stalled: true, ..probing }), (Hung, false));
        assert_eq!(after(Sample { write_stalled: true, ..Sample::default() }), (Hung, false));
        assert_eq!(after(Sample { probe_failures: DISK_PROBE_FAILURES_MAX, ..Sample::default() }), (Failing, false));
    }

    #[test]
    fn the_worse_of_space_and_speed_counts() {
        let full = SpaceStatus { space: None, full: true, exhausted: true };
        let judged = |condition| DiskReport { condition, ..DiskReport::default() }.with_space(full).condition;
        assert_eq!([Healthy, Slow, Hung].map(judged), [Full, Full, Hung]);
    }
}
