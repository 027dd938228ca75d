//! `backup list` and `backup verify`. They need no node and change nothing. Both block.

use super::error::{BackupError, Problems, Result, unless_damaged};
use super::format::{
    Catalog, Generation, GroupObjects, History, Kind, Manifest, PackReader, Repository, Rows, SavedGroup, Segment,
};
use super::restore::{Replay, describe, each_body};
use mail_api::admin::{BackupGap, BackupItem, BackupSize, BackupVerified};
use mail_core::time::rfc3339_millis;
use model::{Txn, codec};
use storage::rows::Scratch;
use storage::snapshot::scan;

/// The generations of a backup, oldest first.
///
/// # Errors
/// When the target cannot be read, or the key is wrong.
pub fn list(repository: &Repository) -> Result<Vec<BackupItem>> {
    repository.id()?;
    let mut items = Vec::new();
    for generation in repository.generations()? {
        let mut item = BackupItem {
            generation: generation.id,
            from: None,
            until: None,
            gaps: Vec::new(),
            size: BackupSize::default(),
        };
        if let Some(checkpoint) = unless_damaged(generation.checkpoint())?.flatten() {
            let from = generation.restorable_from(&checkpoint)?;
            (item.from, item.until) = (Some(rfc3339_millis(from)), Some(rfc3339_millis(checkpoint.at.max(from))));
            item.gaps = gaps(&generation)?;
        }
        for objects in generation.groups() {
            Kind::ALL
                .into_iter()
                .try_for_each(|kind| objects.list(kind).map(|all| item.size.add(all.into_values())))?;
        }
        items.extend((item.size.objects > 0).then_some(item));
    }
    Ok(items)
}

/// The times between the chains of any group, in order and merged where they overlap.
fn gaps(generation: &Generation) -> Result<Vec<BackupGap>> {
    let mut gaps = Vec::new();
    for objects in generation.groups() {
        let chains = History::read(&objects)?.chains();
        for (before, after) in chains.iter().zip(chains.iter().skip(1)) {
            let last = before.segments.last().map(|name| unless_damaged(objects.get::<Segment>(Kind::Log, *name)));
            let from = last.transpose()?.flatten().map_or(before.snapshot.number, |segment| segment.at);
            gaps.push(from..after.snapshot.number);
        }
    }
    gaps.sort_by_key(|gap| gap.start);
    gaps.dedup_by(|next, gap| (next.start <= gap.end).then(|| gap.end = gap.end.max(next.end)).is_some());
    Ok(gaps.iter().map(|gap| BackupGap { from: rfc3339_millis(gap.start), until: rfc3339_millis(gap.end) }).collect())
}

/// Reads every object that a restore may need, checks every body against its hash, and replays the newest state.
///
/// # Errors
/// As [`list`]. Damage is part of the result.
pub fn verify(repository: &Repository) -> Result<BackupVerified> {
    repository.target.outlast_outages(&repository.work);
    let mut verifier = Verifier::default();
    let has_header = verifier.problems.tolerate(repository.id())?.is_some();
    let (mut damaged_generations, mut newest_is_sound, mut is_restorable) = (Vec::new(), false, false);
    for generation in repository.generations()? {
        let before = verifier.problems.count();
        let is_complete = verifier.verify_generation(&generation)?;
        let is_damaged = verifier.problems.count() > before;
        damaged_generations.extend(is_damaged.then_some(generation.id));
        newest_is_sound = has_header && is_complete && !is_damaged;
        is_restorable |= is_complete;
    }
    let Verifier { bodies, bytes, mut problems, unsaved } = verifier;
    if !is_restorable {
        problems.add("the first backup is not complete, so nothing can be restored yet".into());
    }
    let problems = [problems.into_lines(), unsaved.into_lines()].concat();
    Ok(BackupVerified { bodies, bytes, damaged_generations, newest_is_sound, problems })
}

/// Verifies one generation, and fails with its first problem.
pub(super) fn ensure_sound(generation: &Generation) -> Result<()> {
    let mut verifier = Verifier::default();
    verifier.verify_generation(generation)?;
    verifier.problems.into_lines().into_iter().next().map_or(Ok(()), |problem| Err(BackupError::Damaged(problem)))
}

#[derive(Default)]
struct Verifier {
    bodies: u64,
    bytes: u64,
    problems: Problems,
    /// Messages that the backup lacks although its objects are sound.
    unsaved: Problems,
}

impl Verifier {
    /// Returns whether its first backup was completed.
    fn verify_generation(&mut self, generation: &Generation) -> Result<bool> {
        let checkpoint = self.problems.tolerate(generation.checkpoint())?;
        let is_complete = !matches!(checkpoint, Some(None));
        let saved = checkpoint.flatten().map(|checkpoint| checkpoint.groups).unwrap_or_default();
        for (at, objects) in generation.groups().enumerate() {
            self.verify_group(&objects, saved.get(at).copied())?;
        }
        Ok(is_complete)
    }

    fn verify_group(&mut self, objects: &GroupObjects, saved: Option<SavedGroup>) -> Result<()> {
        let history = History::read(objects)?;
        let newest = history.snapshots.last().map(|snapshot| snapshot.upload.index);
        if let Some(saved) = saved.filter(|saved| newest < Some(saved.snapshot)) {
            self.problems.tolerate::<()>(Err(objects.missing(Kind::Snapshot, saved.snapshot)))?;
        }
        for chain in history.chains() {
            self.problems.tolerate(history.check_end(objects, &chain, saved.unwrap_or_default().log))?;
        }
        let (locations, mut packs) = (self.read_metadata(objects, &history)?, PackReader::new(objects));
        scan::<BackupError>(&locations, &[], |_, location| {
            let location = codec::decode(location)?;
            self.problems.tolerate(packs.read(location, |_| Ok(())))?;
            (self.bodies, self.bytes) = (self.bodies + 1, self.bytes + location.size);
            Ok(())
        })?;
        let Some(chain) = history.newest() else { return Ok(()) };
        let Some(replay) = self.problems.tolerate(Replay::whole(objects, &chain))? else { return Ok(()) };
        each_body(objects.group, &replay.rows, |touch, hash, _| {
            if replay.locations.get(&hash)?.is_none() {
                self.unsaved.add(format!("{} was already damaged when it was saved", describe(&replay.rows, touch)?));
            }
            Ok(())
        })
    }

    /// Reads everything but the packs, and returns the locations of all bodies in the order of the packs.
    fn read_metadata(&mut self, objects: &GroupObjects, history: &History) -> Result<Scratch> {
        let (mut sorted, problems) = (objects.repository.scratch(), &mut self.problems);
        let mut add = |catalog: Option<Catalog>| {
            catalog.iter().flatten().for_each(|location| sorted.put(&location.sort_key(), &codec::encode(location)));
        };
        for snapshot in &history.snapshots {
            let Some(manifest) = problems.tolerate(objects.get::<Manifest>(Kind::Snapshot, *snapshot))? else {
                continue;
            };
            for number in 0..manifest.rows {
                problems.tolerate(objects.get::<Rows>(Kind::Rows, snapshot.upload.name(number)))?;
            }
            for number in 0..manifest.catalogs {
                add(problems.tolerate(objects.get(Kind::Catalog, snapshot.upload.name(number)))?);
            }
        }
        for segment in objects.get_all::<Segment>(Kind::Log, &history.segments) {
            add(problems.tolerate(segment)?.map(|segment| segment.bodies));
        }
        Ok(sorted)
    }
}
