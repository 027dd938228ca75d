//! Deletes what is not needed to restore any moment from a horizon on. Blocks.
//!
//! It is safe beside uploads: they are named by a log index that is not below the newest snapshot's, and refer only to
//! bodies of that snapshot and later ones.

use super::error::Result;
use super::format::{Catalog, Generation, GroupObjects, History, Kind, Manifest, Name, Repository, Upload};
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
    let mut is_superseded = false;
    for generation in repository.generations()?.iter().rev() {
        if is_superseded {
            pruner.delete_generation(generation)?;
        } else if let Some(checkpoint) = generation.checkpoint()? {
            is_superseded = generation.restorable_from(&checkpoint)? <= horizon;
            for objects in generation.groups().take(checkpoint.groups.len()) {
                pruner.prune_group(&objects, horizon.min(checkpoint.at))?;
            }
        }
    }
    Ok(pruner.deleted)
}

impl Pruner {
    fn delete_generation(&mut self, generation: &Generation) -> Result<()> {
        if !self.dry_run {
            generation.delete_checkpoints_before(UnixMillis::MAX)?;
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
