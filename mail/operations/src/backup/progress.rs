//! How far the backup is, as leaders broadcast it. The target is the truth, so this may be lost or stale (I13): it
//! feeds `status`, checkpoints, and how much log the replicas keep.

use super::format::SavedGroup;
use mail_core::time::is_far_ahead;
use model::{GroupId, UnixMillis};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Progress {
    pub generation: UnixMillis,
    /// The number of the latest `backup now`; numbers rise.
    pub request: u64,
    /// The latest that asked for snapshots.
    pub snapshot_request: u64,
    pub groups: BTreeMap<GroupId, Saved>,
    pub outcomes: BTreeMap<Job, Outcome>,
    /// When the generation was last verified, and whether it was damaged.
    pub verified: (UnixMillis, bool),
    /// The time of the newest checkpoint.
    pub checkpoint: Option<UnixMillis>,
}

/// What the backup has of a group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Saved {
    /// Everything acknowledged before.
    pub until: UnixMillis,
    pub indexes: SavedGroup,
    /// When something was last uploaded.
    pub changed_at: UnixMillis,
    pub snapshot_at: UnixMillis,
    /// Bodies that it lacks because no replica could read them.
    pub unreadable: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Job {
    Log(GroupId),
    Snapshot(GroupId),
    Checkpoint,
    Prune,
}

impl Job {
    /// The group whose leader runs it.
    fn group(self) -> GroupId {
        match self {
            Job::Log(group) | Job::Snapshot(group) => group,
            Job::Checkpoint | Job::Prune => GroupId::DIRECTORY,
        }
    }
}

/// The last run of a job.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    /// The latest request before it started.
    pub request: u64,
    pub error: Option<String>,
}

impl Progress {
    /// The part that the leader of some groups broadcasts.
    pub fn of(&self, is_led: impl Fn(GroupId) -> bool) -> Progress {
        let mut own = self.clone();
        own.groups.retain(|group, _| is_led(*group));
        own.outcomes.retain(|job, _| is_led(job.group()));
        own
    }

    pub fn merge(&mut self, other: Progress) {
        if other.generation == self.generation {
            self.request = self.request.max(other.request);
            self.snapshot_request = self.snapshot_request.max(other.snapshot_request);
            self.checkpoint = self.checkpoint.max(other.checkpoint);
            self.verified = self.verified.max(other.verified);
            self.groups.extend(other.groups);
            self.outcomes.extend(other.outcomes);
        }
    }

    /// Forgets the times of a clock that was ahead, which would win every merge.
    pub fn forget_future(&mut self, now: UnixMillis) {
        self.checkpoint.take_if(|at| is_far_ahead(*at, now));
        if is_far_ahead(self.verified.0, now) {
            self.verified.0 = 0;
        }
    }

    /// Whether a generation is known to have a checkpoint.
    pub fn is_complete(&self, generation: UnixMillis) -> bool {
        self.generation == generation && self.checkpoint.is_some()
    }

    /// Everything acknowledged before this time can be restored.
    pub fn saved_until(&self) -> Option<UnixMillis> {
        let checkpoint = self.checkpoint?;
        // Idle groups make no requests, so only checkpoints notice that the target is gone.
        let is_failing = self.outcomes.get(&Job::Checkpoint).is_some_and(|outcome| outcome.error.is_some());
        let groups = self.groups.values().map(|saved| saved.until).min().filter(|_| !is_failing);
        groups.max(Some(checkpoint))
    }

    /// The latest request that a job has completed.
    pub fn completed(&self, job: Job) -> u64 {
        self.outcomes.get(&job).filter(|outcome| outcome.error.is_none()).map_or(0, |outcome| outcome.request)
    }

    /// An error of a run that started after `request`.
    pub fn error_since(&self, request: u64) -> Option<&str> {
        self.outcomes.values().filter(|outcome| outcome.request >= request).find_map(|outcome| outcome.error.as_deref())
    }
}
