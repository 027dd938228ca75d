//! The names and contents of objects. Contents are positional (`model::codec`): a new shape needs a new version.

use bytes::Bytes;
use model::{BodyHash, Entry, UnixMillis};
use serde::{Deserialize, Serialize};
use std::fmt;

/// The bytes of bodies in a pack; only the last pack of an upload has fewer. Part of the format.
pub const PACK_BYTES: u64 = 8 * 1024 * 1024;

/// The directories of a group. An object refers only to objects of later kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A [`Manifest`]; its number is the time of the snapshot.
    Snapshot,
    /// A [`Segment`]; its number is the index of its last entry.
    Log,
    /// [`Rows`], numbered from 0.
    Rows,
    /// A [`Catalog`], numbered from 0.
    Catalog,
    /// Bodies end to end, numbered from 0.
    Pack,
}

impl Kind {
    pub const ALL: [Kind; 5] = [Kind::Snapshot, Kind::Log, Kind::Rows, Kind::Catalog, Kind::Pack];

    pub fn directory(self) -> &'static str {
        match self {
            Kind::Snapshot => "snapshots",
            Kind::Log => "log",
            Kind::Rows => "rows",
            Kind::Catalog => "catalogs",
            Kind::Pack => "packs",
        }
    }
}

/// One attempt to save a snapshot or a segment. Its objects are named after it, so no name is written twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Upload {
    /// The log index of the snapshot, or the one before the segment's first entry.
    pub index: u64,
    nonce: u64,
}

impl Upload {
    pub fn new(index: u64) -> Upload {
        Upload { index, nonce: u64::from_be_bytes(mail_core::ids::random()) }
    }

    pub fn name(self, number: u64) -> Name {
        Name { upload: self, number }
    }
}

/// The name of an object in the directory of its [`Kind`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Name {
    pub upload: Upload,
    pub number: u64,
}

impl Name {
    pub fn parse(text: &str) -> Option<Name> {
        let mut parts = text.split('-');
        let upload = Upload { index: parts.next()?.parse().ok()?, nonce: u64::from_str_radix(parts.next()?, 16).ok()? };
        Some(upload.name(parts.next()?.parse().ok()?)).filter(|name| name.to_string() == text)
    }
}

impl fmt::Display for Name {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:012}-{:016x}-{}", self.upload.index, self.upload.nonce, self.number)
    }
}

/// Where a body is: at an offset in the concatenated packs of an upload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Location {
    pub hash: BodyHash,
    pub size: u64,
    pub upload: Upload,
    pub offset: u64,
}

impl Location {
    /// Each pack with the range of it that the body has.
    pub fn extents(self) -> impl Iterator<Item = (Name, std::ops::Range<usize>)> {
        let end = self.offset + self.size;
        (self.offset / PACK_BYTES..end.div_ceil(PACK_BYTES)).map(move |number| {
            let within = |offset: u64| offset.saturating_sub(number * PACK_BYTES).min(PACK_BYTES) as usize;
            (self.upload.name(number), within(self.offset)..within(end))
        })
    }

    /// Sorts bodies so that each pack is read once.
    pub fn sort_key(self) -> Vec<u8> {
        [self.upload.index, self.upload.nonce, self.offset, self.size].map(u64::to_be_bytes).concat()
    }
}

/// Some keys and values of a snapshot.
pub type Rows = Vec<(Bytes, Bytes)>;

/// Some of the bodies that the rows of a snapshot name.
pub type Catalog = Vec<Location>;

/// Completes a snapshot; it is written last.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Manifest {
    /// The number of objects of each kind.
    pub rows: u64,
    pub catalogs: u64,
    /// Bodies that no replica could read.
    pub unreadable: u64,
    /// The last entry that the backup had before. Below the snapshot's index there is a gap, and no object is missing.
    pub log_until: u64,
}

/// Consecutive entries of the log; it is written after its packs.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Segment {
    /// All of them were applied by then.
    pub at: UnixMillis,
    /// `None` changes no rows.
    pub entries: Vec<Option<Entry>>,
    pub bodies: Catalog,
}

/// States what a generation holds at least, so that the loss of its newest objects is noticed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The format of rows and entries ([`model::FORMAT`]).
    pub format: u32,
    /// Everything acknowledged before is saved.
    pub at: UnixMillis,
    /// By group id.
    pub groups: Vec<SavedGroup>,
    /// The schedule, for the restored cluster.
    pub every_s: u64,
    pub keep_s: u64,
}

/// The log indexes of a group's newest snapshot and entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedGroup {
    pub snapshot: u64,
    pub log: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_body_may_span_packs_and_end_with_one() {
        let extents = |offset, size| {
            let location = Location { hash: BodyHash([0; 32]), size, upload: Upload::new(1), offset };
            location.extents().map(|(name, range)| (name.number, range)).collect::<Vec<_>>()
        };
        let full = PACK_BYTES as usize;
        assert_eq!(extents(PACK_BYTES - 2, 2), [(0, full - 2..full)]);
        assert_eq!(extents(PACK_BYTES - 2, PACK_BYTES + 5), [(0, full - 2..full), (1, 0..full), (2, 0..3)]);
        assert_eq!(extents(0, 0), []);
    }
}
