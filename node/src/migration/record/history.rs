//! What earlier runs of `import maildir`, `mbox` and `imap` have brought into one account, whatever became of it.
//!
//! Monday's run brings two messages into INBOX. On Tuesday the user has deleted the first here, and the second is in
//! Done at the source. The mailbox lacks both in the folders where the source has them, and neither must be copied.
//!
//! So each copy is recorded by its hash and its folder here, once the node has stored it:
//!
//! - A recorded copy that the account lacks was deleted.
//! - Known bytes in a new folder were moved there if the source no longer has them in their former one, and else were
//!   copied there. That shows only after the last folder, so such a message is postponed. If it proves to be a copy,
//!   a second pass over its folder brings it.
//!
//! The file in the data directory has a line of JSON, then 20 bytes for each copy.

use super::super::source::{Digest, Item, Stop};
use super::replicated::Replicated;
use mail::mailbox::first_folders::FolderKey;
use mail_api::admin::command;
use node_server::admin::Client;
use node_server::limits::{IMPORT_FILE_BYTES_MAX, IMPORT_HASHES_SAVE_INTERVAL};
use node_server::state_file;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Instant;

const COPY_BYTES: usize = size_of::<Digest>() + size_of::<FolderKey>();

/// See the module.
#[derive(Default)]
pub struct History {
    /// The data directory, and the file's name in it.
    place: (PathBuf, String),
    /// By the name of a source, the folders here that it has filled.
    filled: BTreeMap<String, BTreeSet<FolderKey>>,
    copies: BTreeMap<(Digest, FolderKey), Copies>,
    is_changed: bool,
    saved_at: Option<Instant>,
    /// Whether this run keeps nothing out.
    copies_again: bool,
    /// The folders from which a message may have been moved at this run's source.
    origins: BTreeSet<FolderKey>,
    pass: Pass,
    /// Sent to the node, and not yet known to be stored.
    sent: Vec<Occurrence>,
    postponed: Vec<Postponed>,
}

/// How often one folder has one message.
#[derive(Default)]
struct Copies {
    /// By the file.
    recorded: u32,
    /// By the account, at the start of this run. These may have been moved here since they came to the folder.
    present: u32,
    /// By the source, as far as this run has read it.
    at_source: u32,
}

/// One folder of the source.
#[derive(Default)]
struct Pass {
    /// Its number at the source.
    at: usize,
    folder: FolderKey,
    /// Whether it repeats the messages of all other folders.
    is_all: bool,
    counts: HashMap<Digest, u32>,
    /// Of the messages that were kept out as deleted.
    deleted: u64,
    /// In a second pass, the messages that it must bring.
    owed: Option<BTreeSet<Occurrence>>,
}

/// The first, second or a later copy of a message in a folder.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Occurrence {
    hash: Digest,
    folder: FolderKey,
    /// From 1.
    number: u32,
}

/// A message that may have been moved at the source.
pub struct Postponed {
    /// The number of its folder at the source.
    pub at: usize,
    /// Finds it in a new listing.
    mark: Mark,
    occurrence: Occurrence,
}

/// The id, size and date of an item. Only messages without an id may share it.
pub type Mark = (Option<Digest>, u64, Option<i64>);

/// See [`Mark`].
pub fn mark(item: &Item) -> Mark {
    (item.id, item.bytes, item.date)
}

impl History {
    /// That of an account; empty before its first import.
    ///
    /// # Errors
    /// When the node does not know the account, or the file is damaged.
    pub fn read(data: &Path, address: &str, copies_again: bool) -> Result<History, Stop> {
        let account = Client::connect(data)?.call(command::AccountShow { address: address.to_owned() })?;
        Self::read_by_id(data, account.item.id).map(|history| History { copies_again, ..history })
    }

