//! The replicated part of the record. A user moves an imported message from INBOX to Tax, and a rerun must not bring
//! it again. The mailbox alone cannot show the move: the same bytes in Tax may have come from another source. So the
//! account has an entry for each message, with the folder in which it was first seen. [`super::tails`] adds entries for
//! messages that may be incomplete.
//!
//! Each run checks the record against the mailbox, so no entry keeps out a message that the account lacks. That allows
//! the node to store an entry before its message, and an interrupted run leaves no message unrecorded.

use super::super::names::IMPORTED_SNOOZED;
use super::super::source::Digest;
use super::digest::digest;
use super::tails::{SPENT, TAIL_BIT, Tails};
use mail_mailbox::import::first_folders::FolderKey;
use mail_mailbox::limits::FIRST_FOLDERS_PER_CHUNK;
use model::limits::OBJECTS_PER_ENTRY_MAX;
use model::mailbox::name::SNOOZED;
use node_server::admin::{ClientError, FolderItem, FolderUse, TransferClient, TransferRequest};
use std::collections::{BTreeMap, BTreeSet};

/// One copy of a message. The record has the bytes of the two fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    folder: FolderKey,
    hash: Digest,
}

/// See the module.
#[derive(Default)]
pub struct Replicated {
    /// The messages that the account had when the run began, sorted.
    entries: Vec<Entry>,
    pub tails: Tails,
}

impl Replicated {
    /// Begins a run. Afterwards the record has one entry for each message in the account's `folders`, and their tails.
    pub fn check(node: &mut TransferClient, folders: &[FolderItem]) -> Result<Replicated, ClientError> {
        let mut ids = Vec::<Vec<u8>>::new();
        let mut runs = BTreeMap::<Vec<u8>, Vec<Entry>>::new();
        while let Some(chunk) = node.first_folders(ids.last().cloned())? {
            let run = chunk.id.split_last_chunk::<4>().map(|(run, _)| run.to_vec()).unwrap_or_default();
            let (entries, _) = chunk.entries.as_chunks::<{ size_of::<Entry>() }>();
            runs.entry(run).or_default().extend(entries.iter().filter_map(|entry| parse(entry)));
            ids.push(chunk.id);
        }

        let mut recorded = runs.into_values().rev().reduce(unite).unwrap_or_default();
        let mut tails = Tails::default();
        tails.entries.extend(recorded.extract_if(.., |it| it.folder[0] & TAIL_BIT != 0).map(|it| (it.folder, it.hash)));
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

        write(node, &entries)?;
        write(node, &Vec::from_iter(tails.entries.iter().map(|&(folder, hash)| Entry { folder, hash })))?;
        for ids in ids.chunks(OBJECTS_PER_ENTRY_MAX) {
            node.call(&TransferRequest::ForgetFirstFolders { ids: ids.to_vec() })?;
        }
        Ok(Replicated { entries, tails })
    }

    /// Records a tail under its keys. The node must have stored all that was sent.
    pub fn add_tail(&self, node: &mut TransferClient, keys: &[FolderKey], hash: Digest) -> Result<(), ClientError> {
        let is_known = |key: FolderKey| [key, SPENT].iter().any(|key| self.tails.entries.contains(&(*key, hash)));
        let entries = keys.iter().filter(|key| !is_known(**key)).map(|&folder| Entry { folder, hash });
        write(node, &Vec::from_iter(entries))
    }

    /// Records that a tail is spent. The node must have stored all that was sent.
    pub fn spend_tail(&mut self, node: &mut TransferClient, hash: Digest) -> Result<(), ClientError> {
        self.tails.spend(hash);
        write(node, &[Entry { folder: SPENT, hash }])
    }

    /// The first folder and the hash of each message that the account had when the run began.
    pub fn copies(&self) -> impl Iterator<Item = (FolderKey, Digest)> {
        self.entries.iter().map(|it| (it.folder, it.hash))
    }

    /// Of the messages that were first seen in a folder, wherever they are now. Ascending.
    pub fn hashes(&self, folder: FolderKey) -> impl Iterator<Item = Digest> {
        let start = self.entries.partition_point(|it| it.folder < folder);
        self.entries.iter().skip(start).take_while(move |it| it.folder == folder).map(|it| it.hash)
    }
}

fn write(node: &mut TransferClient, entries: &[Entry]) -> Result<(), ClientError> {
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

/// By what an import chooses a folder, and not by its id: one that was deleted is created again.
pub fn key(folder: &FolderItem) -> FolderKey {
    key_of(&folder.name, folder.special_use)
}

/// The same for a folder that need not exist yet.
pub fn key_of(name: &str, special_use: Option<FolderUse>) -> FolderKey {
    // What an earlier release has imported into Snoozed counts as moved there.
    let name = if name == IMPORTED_SNOOZED { SNOOZED } else { name };
    let text = special_use.map_or_else(|| format!("name {name}"), |it| format!("use {it:?}"));
    let mut key: FolderKey = blake3::hash(text.as_bytes()).as_bytes().first_chunk().copied().unwrap_or_default();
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
        let mut unexplained = BTreeMap::<FolderKey, usize>::new();
        for copy in copies.iter() {
            *unexplained.entry(copy.folder).or_default() += 1;
        }
        let start = recorded.partition_point(|it| it.hash < hash);
        let folders = recorded.iter().skip(start).take_while(|it| it.hash == hash).map(|it| it.folder);
        let left: Vec<FolderKey> = folders.filter(|folder| !take_one(&mut unexplained, folder)).collect();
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
