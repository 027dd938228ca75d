//! Removes bodies that lost their last name, once the entry that took it is purged here and no snapshot needs it (C7).

use super::{Shared, manifest};
use crate::bodies::Removal;
use crate::key;
use crate::rows::{Batch, Column, Sync};
use model::BodyHash;
use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;

/// Bodies looked at in one round.
const PER_ROUND: usize = 256;

/// One round over the rows after `from`, which it moves; whether there may be more to do. Removed rows leave marks that a
/// scan from the first row on would walk over in every round.
///
/// `groups` are all groups of the node, which share its bodies.
pub fn sweep(shared: &Shared, from: &mut Option<Vec<u8>>, groups: &[Arc<Shared>]) -> io::Result<bool> {
    // The names of a body say whether it is needed: while some are not as the rows ask, no body is removed.
    let names_are_sure = || groups.iter().all(|group| group.meta.lock().names_are_sure());
    // A new replica has no entry to purge, but may have the bodies of an abandoned snapshot.
    let is_new = shared.meta.lock().applied.is_none();
    let Some(purged) = shared.log.purged_index().or(is_new.then_some(0)) else { return Ok(false) };
    let pinned = shared.meta.lock().pins.values().min().copied();
    let upto = pinned.map_or(purged, |pinned| purged.min(pinned));
    let first = from.take().unwrap_or_else(|| key::trash(shared.group, 0, &BodyHash([0; 32])));
    let end = key::trash(shared.group, upto.saturating_add(1), &BodyHash([0; 32]));
    let mut due = Vec::new();
    if first >= end {
        return Ok(false);
    }
    shared.core.rows.scan(Column::Local, &first..&end, &mut |key, _| {
        if !shared.meta.lock().removed.contains(key) {
            due.push(key.to_vec());
        }
        if due.len() < PER_ROUND { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    let full = due.len() == PER_ROUND;
    *from = due.last().map(|last| [last.as_slice(), &[0]].concat());
    let mut batch = Batch::default();
    if !names_are_sure() {
        return Ok(false);
    }
    for row in due {
        let hash = row.get(key::LOCAL_BYTES + 8..).and_then(|hash| hash.try_into().ok()).map(BodyHash);
        let removal = match hash {
            Some(hash) => {
                // The file system frees the blocks of an open file when it is closed. That may wait for the disk, and happens
                // after the lock that stops every apply is released.
                let _open = shared.core.disk.open(&crate::bodies::place(&hash));
                // No apply is between finding a body there and giving it a name.
                let _files = shared.core.files.write();
                if !names_are_sure() {
                    break;
                }
                remove(shared, &hash)?
            }
            None => Removal::Unneeded,
        };
        match removal {
            Removal::Wanted => {}
            Removal::Unneeded => batch.delete(Column::Local, row),
            // The row goes only when the removal is durable: a crash may bring the file back.
            Removal::Removed => {
                shared.meta.lock().removed.insert(row);
            }
        }
    }
    if !batch.changes.is_empty() {
        shared.core.rows.write(batch, Sync::No)?;
    }
    Ok(full)
}

fn remove(shared: &Shared, hash: &BodyHash) -> io::Result<Removal> {
    // Includes groups that were opened after the sweep began.
    for group in shared.core.background.groups() {
        if manifest::holds(&group, hash)? {
            return Ok(Removal::Wanted);
        }
    }
    shared.core.bodies.remove_unreferenced(hash)
}
