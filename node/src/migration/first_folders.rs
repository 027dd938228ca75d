//! The folder in which each message of an account was first seen, in a file of the data directory. A message that has
//! left that folder and is still in the account was moved, and counts as present there. The mailbox alone cannot show
//! that: the same bytes in another folder may have come from another source.
//!
//! Each run checks the file against the mailbox, so no entry keeps out a message that the account lacks. That allows
//! writing an entry before its message is stored, and an interrupted run leaves no message unrecorded.

use super::known::digest;
use super::lock::ImportLock;
use super::report::Report;
use super::source::{Digest, Stop};
use node_server::admin::{ClientError, FolderItem, TransferClient};
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::state_file;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

const UNUSABLE: &str = "without this record, a rerun copies the mail that was moved here again";

/// Stands for a folder. See [`key`].
type Key = [u8; 8];

/// One copy of a message. The file has the bytes of the two fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    folder: Key,
    hash: Digest,
}

/// See the module. An import works without the file, so a failure of it is only a note.
pub struct FirstFolders {
    data: PathBuf,
    name: String,
    /// The messages that the account had when the run began, sorted.
    entries: Vec<Entry>,
    /// The folder that is being filled.
    current: Key,
    is_writable: bool,
}

impl FirstFolders {
    /// Those of the locked account.
    pub fn of(lock: &ImportLock) -> FirstFolders {
        FirstFolders::by_id(&lock.data, lock.account)
    }

    fn by_id(data: &Path, account: u64) -> FirstFolders {
        let (data, name) = (data.to_owned(), format!("import-folders.{account}"));
        FirstFolders { data, name, entries: Vec::new(), current: Key::default(), is_writable: false }
    }

    /// Adds the entries of a removed account to those of the account that has got its mail.
    ///
    /// # Errors
    /// When an import into that account is running, or a file is unusable.
    pub fn inherit(data: &Path, removed: u64, address: &str) -> Result<(), Stop> {
        let failed = |error: io::Error| Stop::Source(format!("{}: {error}", data.display()));
        let mut theirs = FirstFolders::by_id(data, removed).read().map_err(failed)?;
        if theirs.is_empty() {
            return Ok(());
        }
        let lock = ImportLock::take(data, address)?;
        let mut own = FirstFolders::of(&lock);
        own.entries = own.read().map_err(failed)?;
        // An undelete can be repeated.
        let known = BTreeSet::from_iter(own.entries.iter().copied());
        theirs.retain(|entry| !known.contains(entry));
        own.entries.append(&mut theirs);
        own.write().map_err(failed)
    }

    /// Begins a run. Afterwards the file has exactly one entry for each message in the account's `folders`.
    pub(super) fn check(
        &mut self,
        node: &mut TransferClient,
        folders: &[FolderItem],
        report: &mut Report,
    ) -> Result<(), ClientError> {
        let mut present = Vec::with_capacity(folders.iter().map(|here| here.messages as usize).sum());
        for here in folders.iter().filter(|here| here.messages > 0) {
            let folder = key(here);
            node.messages(here.id, |item, _| present.extend(digest(&item).map(|hash| Entry { folder, hash })))?;
        }
        let recorded = self.read().unwrap_or_else(|error| {
            self.note(&error, report);
            Vec::new()
        });
        self.entries = trace(recorded, present);
        let written = self.write();
        self.is_writable = written.inspect_err(|error| self.note(error, report)).is_ok();
        Ok(())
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

    /// Before a message is stored in the current folder.
    pub(super) fn record(&mut self, hash: Digest, report: &mut Report) {
        if self.is_writable {
            let written =
                state_file::append(&self.data, &self.name, &[self.current.as_slice(), hash.as_slice()].concat());
            self.is_writable = written.inspect_err(|error| self.note(error, report)).is_ok();
        }
    }

    fn write(&self) -> io::Result<()> {
        let bytes: Vec<u8> = self.entries.iter().flat_map(|it| it.folder.into_iter().chain(it.hash)).collect();
        state_file::replace_durably(&self.data, &self.name, &bytes)
    }

    /// Ignores a last entry that is incomplete.
    fn read(&self) -> io::Result<Vec<Entry>> {
        let Some(bytes) = state_file::read(&self.data, &self.name, IMPORT_FILE_BYTES_MAX)? else {
            return Ok(Vec::new());
        };
        let entry = |bytes: &[u8]| Some(Entry { folder: *bytes.first_chunk()?, hash: *bytes.last_chunk()? });
        Ok(bytes.chunks_exact(size_of::<Key>() + size_of::<Digest>()).filter_map(entry).collect())
    }

    fn note(&self, error: &io::Error, report: &mut Report) {
        report.note(self.data.join(&self.name).display().to_string(), format!("{error}; {UNUSABLE}"));
    }
}

/// By what an import chooses a folder, and not by its id: one that was renamed or deleted is created again.
fn key(folder: &FolderItem) -> Key {
    let text = folder.special_use.map_or_else(|| format!("name {}", folder.name), |it| format!("use {it:?}"));
    blake3::hash(text.as_bytes()).as_bytes().first_chunk().copied().unwrap_or_default()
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
        let left: Vec<Key> = folders.filter(|folder| !take_one(&mut unexplained, *folder)).collect();
        for (copy, folder) in copies.iter_mut().filter(|it| take_one(&mut unexplained, it.folder)).zip(left) {
            copy.folder = folder;
        }
    }
    present.sort_unstable();
    present
}

fn take_one(counts: &mut BTreeMap<Key, usize>, folder: Key) -> bool {
    let Some(count) = counts.get_mut(&folder).filter(|count| **count > 0) else { return false };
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