    fn read_by_id(data: &Path, account: u64) -> Result<History, Stop> {
        let mut history = History { place: (data.to_owned(), format!("import-history.{account}")), ..Self::default() };
        let read = state_file::read(data, &history.place.1, IMPORT_FILE_BYTES_MAX);
        let read = read.and_then(|bytes| bytes.map_or(Ok(()), |bytes| history.decode(&bytes)));
        read.map_err(|error| history.failed(&error))?;
        Ok(history)
    }

    /// Begins a run in which the source of this name fills the folders `targets`. A message that has left one of the
    /// `expiring` folders at the source counts as new, or it would expire here although its user has taken it out.
    pub fn open(&mut self, source: String, targets: &[FolderKey], expiring: &[FolderKey], account: &Replicated) {
        let filled = self.filled.entry(source).or_default();
        for target in targets {
            self.is_changed |= filled.insert(*target);
        }
        self.origins = filled.iter().filter(|folder| !expiring.contains(folder)).copied().collect();

        for (folder, hash) in account.copies() {
            self.copies.entry((hash, folder)).or_default().present += 1;
        }
    }

    /// Begins the folder with the number `at` of the source.
    pub fn enter(&mut self, at: usize, folder: FolderKey, is_all: bool) {
        self.pass = Pass { at, folder, is_all, ..Pass::default() };
    }

    /// The folder's messages are offered once more, and the node may have stored only some of them.
    pub fn repeat(&mut self) {
        let Pass { at, folder, is_all, .. } = self.pass;
        self.sent.clear();
        self.postponed.retain(|it| it.at != at);
        self.enter(at, folder, is_all);
    }

    /// For a message that its folder here lacks: whether it was deleted, or is postponed. If not, nothing changes.
    pub fn keeps_out(&mut self, item: &Item, hash: Digest) -> bool {
        if self.copies_again {
            return false;
        }
        let Pass { at, folder, is_all, .. } = self.pass;
        let of_folder = self.of(hash).filter(|(key, _)| *key == folder || is_all && self.origins.contains(key));
        let recorded: u32 = of_folder.map(|(_, copies)| copies.recorded).sum();

        if recorded > self.pass.counts.get(&hash).copied().unwrap_or(0) {
            self.meet(hash);
            self.pass.deleted += 1;
            return true;
        }
        if is_all || self.origin(hash).is_none() {
            return false;
        }
        let occurrence = self.meet(hash);
        self.postponed.push(Postponed { at, mark: mark(item), occurrence });
        true
    }

    /// Notes a message that the account has.
    pub fn add_present(&mut self, hash: Digest) {
        let occurrence = self.meet(hash);
        if !self.pass.is_all {
            self.record(occurrence);
        }
    }

    /// Notes a message that is sent to the node.
    pub fn add_sent(&mut self, hash: Digest) {
        let occurrence = self.meet(hash);
        self.sent.push(occurrence);
    }

    /// The node has stored what was sent.
    pub fn confirm_sent(&mut self) {
        for occurrence in std::mem::take(&mut self.sent) {
            self.record(occurrence);
        }
    }

    /// How many messages of the current folder were deleted here.
    pub fn deleted(&self) -> u64 {
        self.pass.deleted
    }

    /// After the last folder: the postponed messages that were moved at the source, and those that were copied there.
    pub fn decide(&mut self) -> (Vec<Postponed>, Vec<Postponed>) {
        let mut postponed = std::mem::take(&mut self.postponed);
        // A Takeout repeats a message in the file of each of its labels.
        let mut seen = BTreeSet::new();
        postponed.retain(|it| seen.insert(it.occurrence));

        postponed.into_iter().partition(|Postponed { occurrence: Occurrence { hash, .. }, .. }| {
            let origin = self.origin(*hash).and_then(|folder| self.copies.get_mut(&(*hash, folder)));
            origin.map(|copies| copies.at_source += 1).is_some()
        })
    }

