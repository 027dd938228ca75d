//! Finds the names of bodies, and links repaired bodies to them again.

use super::Shared;
use super::local::MessageOnDisk;
use super::project::Touches;
use crate::key::{self, Local};
use crate::rows::{Batch, Column, RowsRead, Sync};
use model::{BodyHash, GroupId, OperationId, Touch, codec};
use std::collections::BTreeSet;
use std::io;
use std::ops::ControlFlow;

/// Visits the key of a name's local row, what has the name, and its body.
type VisitName<'a> = dyn FnMut(&[u8], Touch, BodyHash) -> ControlFlow<()> + 'a;

/// Links bodies that are in their place wherever the group's rows name them.
pub fn repair(shared: &Shared, hashes: &BTreeSet<BodyHash>) -> io::Result<()> {
    shared.recovered()?;
    let _files = shared.core.files.read();
    let (mut touches, mut named) = (Touches::new(), BTreeSet::new());
    for_names(&*shared.core.rows, shared.group, &[], &mut |_, touch, hash| {
        if hashes.contains(&hash) {
            touches.insert(touch, Vec::new());
            named.insert(hash);
        }
        ControlFlow::Continue(())
    })?;
    super::defer::repeat(shared, |projection| {
        named.iter().for_each(|hash| projection.local.set_missing(hash, false));
        projection.run(&touches)
    })
}

/// Notes that the entry `index`, the next to be applied, is passed over.
pub fn skip(shared: &Shared, index: u64) -> io::Result<()> {
    let mut meta = shared.meta.lock();
    let next = meta.applied.as_ref().map_or(0, |(applied, _)| applied + 1);
    if index != next {
        let why = format!("the next entry to be applied is {next}, not {index}");
        return Err(io::Error::new(io::ErrorKind::InvalidInput, why));
    }
    let mut skipped = meta.skipped.clone();
    skipped.insert(index);
    let mut batch = Batch::default();
    batch.put(Column::RaftMeta, key::meta(shared.group, key::Meta::Skipped), codec::encode(&skipped));
    // The lock is held: this does not wait for space.
    shared.core.rows.try_write(batch, Sync::Yes)?;
    meta.skipped = skipped;
    Ok(())
}

/// Those of `hashes` that the group's rows name.
pub fn named_among(shared: &Shared, hashes: &BTreeSet<BodyHash>) -> io::Result<BTreeSet<BodyHash>> {
    let mut found = BTreeSet::new();
    for_names(&*shared.core.rows, shared.group, &[], &mut |_, _, named| {
        found.extend(hashes.get(&named));
        ControlFlow::Continue(())
    })?;
    Ok(found)
}

/// Visits the names of bodies that a group has, in the order of their keys and from the key `from` on.
pub fn for_names(rows: &dyn RowsRead, group: GroupId, from: &[u8], visit: &mut VisitName<'_>) -> io::Result<()> {
    let mut flow = ControlFlow::Continue(());
    for kind in [Local::Message, Local::Queue] {
        let range = key::under(key::local(group, kind));
        if flow.is_continue() && from < range.end.as_slice() {
            rows.scan_uncached(Column::Local, from.max(&range.start)..&range.end, &mut |key, value| {
                if let Some((touch, hash)) = name_in(kind, key, value) {
                    flow = visit(key, touch, hash);
                }
                flow
            })?;
        }
    }
    Ok(())
}

fn name_in(kind: Local, key: &[u8], value: &[u8]) -> Option<(Touch, BodyHash)> {
    if kind == Local::Queue {
        let message = OperationId(key.get(key::LOCAL_BYTES..)?.try_into().ok()?);
        return Some((Touch::Queue(message), BodyHash(value.try_into().ok()?)));
    }
    let (account, folder, uid) = key::message_of(key)?;
    Some((Touch::Message(account, folder, uid), codec::decode::<MessageOnDisk>(value).ok()?.hash))
}
