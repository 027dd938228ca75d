//! `backup list` and `backup verify`. They need no node and change nothing. Both block.

use super::error::{BackupError, Problems, Result};
use super::format::{
    Catalog, GroupObjects, History, Kind, Manifest, PackReader, Repository, Rows, SavedGroup, Segment,
};
use super::restore::{Replay, describe, each_body};
use crate::time::rfc3339_millis;
use mail_api::admin::{BackupItem, BackupSize, BackupVerified};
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
        let mut item = BackupItem { generation: generation.id, from: None, until: None, size: BackupSize::default() };
        if let Some(checkpoint) = Problems::default().tolerate(generation.checkpoint())?.flatten() {
            let from = generation.restorable_from(&checkpoint)?;
            (item.from, item.until) = (Some(rfc3339_millis(from)), Some(rfc3339_millis(checkpoint.at.max(from))));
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

/// Reads every object that a restore may need, checks every body against its hash, and replays the newest state.
///
/// # Errors
/// As [`list`]. Damage is part of the result.
pub fn verify(repository: &Repository) -> Result<BackupVerified> {
    let (mut verifier, mut is_restorable) = (Verifier::default(), false);
    verifier.problems.tolerate(repository.id())?;
    for generation in repository.generations()? {
        let checkpoint = verifier.problems.tolerate(generation.checkpoint())?;
        is_restorable |= !matches!(checkpoint, Some(None));
        let saved = checkpoint.flatten().map(|checkpoint| checkpoint.groups).unwrap_or_default();
        for (at, objects) in generation.groups().enumerate() {
            verifier.verify_group(&objects, saved.get(at).copied())?;
        }
    }
    if !is_restorable {
        verifier.problems.add("the first backup is not complete, so nothing can be restored yet".into());
    }
    Ok(BackupVerified { bodies: verifier.bodies, bytes: verifier.bytes, problems: verifier.problems.into_lines() })
}

#[derive(Default)]
struct Verifier {
    bodies: u64,
    bytes: u64,
    problems: Problems,
}

impl Verifier {
    fn verify_group(&mut self, objects: &GroupObjects, saved: Option<SavedGroup>) -> Result<()> {
        let history = History::read(objects)?;
        let newest = history.snapshots.last().map(|snapshot| snapshot.upload.index);
        if let Some(saved) = saved.filter(|saved| newest < Some(saved.snapshot)) {
            self.problems.add(objects.missing(Kind::Snapshot, saved.snapshot).to_string());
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
                self.problems.add(format!("{} was already damaged when it was saved", describe(&replay.rows, touch)?));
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