    /// Begins the second pass over a folder, and returns the marks of the items that it must read.
    pub fn enter_again(&mut self, owed: &[Postponed]) -> HashSet<Mark> {
        self.pass = Pass { owed: Some(owed.iter().map(|it| it.occurrence).collect()), ..Pass::default() };
        owed.iter().map(|it| it.mark).collect()
    }

    /// Whether the second pass brings this message, which then counts as sent. `None` in a first pass.
    pub fn takes_owed(&mut self, hash: Digest) -> Option<bool> {
        let owed = self.pass.owed.as_mut()?;
        let first = Occurrence { hash, folder: FolderKey::default(), number: 0 };
        let found = owed.range(first..).next().filter(|it| it.hash == hash).copied();
        self.sent.extend(found);
        Some(found.is_some_and(|found| owed.remove(&found)))
    }

    /// Not after each folder, since the file is written whole. The next run finds an unsaved copy in the mailbox.
    pub fn save_if_due(&mut self) -> Result<(), Stop> {
        let is_recent = self.saved_at.is_some_and(|time| time.elapsed() < IMPORT_HASHES_SAVE_INTERVAL);
        if is_recent { Ok(()) } else { self.save() }
    }

    /// Writes the file if anything is new.
    pub fn save(&mut self) -> Result<(), Stop> {
        self.saved_at = Some(Instant::now());
        if std::mem::take(&mut self.is_changed) {
            self.write().map_err(|error| self.failed(&error))?;
        }
        Ok(())
    }

    fn of(&self, hash: Digest) -> impl Iterator<Item = (FolderKey, &Copies)> {
        let from = self.copies.range((hash, FolderKey::default())..);
        from.take_while(move |((other, _), _)| *other == hash).map(|((_, folder), copies)| (*folder, copies))
    }

    /// A folder that had this message more often than this run has found it there.
    fn origin(&self, hash: Digest) -> Option<FolderKey> {
        let has_lost = |copies: &Copies| copies.recorded.max(copies.present) > copies.at_source;
        self.of(hash).find(|(folder, copies)| self.origins.contains(folder) && has_lost(copies)).map(|it| it.0)
    }

    fn meet(&mut self, hash: Digest) -> Occurrence {
        let count = self.pass.counts.entry(hash).or_default();
        *count += 1;
        let occurrence = Occurrence { hash, folder: self.pass.folder, number: *count };

        // Mail that is only in All Mail and then gets a label has moved, although All Mail still has it.
        if !self.pass.is_all {
            let copies = self.copies.entry((hash, occurrence.folder)).or_default();
            copies.at_source = copies.at_source.max(occurrence.number);
        }
        occurrence
    }

    fn record(&mut self, Occurrence { hash, folder, number }: Occurrence) {
        let copies = self.copies.entry((hash, folder)).or_default();
        if number > copies.recorded {
            copies.recorded += 1;
            self.is_changed = true;
        }
    }

    fn decode(&mut self, bytes: &[u8]) -> io::Result<()> {
        let mut parts = bytes.splitn(2, |byte| *byte == b'\n');
        self.filled = serde_json::from_slice(parts.next().unwrap_or_default())?;
        let (copies, []) = parts.next().unwrap_or_default().as_chunks::<COPY_BYTES>() else {
            return Err(io::Error::other("the file is truncated"));
        };

        for key in copies.iter().filter_map(|copy| Some((*copy.first_chunk()?, *copy.last_chunk()?))) {
            self.copies.entry(key).or_default().recorded += 1;
        }
        Ok(())
    }

    fn write(&self) -> io::Result<()> {
        let mut bytes = serde_json::to_vec(&self.filled)?;
        bytes.push(b'\n');
        for ((hash, folder), copies) in &self.copies {
            for _ in 0..copies.recorded {
                bytes.extend(hash.iter().chain(folder));
            }
        }
        state_file::replace_durably(&self.place.0, &self.place.1, &bytes)
    }

