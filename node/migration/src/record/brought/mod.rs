//! What earlier runs have brought into one account, wherever that is by now. A message is the same when its bytes are,
//! and each copy counts. It is recorded only after the node has stored it; what an interrupted run has stored without
//! recording it is found by [`super::known`].

mod compare;
mod file;
mod pop3_ids;
#[cfg(test)]
mod tests;

pub use compare::Comparison;

use super::digest::short;
use crate::source::Unfinished;
use crate::source::{Digest, Item, Stop};
use node_server::admin::Labels;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// See the module. Only one account's is in memory at a time.
#[derive(Default)]
pub struct Brought {
    /// The data directory, and the file's name in it.
    place: (PathBuf, String),
    head: Head,
    entries: Vec<Entry>,
    is_changed: bool,
    /// The entries by the names that their messages have at the source now.
    expected: Index<Digest>,
    /// The names of the other messages that the [`Comparison`] has found.
    news: BTreeSet<Digest>,
    /// The folders that have other messages too.
    with_news: BTreeSet<u32>,
    /// All folders that it has met.
    at_source: BTreeSet<u32>,
    /// How many it has found in another folder of the source than before, by the two folders.
    moved: BTreeMap<(u32, u32), u64>,
    /// For each folder with new or moved mail, where the first of that was before.
    first_moves: BTreeMap<u32, Option<u32>>,
    /// Sent to the node, and not yet known to be stored.
    sent: Vec<Entry>,
    /// Found in the current folder here, whose flags are not yet set.
    found: Vec<Entry>,
    /// Entries of the current folder with other flags at the source.
    reflagged: Vec<(usize, Marks)>,
}

#[derive(Default, Serialize, Deserialize)]
struct Head {
    /// Entries refer to them by number, so none is ever removed.
    folders: Vec<Folder>,
    /// What the importer of Sieve scripts has done, in its own terms.
    scripts: BTreeSet<String>,
    #[serde(default)]
    unfinished: Unfinished,
    /// By the UIDVALIDITY of the inbox here, and by UID.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pop3_ids: BTreeMap<u32, BTreeMap<u32, String>>,
}

/// A folder of the source.
#[derive(Serialize, Deserialize)]
struct Folder {
    levels: Vec<String>,
    /// The folder here, under whatever name.
    id: Option<u64>,
    was_subscribed: bool,
}

/// A message, as the source had it when it was brought.
#[derive(Clone, Copy)]
struct Entry {
    hash: Digest,
    /// See [`name`].
    name: Digest,
    folder: u32,
    marks: Marks,
}

/// The system flags, then a digest of the keywords.
type Marks = [u8; 5];

/// Numbers of entries by a key that several may have.
#[derive(Default)]
struct Index<K>(BTreeSet<(K, usize)>);

impl<K: Copy + Ord> Index<K> {
    fn take(&mut self, key: K) -> Option<usize> {
        let found = *self.0.range((key, 0)..=(key, usize::MAX)).next()?;
        self.0.remove(&found);
        Some(found.1)
    }
}

/// Identifies a message in a folder of the source. `id` is that of its item, or else its hash.
fn name(folder: u32, id: Digest) -> Digest {
    short(blake3::Hasher::new().update(&folder.to_le_bytes()).update(&id).finalize())
}

fn marks(labels: &Labels) -> Marks {
    let keywords: BTreeSet<String> = labels.keywords.iter().map(|it| it.to_ascii_lowercase()).collect();
    let [a, b, c, d, ..] = *blake3::hash(Vec::from_iter(keywords).join(" ").as_bytes()).as_bytes();
    [labels.flags, a, b, c, d]
}

impl Brought {
    /// The number of a folder of the source.
    pub fn folder(&mut self, levels: &[String]) -> u32 {
        let folders = &mut self.head.folders;
        let known = folders.iter().position(|folder| folder.levels == levels);
        let number = known.unwrap_or_else(|| {
            folders.push(Folder { levels: levels.to_vec(), id: None, was_subscribed: false });
            folders.len() - 1
        });
        number as u32
    }

    /// The id of the folder here that it went into.
    pub fn target(&self, folder: u32) -> Option<u64> {
        self.head.folders.get(folder as usize)?.id
    }

    /// The id of the folder here whose original has vanished from the source, if this one continues it: it begins with
    /// that one's mail, has got most of what has left there, and has got less from others.
    pub fn renamed_from(&self, folder: u32) -> Option<u64> {
        let former = (*self.first_moves.get(&folder)?)?;
        let count = self.moved.get(&(former, folder))?;
        let arrived: u64 = self.moved.iter().filter(|((_, to), _)| *to == folder).map(|(_, count)| count).sum();
        let left: u64 = self.moved.range((former, 0)..=(former, u32::MAX)).map(|(_, count)| count).sum();

        // After an earlier rename, the original lives on under another name.
        let id = self.target(former)?;
        let has_vanished = self.at_source.iter().all(|other| self.target(*other) != Some(id));
        (has_vanished && 2 * count > arrived.max(left)).then_some(id)
    }

