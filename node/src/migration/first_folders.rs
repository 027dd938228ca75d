//! The folder in which each message of an account was first seen, from the account's replicated record. A message that
//! has left that folder and is still in the account was moved, and counts as present there. The mailbox alone cannot
//! show that: the same bytes in another folder may have come from another source.
//!
//! Each run checks the record against the mailbox, so no entry keeps out a message that the account lacks. That allows
//! the node to store an entry before its message, and an interrupted run leaves no message unrecorded.

use super::known::digest;
use super::names::IMPORTED_SNOOZED;
use super::source::Digest;
use super::tails::{SPENT, TAIL_BIT, Tails};
use mail::limits::FIRST_FOLDERS_PER_CHUNK;
use model::limits::OBJECTS_PER_ENTRY_MAX;
use model::mailbox::name::SNOOZED;
use node_server::admin::{ClientError, FolderItem, TransferClient, TransferRequest};
use std::collections::{BTreeMap, BTreeSet};

/// Stands for a folder. See [`key`].
type Key = [u8; 8];

/// One copy of a message. The record has the bytes of the two fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    folder: Key,
    hash: Digest,
}

impl Entry {
    fn is_tail(&self) -> bool {
        self.folder[0] & TAIL_BIT != 0
    }
}

/// See the module.
#[derive(Default)]
pub(super) struct FirstFolders {
    /// The messages that the account had when the run began, sorted.
    entries: Vec<Entry>,
    /// The folder that is being filled.
    current: Key,
    pub tails: Tails,
}

impl FirstFolders {
    /// Begins a run. Afterwards the record has one entry for each message in the account's `folders`, and their tails.
    pub(super) fn check(node: &mut TransferClient, folders: &[FolderItem]) -> Result<FirstFolders, ClientError> {
        if !node.is_leased() {
            return FirstFolders::of_snoozed(node, folders);
        }
        let (mut ids, mut runs) = (Vec::<Vec<u8>>::new(), BTreeMap::<Vec<u8>, Vec<Entry>>::new());
        while let Some(chunk) = node.first_folders(ids.last().cloned())? {
            let run = chunk.id.split_last_chunk::<4>().map(|(run, _)| run.to_vec()).unwrap_or_default();
            runs.entry(run).or_default().extend(chunk.entries.chunks_exact(size_of::<Entry>()).filter_map(parse));
            ids.push(chunk.id);
        }
        let mut recorded = runs.into_values().rev().reduce(unite).unwrap_or_default();
        let mut tails = Tails::default();
        tails.entries.extend(recorded.iter().filter(|it| it.is_tail()).map(|it| (it.folder, it.hash)));
        recorded.retain(|it| !it.is_tail());
        let tail_hashes: BTreeSet<Digest> = tails.entries.iter().map(|(_, hash)| *hash).collect();
        let mut present = Vec::with_capacity(folders.iter().map(|here| here.messages as usize).sum());
        for here in folders.iter().filter(|here| here.messages > 0) {
            let folder = key(here);
            node.messages(here.id, |item, _| {
                let Some(hash) = digest(&item) else { return };
                present.push(Entry { folder, hash });
                if tail_hashes.contains(&hash) {
                    tails.sizes.insert(hash, item.size);
                }
            })?;
        }
        tails.prune();
        let entries = trace(recorded, present);
        record(node, &entries)?;
        record(node, &Vec::from_iter(tails.entries.iter().map(|&(folder, hash)| Entry { folder, hash })))?;
        for ids in ids.chunks(OBJECTS_PER_ENTRY_MAX) {
            node.call(&TransferRequest::ForgetFirstFolders { ids: ids.to_vec() })?;
        }
        Ok(FirstFolders { entries, current: Key::default(), tails })
    }

    /// Without a record, only what an earlier release may have imported into Snoozed is known.
    fn of_snoozed(node: &mut TransferClient, folders: &[FolderItem]) -> Result<FirstFolders, ClientError> {
        let mut entries = Vec::new();
        if let Some(here) = folders.iter().find(|here| here.name == SNOOZED) {
            let folder = key(here);
            node.messages(here.id, |item, _| entries.extend(digest(&item).map(|hash| Entry { folder, hash })))?;
        }
        entries.sort_unstable();
        Ok(FirstFolders { entries, ..FirstFolders::default() })
    }

    /// Records a tail under its keys. The node must have stored all that was sent.
    pub(super) fn add_tail(&self, node: &mut TransferClient, keys: &[Key], hash: Digest) -> Result<(), ClientError> {
        let is_known = |key: Key| [key, SPENT].iter().any(|key| self.tails.entries.contains(&(*key, hash)));
        let entries = keys.iter().filter(|key| !is_known(**key)).map(|&folder| Entry { folder, hash });
        record(node, &Vec::from_iter(entries))
    }

    /// Records that a tail is spent. The node must have stored all that was sent.
    pub(super) fn spend_tail(&mut self, node: &mut TransferClient, hash: Digest) -> Result<(), ClientError> {
        self.tails.spend(hash);
        record(node, &[Entry { folder: SPENT, hash }])
    }

