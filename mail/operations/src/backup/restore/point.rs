//! Finds the generation and the chains that restore a moment, and decides what damage means.

use super::replay::{Cutoff, Replay};
use crate::backup::error::{BackupError, Problems, Result};
use crate::backup::format::{Chain, Checkpoint, Generation, History, Kind, Repository};
use crate::limits::backup::{CLOCK_SKEW_MS, KEEP_S, SNAPSHOT_EVERY_S};
use mail_api::admin::{RestoreOptions, RestoreReport};
use mail_core::time::rfc3339_millis;
use model::{GroupId, UnixMillis};
use std::ops::ControlFlow;

const EARLIER: &str = "an older snapshot or generation may be whole: try --at with a time from `mailnode backup list`";

/// A moment of a backup, and the findings of its restore.
pub struct RestorePoint {
    pub(super) generation: Generation,
    pub(super) checkpoint: Checkpoint,
    pub(super) findings: Findings,
    at: Option<UnixMillis>,
}

/// What a restore tells the administrator.
pub struct Findings {
    skips_damaged: bool,
    /// What could not be restored.
    pub problems: Problems,
    pub notes: Problems,
}

impl Findings {
    /// Damage ends the restore, or with `--skip-damaged` is recorded and gives `None`.
    pub fn survive<T>(&mut self, result: Result<T>) -> Result<Option<T>> {
        match result {
            Err(BackupError::Damaged(problem)) if !self.skips_damaged => Err(BackupError::Refused(format!(
                "{problem}; nothing was restored. To restore everything else, add --skip-damaged; {EARLIER}"
            ))),
            result => self.problems.tolerate(result),
        }
    }
}

impl RestorePoint {
    /// Finds the moment that `options` name, or the newest.
    ///
    /// # Errors
    /// When the key is wrong, or the backup does not reach back so far.
    pub fn find(repository: &Repository, options: RestoreOptions) -> Result<RestorePoint> {
        repository.target.outlast_outages(&repository.work);
        let (problems, notes) = Default::default();
        let mut findings = Findings { skips_damaged: options.skip_damaged, problems, notes };
        findings.survive(repository.id())?;
        let mut earliest = None;
        for generation in repository.generations()?.into_iter().rev() {
            let Some(checkpoint) = findings.survive(generation.checkpoint())?.unwrap_or_else(|| Some(unknown())) else {
                findings.notes.add(format!("generation {} is not complete and was not used", generation.id));
                continue;
            };
            let from = generation.restorable_from(&checkpoint)?;
            if options.at.is_none_or(|at| at >= from) {
                return Ok(RestorePoint { generation, checkpoint, findings, at: options.at });
            }
            earliest = Some(from);
        }
        Err(BackupError::Refused(match earliest {
            Some(from) => format!("the backup reaches back only to {}", rfc3339_millis(from)),
            None => format!("the first backup in {} is not complete, so nothing can be restored", repository.url),
        }))
    }

    /// The newest moment, for a look at what followed another. Damage only limits that look.
    pub(super) fn newest(repository: &Repository) -> Result<RestorePoint> {
        RestorePoint::find(repository, RestoreOptions { at: None, skip_damaged: true })
    }

    /// Whether the administrator has named the moment.
    pub(super) fn is_chosen(&self) -> bool {
        self.at.is_some()
    }

    /// Everything acknowledged before this time is restored.
    pub fn complete_until(&self) -> UnixMillis {
        self.checkpoint.at.min(self.at.unwrap_or(UnixMillis::MAX))
    }

    /// Rebuilds the rows of a group.
    ///
    /// # Errors
    /// When the target fails, or an object is damaged and may not be skipped.
    pub fn replay(&mut self, group: GroupId) -> Result<Replay> {
        let objects = self.generation.group(group);
        let saved = self.checkpoint.groups.get(group.0 as usize).copied().unwrap_or_default();
        let history = History::read(&objects)?;
        let deliveries = self.complete_until().saturating_sub(CLOCK_SKEW_MS);
        let cutoff = Cutoff { at: self.at.unwrap_or(UnixMillis::MAX), deliveries };
        let candidates = candidates(&history, cutoff.at, self.complete_until());
        if candidates.is_empty() {
            self.findings.survive::<()>(Err(objects.missing(Kind::Snapshot, saved.snapshot)))?;
        }
        for chain in candidates {
            let Some(mut replay) = self.findings.survive(Replay::load(&objects, chain.snapshot))? else { continue };
            let applied = replay.apply(&objects, &chain, cutoff, &mut |_, _, _| Ok(ControlFlow::Continue(())));
            let ends_at_gap = applied.and_then(|flow| match flow {
                ControlFlow::Break(()) => Ok(false),
                ControlFlow::Continue(()) => {
                    history.check_end(&objects, &chain, saved.log).map(|()| history.after(&chain).is_some())
                }
            });
            if replay.has_misdated {
                self.findings
                    .notes
                    .add(format!("{group} includes changes that a wrong clock has dated; some may be later"));
            }
            let stale = format!("{group} is restored as of {}", rfc3339_millis(replay.at));
            match self.findings.survive(ends_at_gap)? {
                Some(false) => {}
                Some(true) if cutoff.at <= replay.at => {
                    self.findings
                        .notes
                        .add(format!("the backup of {group} has a gap after {}", rfc3339_millis(replay.at)));
                }
                Some(true) => self.findings.problems.add(format!("{stale}: the backup has a gap after that")),
                None => self.findings.problems.add(stale),
            }
            return Ok(replay);
        }
        if group.is_directory() {
            return Err(BackupError::Damaged(format!(
                "the backup has no readable snapshot of its accounts; {EARLIER}"
            )));
        }
        self.findings.problems.add(format!("{group} has no readable snapshot: its mailboxes are empty"));
        Ok(Replay::empty(&objects.repository))
    }

    /// Adds the moment and the findings to a report.
    pub(super) fn finish(self, report: RestoreReport) -> RestoreReport {
        let until = Some(self.complete_until())
            .filter(|until| *until > 0 && self.findings.problems.count() == 0)
            .map(rfc3339_millis);
        let Findings { problems, notes, .. } = self.findings;
        RestoreReport { until, problems: problems.into_lines(), notes: notes.into_lines(), ..report }
    }
}

/// The chains that start by `at`, the best first: it reaches furthest, and has the newest snapshot that is not ahead of
/// the other groups (see [`Cutoff::deliveries`]).
fn candidates(history: &History, at: UnixMillis, complete_until: UnixMillis) -> Vec<Chain> {
    let snapshots = history.snapshots.iter().filter(|snapshot| snapshot.number <= at);
    let mut chains: Vec<Chain> = snapshots.map(|snapshot| history.chain(*snapshot)).collect();
    chains.sort_by_key(|chain| (chain.end(), chain.snapshot.number <= complete_until));
    chains.reverse();
    chains
}

/// Stands in for a lost checkpoint: it promises nothing.
fn unknown() -> Checkpoint {
    let groups = vec![Default::default(); model::limits::SHARDS as usize + 1];
    Checkpoint { format: model::FORMAT, at: 0, groups, every_s: SNAPSHOT_EVERY_S, keep_s: KEEP_S }
}
