//! The rows of a group, rebuilt from a snapshot and the log.

use crate::backup::error::Result;
use crate::backup::format::{Catalog, Chain, GroupObjects, Kind, Location, Manifest, Name, Repository, Rows, Segment};
use crate::limits::backup::SEGMENTS_PER_SNAPSHOT_MAX;
use mail_core::time::is_far_ahead;
use model::backup::{PROJECTED_TABLES, body_of, touch_of};
use model::mailbox::row;
use model::queue::QueueCommand;
use model::{BodyHash, Command, GroupId, Outcome, Read, Touch, Txn, UnixMillis, codec};
use std::ops::ControlFlow;
use storage::rows::Scratch;
use storage::snapshot::scan;

/// Where the backup has bodies, by hash.
pub struct Locations(Scratch);

impl Locations {
    pub fn new(repository: &Repository) -> Self {
        Locations(repository.scratch())
    }

    pub fn add(&mut self, locations: impl IntoIterator<Item = Location>) {
        locations.into_iter().for_each(|location| self.0.put(&location.hash.0, &codec::encode(&location)));
    }

    pub fn get(&self, hash: &BodyHash) -> Result<Option<Location>> {
        Ok(self.0.get(&hash.0)?.map(|value| codec::decode(&value)).transpose()?)
    }
}

/// Which entries are applied.
#[derive(Clone, Copy)]
pub struct Cutoff {
    /// The replay stops before the first entry that was proposed later.
    pub at: UnixMillis,
    /// Later results of deliveries are left out, so their messages stay queued: the recipient's shard may have been
    /// saved before the delivery. A second delivery to a local mailbox has no effect (I7).
    pub deliveries: UnixMillis,
}

impl Cutoff {
    pub const NONE: Cutoff = Cutoff { at: UnixMillis::MAX, deliveries: UnixMillis::MAX };
}

/// Sees the rows after each entry, with its time and outcome, and may stop the replay.
pub type Observer<'a> = dyn FnMut(&dyn Read, UnixMillis, &Outcome) -> Result<ControlFlow<()>> + 'a;

/// A group at some entry of its log.
pub struct Replay {
    /// The replicated rows.
    pub rows: Scratch,
    /// The last applied entry.
    pub index: u64,
    /// The time of the last upload that was applied.
    pub(super) at: UnixMillis,
    /// Entries were applied whose true time is unknown, and may be after the cutoff.
    pub(super) has_misdated: bool,
    pub(in crate::backup) locations: Locations,
}

impl Replay {
    pub(super) fn empty(repository: &Repository) -> Replay {
        Replay {
            rows: repository.scratch(),
            index: 0,
            at: 0,
            has_misdated: false,
            locations: Locations::new(repository),
        }
    }

    pub(super) fn load(objects: &GroupObjects, snapshot: Name) -> Result<Replay> {
        let manifest: Manifest = objects.get(Kind::Snapshot, snapshot)?;
        let mut replay =
            Replay { index: snapshot.upload.index, at: snapshot.number, ..Replay::empty(&objects.repository) };
        let names = |count| (0..count).map(|number| snapshot.upload.name(number)).collect::<Vec<_>>();
        for rows in objects.get_all::<Rows>(Kind::Rows, &names(manifest.rows)) {
            rows?.iter().for_each(|(key, value)| replay.rows.put(key, value));
        }
        for catalog in objects.get_all::<Catalog>(Kind::Catalog, &names(manifest.catalogs)) {
            replay.locations.add(catalog?);
        }
        Ok(replay)
    }

    /// The state at the end of a chain.
    pub(in crate::backup) fn whole(objects: &GroupObjects, chain: &Chain) -> Result<Replay> {
        let mut replay = Replay::load(objects, chain.snapshot)?;
        let _ = replay.apply(objects, chain, Cutoff::NONE, &mut |_, _, _| Ok(ControlFlow::Continue(())))?;
        Ok(replay)
    }