    /// Whether a run has subscribed to the folder here with this `id`.
    pub fn has_subscribed(&self, id: u64) -> bool {
        self.head.folders.iter().any(|known| known.id == Some(id) && known.was_subscribed)
    }

    pub fn set_target(&mut self, folder: u32, id: u64, is_subscribed: bool) {
        if let Some(known) = self.head.folders.get_mut(folder as usize) {
            self.is_changed |= known.id.replace(id) != Some(id) || is_subscribed && !known.was_subscribed;
            known.was_subscribed |= is_subscribed;
        }
    }

    /// Whether the [`Comparison`] has met a message there that may not have been brought.
    pub fn has_news(&self, folder: u32) -> bool {
        self.with_news.contains(&folder)
    }

    /// For a message that was not claimed: whether it has known bytes and came to its place after the [`Comparison`].
    /// Only the next one can tell whether it was moved or copied there.
    pub fn may_have_moved(&self, folder: u32, (id, hash): (Digest, Digest)) -> bool {
        !self.news.contains(&name(folder, id))
            && self.entries.iter().chain(&self.sent).chain(&self.found).any(|entry| entry.hash == hash)
    }

    /// The messages that were moved at the source after they were brought: from which folder, to which, and how many.
    pub fn moves(&self) -> impl Iterator<Item = (String, String, u64)> {
        let name = |folder: u32| self.head.folders.get(folder as usize).map(|it| it.levels.join("/"));
        self.moved.iter().filter_map(move |((from, to), count)| Some((name(*from)?, name(*to)?, *count)))
    }

    /// What earlier runs have noted.
    pub fn unfinished(&self) -> &Unfinished {
        &self.head.unfinished
    }

    pub fn note_unfinished(&mut self, files: &Unfinished) -> Result<(), Stop> {
        for (path, size) in files {
            self.is_changed |= self.head.unfinished.insert(path.clone(), *size) != Some(*size);
        }
        self.save()
    }

    /// If this message was brought: its hash, and the labels that it has gained at the source. Each copy is found once.
    pub fn claim(&mut self, folder: u32, id: Digest, labels: &Labels) -> Option<(Digest, Labels)> {
        let at = self.expected.take(name(folder, id))?;
        let (entry, now) = (self.entries.get(at)?, marks(labels));
        let ([flags, keywords @ ..], [_, keywords_now @ ..]) = (entry.marks, now);
        if entry.marks != now {
            self.reflagged.push((at, now));
        }
        let keywords = if keywords == keywords_now { Vec::new() } else { labels.keywords.clone() };
        Some((entry.hash, Labels { flags: labels.flags & !flags, keywords }))
    }

    /// How many messages are recorded.
    pub fn count(&self) -> usize {
        self.entries.len()
    }

    /// Of the messages that were recorded since there were so many.
    pub fn hashes_after(&self, count: usize) -> impl Iterator<Item = &Digest> {
        self.entries.iter().skip(count).map(|entry| &entry.hash)
    }

    /// Takes the messages that were recorded since there were `count` out of the `items` of a folder.
    pub fn remove_recorded_after(&self, count: usize, folder: u32, items: &mut Vec<Item>) {
        let recent = self.entries.iter().enumerate().skip(count);
        let mut recent = Index(recent.map(|(at, entry)| (entry.name, at)).collect());
        items.retain(|item| item.id.and_then(|id| recent.take(name(folder, id))).is_none());
    }

    /// Notes a message that was sent to the node, or that `is_there` already.
    pub fn add(&mut self, folder: u32, (id, hash): (Digest, Digest), labels: &Labels, is_there: bool) {
        let entry = Entry { hash, name: name(folder, id), folder, marks: marks(labels) };
        let pending = if is_there { &mut self.found } else { &mut self.sent };
        pending.push(entry);
    }

    /// The node may have stored only some of what was sent.
    pub fn forget_sent(&mut self) {
        self.sent.clear();
    }

    /// The copying of a store has ended, perhaps early.
    pub fn forget_unconfirmed(&mut self) {
        self.forget_sent();
        self.found.clear();
        self.reflagged.clear();
    }

    /// The node has stored what was sent.
    pub fn confirm_sent(&mut self) -> Result<(), Stop> {
        self.is_changed |= !self.sent.is_empty();
        self.entries.append(&mut self.sent);
        self.save()
    }

    /// The node has the flags of the current folder.
    pub fn confirm_flags(&mut self) -> Result<(), Stop> {
        self.is_changed |= !self.found.is_empty() || !self.reflagged.is_empty();
        self.entries.append(&mut self.found);
        for (at, marks) in self.reflagged.drain(..) {
            if let Some(entry) = self.entries.get_mut(at) {
                entry.marks = marks;
            }
        }
        self.save()
    }

    /// Lets `import` read and extend what was done about Sieve scripts. That is saved also if it fails.
    pub fn with_scripts(&mut self, import: impl FnOnce(&mut BTreeSet<String>) -> Result<(), Stop>) -> Result<(), Stop> {
        let before = self.head.scripts.clone();
        let done = import(&mut self.head.scripts);
        self.is_changed |= self.head.scripts != before;
        done.and(self.save())
    }
}
