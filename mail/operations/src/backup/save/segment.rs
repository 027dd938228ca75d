//! Uploads the next entries of a group's log with their bodies. Blocks.

use crate::backup::error::Result;
use crate::backup::format::{GroupObjects, Kind, PackWriter, Segment, Upload};
use crate::backup::restore::each_body;
use crate::limits::backup::SEGMENT_BYTES_MAX;
use cluster::{Bodies, Clock, Export};
use faults::Fault;
use std::collections::BTreeSet;

pub struct Uploaded {
    /// The index of the last entry.
    pub end: u64,
    /// Bodies that rows name and no replica could read.
    pub unreadable: u64,
}

/// Uploads one segment of the entries after `index`; `None` when they are purged.
pub fn upload(
    objects: &GroupObjects,
    replica: &Export,
    bodies: &Bodies,
    clock: &dyn Clock,
    index: u64,
) -> Result<Option<Uploaded>> {
    let entries = replica.entries_after(index, SEGMENT_BYTES_MAX)?;
    if entries.is_empty() {
        return Ok(None);
    }
    let mut segment = Segment { at: clock.now(), entries, bodies: Vec::new() };
    let (upload, end) = (Upload::new(index), index + segment.entries.len() as u64);
    let (mut packs, mut seen, mut absent) = (PackWriter::new(objects, upload), BTreeSet::new(), BTreeSet::new());
    for entry in &mut segment.entries {
        entry.take_if(|entry| model::backup::is_omitted(&entry.command));
        let named = entry.iter_mut().flat_map(|entry| model::backup::detach_bodies(&mut entry.command));
        for body in named.filter(|body| seen.insert(body.hash)) {
            match packs.add(bodies, &body)? {
                Some(location) => segment.bodies.push(location),
                None => absent.extend([body.hash]),
            }
        }
    }
    // The body of a rejected entry is gone too, but nothing needs it.
    let mut unreadable = 0;
    if !absent.is_empty() {
        each_body(objects.group, &replica.state().read()?, |_, hash, _| {
            unreadable += u64::from(absent.remove(&hash));
            Ok(())
        })?;
    }
    packs.finish().or_else(|error| if faults::planted(Fault::BackupIgnoresError) { Ok(()) } else { Err(error) })?;
    objects.put(Kind::Log, upload.name(end), &segment)?;
    Ok(Some(Uploaded { end, unreadable }))
}
