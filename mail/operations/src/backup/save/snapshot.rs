//! Uploads a group's rows, and those of their bodies that the backup lacks. Bodies in packs that are tiny or mostly
//! dead are uploaded again, so that those packs expire. Blocks.

use crate::backup::error::{BackupError, Result, unless_damaged};
use crate::backup::format::{Catalog, GroupObjects, History, Kind, Location, Manifest, Name};
use crate::backup::format::{PackWriter, Rows, Segment, Upload};
use crate::backup::restore::{Locations, each_body};
use crate::limits::backup::{CATALOG_BODIES_MAX, CATALOG_BYTES_MAX, RETAINED_LOG_BYTES_MAX, ROWS_BYTES_MAX};
use crate::limits::backup::{SMALL_PACK_BYTES, SMALL_PACKS_MAX};
use bytes::Bytes;
use cluster::{Bodies, Export};
use model::{BodyRef, Read, Txn};
use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use storage::snapshot::scan;

/// The upload of one snapshot.
pub struct Uploader<'a> {
    pub objects: &'a GroupObjects,
    pub upload: Upload,
    pub rows: &'a dyn Read,
    pub bodies: &'a Bodies,
    pub replica: &'a Export,
}

impl Uploader<'_> {
    /// Uploads everything but the manifest, which it returns.
    pub fn run(&self) -> Result<Manifest> {
        let mut manifest = Manifest { rows: 0, catalogs: 0, unreadable: 0, log_until: 0 };
        self.save_bodies(&mut manifest)?;
        self.save_rows(&mut manifest)?;
        Ok(manifest)
    }

    fn put_next(&self, kind: Kind, count: &mut u64, content: &[impl serde::Serialize]) -> Result<()> {
        if !content.is_empty() {
            self.objects.put(kind, self.upload.name(*count), &content)?;
            *count += 1;
        }
        Ok(())
    }

    fn save_rows(&self, manifest: &mut Manifest) -> Result<()> {
        let omitted = if self.objects.group.is_directory() { model::backup::omitted_rows() } else { Vec::new() };
        let (mut rows, mut bytes) = (Rows::new(), 0);
        scan::<BackupError>(self.rows, &[], |key, value| {
            if !omitted.iter().any(|omitted| omitted == key) {
                rows.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
                bytes += key.len() + value.len();
            }
            if bytes >= ROWS_BYTES_MAX {
                bytes = 0;
                self.put_next(Kind::Rows, &mut manifest.rows, &take(&mut rows))?;
            }
            Ok(())
        })?;
        self.put_next(Kind::Rows, &mut manifest.rows, &rows)
    }

    fn save_bodies(&self, manifest: &mut Manifest) -> Result<()> {
        let log_bytes_max = self.replica.log().size().bytes + RETAINED_LOG_BYTES_MAX;
        let stored = self.objects.list(Kind::Pack)?;
        let known = self.known_bodies(&stored)?;
        let wasteful = self.wasteful_packs(&known, &stored)?;
        let is_well_packed = |location: &Location| location.extents().all(|(pack, _)| !wasteful.contains(&pack));
        let (mut packs, mut catalog, mut cataloged) = (PackWriter::new(self.objects, self.upload), Catalog::new(), 0);
        self.each_distinct_body(|body| {
            // The snapshot pins the log. The next attempt continues from the catalogs of this one.
            if self.replica.log().size().bytes > log_bytes_max {
                return Err(BackupError::Unavailable("the target is too slow to finish a snapshot".into()));
            }
            let location = match known.get(&body.hash)? {
                Some(location) if is_well_packed(&location) => Some(location),
                earlier => packs.add(self.bodies, &body)?.or(earlier),
            };
            manifest.unreadable += u64::from(location.is_none());
            catalog.extend(location);
            if catalog.len() >= CATALOG_BODIES_MAX || packs.offset() - cataloged >= CATALOG_BYTES_MAX {
                cataloged = packs.offset();
                self.put_next(Kind::Catalog, &mut manifest.catalogs, &take(&mut catalog))?;
            }
            Ok(())
        })?;
        packs.finish()?;
        self.put_next(Kind::Catalog, &mut manifest.catalogs, &catalog)
    }

    fn each_distinct_body(&self, mut visit: impl FnMut(BodyRef) -> Result<()>) -> Result<()> {
        let mut seen = self.objects.repository.scratch();
        each_body(self.objects.group, self.rows, |_, hash, size| {
            if seen.get(&hash.0)?.is_some() {
                return Ok(());
            }
            seen.put(&hash.0, &[]);
            visit(BodyRef { hash, size, inline: None })
        })
    }

    /// The bodies of the newest snapshot, of the log since, and of interrupted snapshots since: a prune keeps them all.
    /// Those whose objects are lost are left out, and so uploaded again.
    fn known_bodies(&self, stored: &BTreeMap<Name, u64>) -> Result<Locations> {
        let mut known = Locations::new(&self.objects.repository);
        let newest = History::read(self.objects)?.newest();
        let (since, segments) = newest.map_or((0, Vec::new()), |chain| (chain.snapshot.upload.index, chain.segments));
        let mut catalogs: Vec<Name> = self.objects.list(Kind::Catalog)?.into_keys().collect();
        catalogs.retain(|name| name.upload.index >= since);
        let of_log = self.objects.get_all(Kind::Log, &segments).map(|read| read.map(|segment: Segment| segment.bodies));
        for catalog in of_log.chain(self.objects.get_all(Kind::Catalog, &catalogs)) {
            let locations = unless_damaged(catalog)?.into_iter().flatten();
            known.add(locations.filter(|location| location.extents().all(|(pack, _)| stored.contains_key(&pack))));
        }
        Ok(known)
    }

    fn wasteful_packs(&self, known: &Locations, stored: &BTreeMap<Name, u64>) -> Result<BTreeSet<Name>> {
        let mut live = BTreeMap::<Name, u64>::new();
        if !stored.is_empty() {
            self.each_distinct_body(|body| {
                let extents = known.get(&body.hash)?.into_iter().flat_map(Location::extents);
                extents.for_each(|(pack, range)| *live.entry(pack).or_default() += range.len() as u64);
                Ok(())
            })?;
        }
        let is_small = |pack: &Name| stored[pack] < SMALL_PACK_BYTES;
        let merges = live.keys().filter(|pack| is_small(pack)).count() >= SMALL_PACKS_MAX;
        // Live bytes are counted before compression, so at least a third of such a pack is dead.
        live.retain(|pack, bytes| *bytes < stored[pack] * 2 / 3 || merges && is_small(pack));
        Ok(live.into_keys().collect())
    }
}
