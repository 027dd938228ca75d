//! Whole states of a group on the move: made here for another replica, or taken over from one.
//!
//! A snapshot is the replicated rows at one applied entry, a list of what they have on disk, and the hashes of the
//! bodies they name. Bodies travel beside it, and only those that are missing.

mod bodies;
mod export;
mod import;
mod install;
mod new_rows;
mod steps;
mod witness;

pub use bodies::BodyBatch;
pub use export::{Cursor, Snapshot};
pub use import::scan;
pub use install::{Install, PIECE_BYTES_MAX};

use crate::Done;
use crate::state::{GroupState, when_settled};
use bytes::Bytes;
use model::{AccountId, FolderId, Touch};
use std::io;

/// Where a snapshot stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Position {
    /// Index of the last entry in it.
    pub index: u64,
    /// That entry's opaque position.
    pub position: Bytes,
    /// The opaque membership as of that entry.
    pub membership: Option<Bytes>,
}

impl GroupState {
    /// Makes a snapshot of what is applied now; `done` once its files are durable, so that the log up to it may go.
    pub fn snapshot(&self, done: Done<Snapshot>) {
        // It lists what the group has on disk, which a crash in an installation leaves between two states.
        let shared = self.shared().clone();
        let build = move |settled: io::Result<()>| match settled {
            Ok(()) => export::build(&shared, done),
            Err(error) => done(Err(error)),
        };
        when_settled(self.shared(), Box::new(build));
    }

    /// A snapshot for a backup, which uses only [`Snapshot::rows`] and so need not wait for files. Blocks.
    pub fn pin_rows(&self) -> io::Result<Snapshot> {
        export::capture(self.shared())
    }

    /// Begins to take over a snapshot of another replica. The group goes on with its old rows until it is finished.
    /// Fails on a witness without a released index, which would have to take every body.
    pub fn install(&self) -> io::Result<Install> {
        let shared = self.shared();
        if shared.core.is_witness() && !shared.group.is_directory() && self.released().is_none() {
            return Err(io::Error::other("the full replicas have not confirmed an entry to this witness yet"));
        }
        Install::begin(shared)
    }

    /// As [`Self::install`], for a snapshot of another history. `fork` is the first index at which they differ, if that
    /// is known. When it is finished, a witness's released index falls below the fork, or is forgotten.
    pub fn install_forked(&self, fork: Option<u64>) -> io::Result<Install> {
        let mut install = Install::begin(self.shared())?;
        install.fork = fork.map_or(witness::Fork::Unknown, witness::Fork::At);
        Ok(install)
    }
}

/// One piece of a snapshot's stream.
#[derive(Debug, PartialEq, Eq)]
enum Piece<'a> {
    /// A replicated row.
    Row(&'a [u8], &'a [u8]),
    /// Something that has a name on disk: local row key without its group.
    OnDisk(&'a [u8]),
}

/// `kind u8 | key length u32 | key | value length u32 | value`, little endian.
fn push_piece(into: &mut Vec<u8>, piece: &Piece<'_>) {
    let (kind, key, value): (u8, &[u8], &[u8]) = match piece {
        Piece::Row(key, value) => (b'R', key, value),
        Piece::OnDisk(key) => (b'D', key, &[]),
    };
    into.push(kind);
    for part in [key, value] {
        into.extend_from_slice(&(part.len() as u32).to_le_bytes());
        into.extend_from_slice(part);
    }
}

/// Takes the first piece off a chunk.
fn take_piece<'a>(chunk: &mut &'a [u8]) -> io::Result<Piece<'a>> {
    let (kind, rest) = chunk.split_first().ok_or_else(broken)?;
    *chunk = rest;
    let (key, value) = (take_part(chunk)?, take_part(chunk)?);
    match kind {
        b'R' => Ok(Piece::Row(key, value)),
        b'D' => Ok(Piece::OnDisk(key)),
        _ => Err(broken()),
    }
}

fn take_part<'a>(chunk: &mut &'a [u8]) -> io::Result<&'a [u8]> {
    let (length, rest) = chunk.split_first_chunk().ok_or_else(broken)?;
    let (part, rest) = rest.split_at_checked(u32::from_le_bytes(*length) as usize).ok_or_else(broken)?;
    *chunk = rest;
    Ok(part)
}

/// What a local row key without its group stands for.
fn touch_of(key: &[u8]) -> Option<Touch> {
    let number = |at| crate::key::number_at(key, at);
    match key.first()? {
        b'A' => Some(Touch::Account(AccountId(number(1)?))),
        b'D' => Some(Touch::Folder(AccountId(number(1)?), FolderId(number(9)?))),
        b'F' => Some(Touch::Message(AccountId(number(1)?), FolderId(number(9)?), crate::key::short_at(key, 17)?)),
        b'Q' => Some(Touch::Queue(model::OperationId(key.get(1..17)?.try_into().ok()?))),
        _ => None,
    }
}

/// The error of a stream that no snapshot makes.
fn broken() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "corrupt snapshot stream")
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn pieces_survive(key in proptest::collection::vec(any::<u8>(), 0..40), value in proptest::collection::vec(any::<u8>(), 0..40)) {
            let mut chunk = Vec::new();
            push_piece(&mut chunk, &Piece::Row(&key, &value));
            push_piece(&mut chunk, &Piece::OnDisk(&key));
            let mut rest = chunk.as_slice();
            prop_assert_eq!(take_piece(&mut rest).unwrap(), Piece::Row(&key, &value));
            prop_assert_eq!(take_piece(&mut rest).unwrap(), Piece::OnDisk(&key));
            prop_assert!(rest.is_empty());
        }

        #[test]
        fn no_stream_panics(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
            let mut rest = bytes.as_slice();
            while let Ok(Piece::Row(key, _) | Piece::OnDisk(key)) = take_piece(&mut rest) {
                let _ = touch_of(key);
            }
        }
    }
}