    /// Begins a folder.
    pub(super) fn enter(&mut self, here: &FolderItem) {
        self.current = key(here);
    }

    /// Of the messages that were first seen in the current folder, wherever they are now. Ascending.
    pub(super) fn hashes(&self) -> impl Iterator<Item = Digest> {
        let start = self.entries.partition_point(|it| it.folder < self.current);
        self.entries.iter().skip(start).take_while(move |it| it.folder == self.current).map(|it| it.hash)
    }

    /// Stands for the current folder.
    pub(super) fn current(&self) -> Key {
        self.current
    }
}

fn record(node: &mut TransferClient, entries: &[Entry]) -> Result<(), ClientError> {
    for part in entries.chunks(FIRST_FOLDERS_PER_CHUNK) {
        let entries = part.iter().flat_map(|it| it.folder.into_iter().chain(it.hash)).collect();
        node.call(&TransferRequest::RecordFirstFolders { entries })?;
    }
    Ok(())
}

fn parse(bytes: &[u8]) -> Option<Entry> {
    Some(Entry { folder: *bytes.first_chunk()?, hash: *bytes.last_chunk()? })
}

/// The entries of two runs, each as often as the run with more of it has it. There are several runs after an
/// interruption, a restore or an undelete, and they may describe the same copies.
fn unite(mut later: Vec<Entry>, earlier: Vec<Entry>) -> Vec<Entry> {
    let mut counts = BTreeMap::<Entry, usize>::new();
    for entry in &later {
        *counts.entry(*entry).or_default() += 1;
    }
    later.extend(earlier.into_iter().filter(|entry| !take_one(&mut counts, entry)));
    later
}

/// By what an import chooses a folder, and not by its id: one that was renamed or deleted is created again.
fn key(folder: &FolderItem) -> Key {
    // What an earlier release has imported into Snoozed counts as moved there.
    let name = if folder.name == IMPORTED_SNOOZED { SNOOZED } else { folder.name.as_str() };
    let text = folder.special_use.map_or_else(|| format!("name {name}"), |it| format!("use {it:?}"));
    let mut key: Key = blake3::hash(text.as_bytes()).as_bytes().first_chunk().copied().unwrap_or_default();
    key[0] &= !TAIL_BIT;
    key
}

/// The `present` copies with their first folders, sorted. A copy in a folder that has no entry for it takes over one
/// whose copy is gone. The earliest goes first, since the last ones of an interrupted run may never have been stored.
fn trace(mut recorded: Vec<Entry>, mut present: Vec<Entry>) -> Vec<Entry> {
    recorded.sort_by_key(|it| it.hash);
    present.sort_unstable_by_key(|it| (it.hash, it.folder));
    for copies in present.chunk_by_mut(|left, right| left.hash == right.hash) {
        let Some(hash) = copies.first().map(|it| it.hash) else { continue };
        let mut unexplained = BTreeMap::<Key, usize>::new();
        for copy in copies.iter() {
            *unexplained.entry(copy.folder).or_default() += 1;
        }
        let start = recorded.partition_point(|it| it.hash < hash);
        let folders = recorded.iter().skip(start).take_while(|it| it.hash == hash).map(|it| it.folder);
        let left: Vec<Key> = folders.filter(|folder| !take_one(&mut unexplained, folder)).collect();
        for (copy, folder) in copies.iter_mut().filter(|it| take_one(&mut unexplained, &it.folder)).zip(left) {
            copy.folder = folder;
        }
    }
    present.sort_unstable();
    present
}

fn take_one<K: Ord>(counts: &mut BTreeMap<K, usize>, key: &K) -> bool {
    let Some(count) = counts.get_mut(key).filter(|count| **count > 0) else { return false };
    *count -= 1;
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A letter for the folder and a digit for the message, as in `a1 b1`.
    fn entries(text: &str) -> Vec<Entry> {
        let entry = |word: &str| Entry { folder: [word.as_bytes()[0]; 8], hash: [word.as_bytes()[1]; 12] };
        text.split_whitespace().map(entry).collect()
    }

    #[test]
    fn a_copy_that_two_runs_have_recorded_counts_once() {
        assert_eq!(unite(entries("a1 a1 b1"), entries("a1 b1 b1 c2")), entries("a1 a1 b1 b1 c2"));
    }

    #[test]
    fn only_a_copy_that_no_entry_explains_counts_as_moved() {
        for (case, recorded, present, expected) in [
            ("first seen", "", "b1 a2", "a2 b1"),
            ("moved", "a1 a2", "b1 a2", "a1 a2"),
            ("copied", "a1", "a1 b1", "a1 b1"),
            ("deleted", "a1 a2", "a2", "a2"),
            ("deleted in one of two folders", "a1 b1", "b1", "b1"),
            ("moved beside its twin", "a1 b1", "b1 b1", "a1 b1"),
            ("moved, and its twin never stored", "b1 a1", "c1", "b1"),
            ("one of two moved, and copied", "a1 a1", "a1 b1 c1", "a1 a1 c1"),
        ] {
            assert_eq!(trace(entries(recorded), entries(present)), entries(expected), "{case}");
        }
    }
}
