//! Deletes what is not needed to restore any moment from a horizon on. Blocks.
//!
//! It is safe beside uploads: they are named by a log index that is not below the newest snapshot's, and refer only to
//! bodies of that snapshot and later ones.

use super::error::{BackupError, Result};
use super::format::{Catalog, Generation, GroupObjects, History, Kind, Manifest, Name, Repository, Rows, Upload};
use super::inspect::ensure_sound;
use mail_api::admin::BackupSize;
use model::UnixMillis;
use std::collections::BTreeSet;

struct Pruner {
    dry_run: bool,
    deleted: BackupSize,
}

pub fn prune(repository: &Repository, horizon: UnixMillis, dry_run: bool) -> Result<BackupSize> {
    repository.id()?;
    let mut pruner = Pruner { dry_run, deleted: BackupSize::default() };
    pruner.prune(repository.generations()?, horizon).map_err(|error| match error {
        BackupError::Damaged(problem) => {
            BackupError::Damaged(format!("{problem}, so older data is not pruned; see: mailnode backup verify"))
        }
        other => other,
    })?;
    Ok(pruner.deleted)
}

impl Pruner {
    fn prune(&mut self, mut older: Vec<Generation>, horizon: UnixMillis) -> Result<()> {
        while let Some(generation) = older.pop() {
            let Some(checkpoint) = generation.checkpoint()? else { continue };
            for objects in generation.groups().take(checkpoint.groups.len()) {
                self.prune_group(&objects, horizon.min(checkpoint.at))?;
            }
            if !older.is_empty() && generation.restorable_from(&checkpoint)? <= horizon {
                ensure_sound(&generation)?;
                return older.iter().try_for_each(|generation| self.delete_generation(generation));
            }
        }
        Ok(())
    }

    fn delete_generation(&mut self, generation: &Generation) -> Result<()> {
        if !self.dry_run {
            generation.delete_checkpoints(|_| true)?;
        }
        generation.groups().try_for_each(|objects| self.delete(&objects, |_, _| true))?;
        if !self.dry_run {
            generation.remove_empty();
        }
        Ok(())
    }

    fn prune_group(&mut self, objects: &GroupObjects, horizon: UnixMillis) -> Result<()> {
        let History { snapshots, segments } = History::read(objects)?;
        let Some(oldest) = snapshots.iter().rposition(|snapshot| snapshot.number <= horizon) else { return Ok(()) };
        let (expired, kept) = snapshots.split_at(oldest);
        let since = kept[0].upload.index;
        if !expired.is_empty() {
            check_snapshot(objects, kept[0])?;
        }
        let packs = needed_packs(objects, kept)?;
        let logs: BTreeSet<Upload> =
            segments.iter().filter(|name| name.number > since).map(|name| name.upload).collect();
        self.delete(objects, |kind, name| match kind {
            Kind::Snapshot => expired.contains(name),
            Kind::Log => name.number <= since,
            Kind::Rows | Kind::Catalog => {
                name.upload.index < since || expired.iter().any(|old| old.upload == name.upload)
            }
            Kind::Pack => name.upload.index < since && !logs.contains(&name.upload) && !packs.contains(name),
        })
    }

    /// In the order of the kinds, so that an interruption leaves no object that refers to a deleted one.
    fn delete(&mut self, objects: &GroupObjects, is_expired: impl Fn(Kind, &Name) -> bool) -> Result<()> {
        for kind in Kind::ALL {
            let mut expired = objects.list(kind)?;
            expired.retain(|name, _| is_expired(kind, name));
            self.deleted.add(expired.values().copied());
            if !self.dry_run {
                objects.delete(kind, expired.into_keys())?;
            }
        }
        Ok(())
    }
}

/// Checks that a snapshot can replace the older ones: its rows are sound, and its packs exist.
fn check_snapshot(objects: &GroupObjects, snapshot: Name) -> Result<()> {
    let (manifest, stored) = (objects.get::<Manifest>(Kind::Snapshot, snapshot)?, objects.list(Kind::Pack)?);
    (0..manifest.rows)
        .try_for_each(|number| objects.get::<Rows>(Kind::Rows, snapshot.upload.name(number)).map(drop))?;
    for number in 0..manifest.catalogs {
        let catalog: Catalog = objects.get(Kind::Catalog, snapshot.upload.name(number))?;
        let mut extents = catalog.into_iter().flat_map(|location| location.extents());
        if let Some((pack, _)) = extents.find(|(pack, _)| !stored.contains_key(pack)) {
            return Err(objects.missing(Kind::Pack, pack.upload.index));
        }
    }
    Ok(())
}

/// The packs of the kept snapshots, and of interrupted ones since, which the next snapshot continues. Damage ends the
/// prune: the packs of a lost catalog would look unused, and older snapshots may be the only sound ones.
fn needed_packs(objects: &GroupObjects, kept: &[Name]) -> Result<BTreeSet<Name>> {
    let mut catalogs: BTreeSet<Name> = objects.list(Kind::Catalog)?.into_keys().collect();
    catalogs.retain(|name| name.upload.index >= kept[0].upload.index);
    for snapshot in kept {
        let manifest: Manifest = objects.get(Kind::Snapshot, *snapshot)?;
        catalogs.extend((0..manifest.catalogs).map(|number| snapshot.upload.name(number)));
    }
    let mut packs = BTreeSet::new();
    for catalog in objects.get_all::<Catalog>(Kind::Catalog, &Vec::from_iter(catalogs)) {
        packs.extend(catalog?.into_iter().flat_map(|location| location.extents().map(|(pack, _)| pack)));
    }
    Ok(packs)
}
