//! What a backup holds, from the names of its objects: generations, their checkpoints, and each group's chains.

use super::objects::{Checkpoint, Kind, Location, Manifest, Name, Segment};
use super::repository::{GroupObjects, Repository};
use crate::backup::error::{BackupError, Result, unless_damaged};
use model::{GroupId, UnixMillis, codec};

/// The backup of one unbroken history of the logs. A recovery or a restore starts another.
#[derive(Clone)]
pub struct Generation {
    repository: Repository,
    /// When it was started.
    pub id: UnixMillis,
}

impl Repository {
    /// Oldest first.
    pub(in crate::backup) fn generations(&self) -> Result<Vec<Generation>> {
        Ok(self.numbers("")?.into_iter().map(|id| self.generation(id)).collect())
    }

    pub(in crate::backup) fn generation(&self, id: UnixMillis) -> Generation {
        Generation { repository: self.clone(), id }
    }
}

impl Generation {
    fn checkpoints(&self) -> String {
        format!("{:013}/checkpoints", self.id)
    }

    fn checkpoint_path(&self, at: UnixMillis) -> String {
        format!("{}/{at:013}", self.checkpoints())
    }

    pub fn group(&self, group: GroupId) -> GroupObjects {
        self.repository.group(self.id, group)
    }

    /// The directory, then every shard.
    pub fn groups(&self) -> impl Iterator<Item = GroupObjects> {
        (0..=model::limits::SHARDS).map(|group| self.group(GroupId(group)))
    }

    /// The newest checkpoint; `None` while some group has no snapshot yet.
    pub fn checkpoint(&self) -> Result<Option<Checkpoint>> {
        let newest = || Ok::<_, BackupError>(self.repository.numbers(&self.checkpoints())?.pop());
        while let Some(at) = newest()? {
            match self.repository.get::<Checkpoint>(&self.checkpoint_path(at)) {
                // A running cluster has replaced it.
                Err(BackupError::Damaged(_)) if newest()? != Some(at) => {}
                Ok(checkpoint) if checkpoint.format > model::FORMAT => return Err(self.repository.too_new()),
                read => return read.map(Some),
            }
        }
        for objects in self.groups() {
            if objects.list(Kind::Snapshot)?.is_empty() {
                return Ok(None);
            }
        }
        Err(self.repository.damaged(&format!("{}/*", self.checkpoints()), "missing"))
    }

    pub fn put_checkpoint(&self, checkpoint: &Checkpoint) -> Result<()> {
        self.repository.put(&self.checkpoint_path(checkpoint.at), &codec::encode(checkpoint))
    }

    pub fn delete_checkpoints(&self, is_obsolete: impl Fn(UnixMillis) -> bool) -> Result<()> {
        let obsolete = self.repository.numbers(&self.checkpoints())?.into_iter().filter(|at| is_obsolete(*at));
        self.repository.delete(&obsolete.map(|at| self.checkpoint_path(at)).collect::<Vec<_>>())
    }

    /// Removes the directories after all objects were deleted.
    pub fn remove_empty(&self) {
        self.repository.target.remove_empty(&format!("{:013}", self.id));
    }

    /// The earliest time at which every group has a snapshot.
    pub fn restorable_from(&self, checkpoint: &Checkpoint) -> Result<UnixMillis> {
        self.groups().take(checkpoint.groups.len()).try_fold(0, |from, objects| {
            Ok(from.max(objects.list(Kind::Snapshot)?.keys().map(|name| name.number).min().unwrap_or(0)))
        })
    }
}

impl GroupObjects {
    /// Searches the locations in all readable objects: first those of the catalogs,
    /// which have most bodies, then those of the log, each from the newest on.
    pub fn find_location(&self, mut is_wanted: impl FnMut(Location) -> Result<bool>) -> Result<Option<Location>> {
        let newest_first = |kind| Ok::<Vec<Name>, BackupError>(self.list(kind)?.into_keys().rev().collect());
        let (catalogs, segments) = (newest_first(Kind::Catalog)?, newest_first(Kind::Log)?);
        let of_log = self.get_all(Kind::Log, &segments).map(|read| read.map(|segment: Segment| segment.bodies));
        for catalog in self.get_all(Kind::Catalog, &catalogs).chain(of_log) {
            for location in unless_damaged(catalog)?.into_iter().flatten() {
                if is_wanted(location)? {
                    return Ok(Some(location));
                }
            }
        }
        Ok(None)
    }
}

/// The snapshots and segments of a group, each by log index.
pub struct History {
    pub snapshots: Vec<Name>,
    pub segments: Vec<Name>,
}

/// A snapshot and the segments that follow it without a gap. They may overlap: two leaders can save the same entries.
#[derive(Clone)]
pub struct Chain {
    pub snapshot: Name,
    pub segments: Vec<Name>,
}

impl History {
    pub fn read(objects: &GroupObjects) -> Result<History> {
        let mut snapshots: Vec<Name> = objects.list(Kind::Snapshot)?.into_keys().collect();
        snapshots.sort_by_key(|name| (name.upload.index, name.number));
        Ok(History { snapshots, segments: objects.list(Kind::Log)?.into_keys().collect() })
    }

    pub fn chain(&self, snapshot: Name) -> Chain {
        let mut chain = Chain { snapshot, segments: Vec::new() };
        for segment in &self.segments {
            if (segment.upload.index..segment.number).contains(&chain.end()) {
                chain.segments.push(*segment);
            }
        }
        chain
    }

    /// The chain of the newest snapshot.
    pub fn newest(&self) -> Option<Chain> {
        self.snapshots.last().map(|snapshot| self.chain(*snapshot))
    }

    /// The first snapshot that `chain` does not reach.
    pub fn after(&self, chain: &Chain) -> Option<Name> {
        self.snapshots.iter().copied().find(|snapshot| snapshot.upload.index > chain.end())
    }

    /// The fewest chains that cover everything, oldest first. There is a gap between each two.
    pub fn chains(&self) -> Vec<Chain> {
        let first = self.snapshots.first().map(|snapshot| self.chain(*snapshot));
        std::iter::successors(first, |chain| self.after(chain).map(|snapshot| self.chain(snapshot))).collect()
    }

    /// Fails if `chain` ends because a segment is missing. `saved` is the group's last entry by the checkpoint.
    pub fn check_end(&self, objects: &GroupObjects, chain: &Chain, saved: u64) -> Result<()> {
        let expected = match self.after(chain) {
            Some(next) => objects.get::<Manifest>(Kind::Snapshot, next)?.log_until,
            None => self.segments.iter().map(|segment| segment.number).fold(saved, u64::max),
        };
        if chain.end() < expected { Err(objects.missing(Kind::Log, chain.end())) } else { Ok(()) }
    }
}

impl Chain {
    /// The index of its last entry.
    pub fn end(&self) -> u64 {
        self.segments.last().map_or(self.snapshot.upload.index, |segment| segment.number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::format::Upload;

    #[test]
    fn chains_pass_over_duplicates_and_end_at_gaps() {
        let names = |pairs: &[(u64, u64)]| pairs.iter().map(|(index, n)| Upload::new(*index).name(*n)).collect();
        let segments = names(&[(3, 10), (10, 20), (10, 15), (15, 30), (50, 60)]);
        let history = History { snapshots: names(&[(5, 0), (25, 0), (50, 0)]), segments };
        let shape = |chain: &Chain| (chain.snapshot.upload.index, chain.segments.len(), chain.end());
        assert_eq!(history.chains().iter().map(shape).collect::<Vec<_>>(), [(5, 3, 30), (50, 1, 60)]);
    }
}