    fn failed(&self, error: &io::Error) -> Stop {
        Stop::Source(format!("{}: {error}", self.place.0.join(&self.place.1).display()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A run into an account whose user has deleted everything. Each word of `listing` is a folder: a letter for its
    /// name, then a digit for each message. Mail expires in `j`, and `*` has all mail. Returns the new copies.
    fn run(data: &Path, source: &str, listing: &str) -> String {
        let mut history = History::read_by_id(data, 7).unwrap();
        let folders = Vec::from_iter(listing.split(' ').map(|word| (word.as_bytes()[0], &word.as_bytes()[1..])));
        let targets = Vec::from_iter(folders.iter().map(|(name, _)| [*name; 8]));
        history.open(source.to_owned(), &targets, &[[b'j'; 8]], &Replicated::default());

        for (at, (name, messages)) in folders.iter().enumerate() {
            history.enter(at, [*name; 8], *name == b'*');
            for message in *messages {
                if !history.keeps_out(&Item::default(), [*message; 12]) {
                    history.add_sent([*message; 12]);
                }
            }
        }
        let (_, owed) = history.decide();
        history.enter_again(&owed);
        for message in folders.iter().flat_map(|(_, messages)| *messages) {
            history.takes_owed([*message; 12]);
        }

        let made = history.sent.iter().map(|it| format!("{}{}", char::from(it.folder[0]), char::from(it.hash[0])));
        let made = Vec::from_iter(made).join(" ");
        history.confirm_sent();
        history.save().unwrap();
        made
    }

    #[test]
    fn a_rerun_copies_only_what_the_source_has_gained() {
        for (case, first, second, expected) in [
            ("deleted here", "a12", "a123", "a3"),
            ("a second copy", "a1", "a11", "a1"),
            ("moved to a later folder", "a12", "a2 b1", ""),
            ("moved to an earlier folder", "b12", "a1 b2", ""),
            ("its folder renamed", "a1", "b1", ""),
            ("copied to a later folder", "a1", "a1 b1", "b1"),
            ("copied to an earlier folder", "b1", "a1 b1", "a1"),
            ("moved and copied", "c1", "a1 b1", "b1"),
            ("moved, in two files of a Takeout", "a1", "b1 b1", ""),
            ("taken out of Junk", "j1", "a1 j", "a1"),
            ("archived in Gmail", "a1", "a *1", ""),
            ("labelled in Gmail", "*1", "a1 *1", ""),
        ] {
            let data = tempfile::tempdir().unwrap();
            run(data.path(), "", first);
            assert_eq!(run(data.path(), "", second), expected, "{case}");
            assert_eq!(run(data.path(), "", second), "", "{case}, again");
        }
    }

    #[test]
    fn nothing_moves_between_the_folders_of_two_sources() {
        let data = tempfile::tempdir().unwrap();
        run(data.path(), "Work.mbox", "a1");
        assert_eq!(run(data.path(), "Tax.mbox", "b1"), "b1");
        assert_eq!(run(data.path(), "a later copy of Work.mbox", "a1"), "");
    }

    #[test]
    fn only_what_the_node_has_confirmed_counts_as_deleted() {
        let data = tempfile::tempdir().unwrap();
        let mut history = History::read_by_id(data.path(), 7).unwrap();
        history.enter(0, [b'a'; 8], false);
        history.add_sent([b'1'; 12]);
        history.repeat();
        history.add_sent([b'2'; 12]);
        history.confirm_sent();
        history.add_sent([b'3'; 12]);
        history.save().unwrap();
        assert_eq!(run(data.path(), "", "a123"), "a1 a3");
    }

    #[test]
    fn a_damaged_file_is_not_taken_for_an_empty_one() {
        let data = tempfile::tempdir().unwrap();
        for text in ["", "{}\nshort"] {
            std::fs::write(data.path().join("import-history.7"), text).unwrap();
            assert!(History::read_by_id(data.path(), 7).is_err_and(|error| error.to_string().contains("history.7")));
        }
    }
}