    /// Applies the segments of the chain; `Break` when it stopped before their end. After `Damaged` the rows are those
    /// before the damaged segment.
    pub(super) fn apply(
        &mut self,
        objects: &GroupObjects,
        chain: &Chain,
        cutoff: Cutoff,
        observe: &mut Observer<'_>,
    ) -> Result<ControlFlow<()>> {
        let mut misdated_until = 0;
        for (place, (name, segment)) in
            chain.segments.iter().zip(objects.get_all(Kind::Log, &chain.segments)).enumerate()
        {
            let Segment { mut at, entries, bodies } = segment?;
            if place >= misdated_until && at > cutoff.at && is_far_ahead(at, self.at) {
                misdated_until = place + count_misdated(objects, &chain.segments[place..], self.at, at);
            }
            if place < misdated_until {
                at = self.at;
                self.has_misdated = true;
            }
            self.locations.add(bodies);
            let times = entry_times(entries.iter().map(|entry| entry.as_ref().map(|entry| entry.proposed_at)), at);
            for (entry, proposed_at) in entries.into_iter().zip(times).skip((self.index - name.upload.index) as usize) {
                if proposed_at > cutoff.at {
                    return Ok(ControlFlow::Break(()));
                }
                self.index += 1;
                let applies = |command: &Command| proposed_at <= cutoff.deliveries || !is_delivery_result(command);
                let Some(entry) = entry.filter(|entry| applies(&entry.command)) else { continue };
                let outcome = model::apply(&mut self.rows, objects.group, self.index, &entry)?;
                if observe(&self.rows, proposed_at, &outcome)?.is_break() {
                    return Ok(ControlFlow::Break(()));
                }
            }
            self.at = at;
        }
        Ok(ControlFlow::Continue(()))
    }
}

/// How many of `segments` a clock that was ahead has dated. The time has leapt from `before` to `first`, which was a
/// jump if a later upload lies in between, and otherwise a quiet period.
fn count_misdated(objects: &GroupObjects, segments: &[Name], before: UnixMillis, first: UnixMillis) -> usize {
    let searched = &segments[..segments.len().min(SEGMENTS_PER_SNAPSHOT_MAX)];
    let mut uploads = objects.get_all::<Segment>(Kind::Log, searched).map_while(Result::ok);
    uploads.position(|later| later.at >= before && is_far_ahead(first, later.at)).unwrap_or(0)
}

/// When the entries of a segment were proposed; 0 for those without a time. The upload and the next entry correct a
/// proposer whose clock is ahead.
fn entry_times(
    stamps: impl DoubleEndedIterator<Item = Option<UnixMillis>>,
    uploaded_at: UnixMillis,
) -> Vec<UnixMillis> {
    let mut next = uploaded_at;
    let mut times = Vec::new();
    for stamp in stamps.rev() {
        next = stamp.filter(|at| !is_far_ahead(*at, uploaded_at)).map_or(next, |at| at.min(uploaded_at));
        times.push(if stamp.is_some() { next } else { 0 });
    }
    times.reverse();
    times
}

fn is_delivery_result(command: &Command) -> bool {
    matches!(command.inner(), Command::Queue(QueueCommand::Report { .. } | QueueCommand::Note { .. }))
}

/// Visits every name that the rows of a group give to a body, with the body's hash and size, by account and folder.
pub fn each_body(
    group: GroupId,
    rows: &dyn Read,
    mut visit: impl FnMut(&Touch, BodyHash, u64) -> Result<()>,
) -> Result<()> {
    PROJECTED_TABLES.into_iter().filter(|_| !group.is_directory()).try_for_each(|table| {
        scan(rows, &[table], |key, value| {
            let Some(touch) = touch_of(key) else { return Ok(()) };
            if let Touch::Message(..) = touch {
                let message: row::MessageRow = codec::decode(value)?;
                return visit(&touch, message.hash, message.size);
            }
            body_of(rows, &touch)?.map_or(Ok(()), |(hash, size)| visit(&touch, hash, size))
        })
    })
}

/// Names a message for the administrator.
pub fn describe(rows: &dyn Read, touch: &Touch) -> Result<String> {
    Ok(match touch {
        Touch::Message(account, folder, uid) => {
            let address = row::account(rows, *account)?.map(|row| row.address).unwrap_or_default();
            let name = row::folder(rows, *account, *folder)?.map(|row| row.name).unwrap_or_default();
            format!("UID {uid} in {name} of {address}")
        }
        Touch::Queue(id) => format!("the event, contact, or queued, uploaded or deleted message {id}"),
        _ => "a message".into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_from_the_future_is_no_later_than_the_next() {
        let future = Some(1_000_000);
        assert_eq!(entry_times([Some(1), future, None, Some(5), Some(11), future].into_iter(), 9), [1, 5, 0, 5, 9, 9]);
    }
}
