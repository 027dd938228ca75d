//! What earlier runs of `import maildir`, `mbox` and `imap` have brought into one account, whatever became of it.
//!
//! Monday's run brings two messages into INBOX. On Tuesday the user has deleted the first here, and the second is in
//! Done at the source. The mailbox lacks both in the folders where the source has them, and neither must be copied.
//!
//! So each copy is recorded with the account, by its hash and its folder here, once the node has stored it:
//!
//! - A recorded copy that the account lacks was deleted.
//! - Known bytes in a new folder were moved there if the source no longer has them in their former one, and else were
//!   copied there. That shows only after the last folder, so such a message is postponed. If it proves to be a copy,
//!   a second pass over its folder brings it.
//!
//! The labels that a copy has got are recorded too, and so are subscriptions. None is given twice, or a rerun would mark
//! as read again what the user has marked as unread. The ids of the folders let a rerun find one that was renamed.

#[cfg(test)]
mod tests;

use super::super::source::{Digest, Item, Stop};
use super::digest::short;
use super::replicated::Replicated;
use mail_mailbox::import::first_folders::FolderKey;
use node_server::admin::{ImportFact as Fact, ImportPlace as Place, Labels, TransferClient, TransferRequest};
use node_server::limits::IMPORT_FACTS_PER_CHUNK;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

/// Stands for a keyword, in any case.
type KeywordKey = [u8; 4];

/// See the module.
#[derive(Default)]
pub struct History {
    /// What the node does not have yet.
    unsaved: Vec<Fact>,
    /// Each source, and the folders here that it has filled.
    filled: BTreeSet<(Digest, FolderKey)>,
    /// The id of each of those.
    placed: BTreeMap<(Digest, FolderKey), u64>,
    /// For each folder that was renamed at this run's source, the key under which its copies are recorded.
    renamed: BTreeMap<FolderKey, FolderKey>,
    /// That of this run.
    source: Digest,
    /// The ids of folders.
    subscribed: BTreeSet<u64>,
    copies: BTreeMap<Place, Copies>,
    keywords: BTreeSet<(Place, KeywordKey)>,
    /// Whether this run keeps nothing out.
    copies_again: bool,
    /// The folders from which a message may have been moved at this run's source.
    origins: BTreeSet<FolderKey>,
    pass: Pass,
    /// Of each message that is not yet known to be stored. The node saves these itself.
    sent: Vec<Vec<Fact>>,
    postponed: Vec<Postponed>,
}

/// How often one folder has one message.
#[derive(Default)]
struct Copies {
    /// By the history.
    recorded: u32,
    /// By the account, at the start of this run. These may have been moved here since they came to the folder.
    present: u32,
    /// By the source, as far as this run has read it.
    at_source: u32,
    /// The system flags that any of them has got: a run cannot tell them apart.
    flags: u8,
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
    /// Of the messages that are here. They get their labels at the end of the pass.
    present: Vec<Fact>,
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

/// A folder that an earlier run has filled, and that the source no longer has.
#[derive(Clone, Copy)]
pub struct Vanished {
    pub key: FolderKey,
    /// Of the folder here.
    pub id: u64,
    /// How many different ones were brought.
    pub messages: usize,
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
    /// That of the account that `node` has opened; `None` before the cluster's format has it.
    ///
    /// # Errors
    /// When the node is gone.
    pub fn read(node: &mut TransferClient, copies_again: bool) -> Result<Option<History>, Stop> {
        if !node.has_history() {
            return Ok(None);
        }
        let mut history = History { copies_again, ..History::default() };
        for number in 0.. {
            let chunk = node.history(number)?;
            chunk.iter().for_each(|fact| history.apply(*fact));
            if chunk.len() < IMPORT_FACTS_PER_CHUNK {
                break;
            }
        }
        Ok(Some(history))
    }

    /// Begins a run of the source of this name. Only a message that leaves one of the folders `targets` there will
    /// count as moved.
    pub fn open(&mut self, source: &str, targets: &[FolderKey], account: &Replicated) {
        let source = short(blake3::hash(source.as_bytes()));
        self.source = source;
        for &target in targets {
            if !self.filled.contains(&(source, target)) {
                self.note(Fact::Filled(source, target));
            }
        }
        self.origins = self.filled.iter().filter(|(other, _)| *other == source).map(|(_, folder)| *folder).collect();

        for (folder, hash) in account.copies() {
            self.copies.entry((hash, folder)).or_default().present += 1;
        }
    }

    /// The folders with mail that this source has lost, if it has the `present` ones.
    pub fn vanished(&self, present: &[FolderKey]) -> Vec<Vanished> {
        let present = BTreeSet::from_iter(present.iter().copied());
        let mut counts = BTreeMap::from_iter(self.origins.difference(&present).map(|key| (*key, 0)));
        for ((_, folder), _) in self.copies.iter().filter(|(_, copies)| copies.recorded > 0) {
            counts.entry(*folder).and_modify(|count| *count += 1);
        }

        counts.retain(|_, count| *count > 0);
        let vanished = |(key, messages)| Some(Vanished { key, id: self.placed(key)?, messages });
        counts.into_iter().filter_map(vanished).collect()
    }

    /// Whether an earlier run has brought this message from that folder.
    pub fn has_recorded(&self, hash: Digest, folder: FolderKey) -> bool {
        self.copies.get(&(hash, folder)).is_some_and(|copies| copies.recorded > 0)
    }

    /// The same for any folder.
    pub fn has_recorded_anywhere(&self, hash: Digest) -> bool {
        self.of(hash).any(|(_, copies)| copies.recorded > 0)
    }

    /// The source's `folder` continues the `former` one.
    pub fn add_renamed(&mut self, folder: FolderKey, former: FolderKey) {
        self.renamed.insert(folder, former);
    }

    /// The key that a folder had before all renames at the source.
    pub fn first_key(&self, folder: FolderKey) -> FolderKey {
        self.renamed.get(&folder).copied().unwrap_or(folder)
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

    /// Those of the `labels` of a message that no run has given to it in the current folder.
    pub fn gained(&self, hash: Digest, labels: &Labels) -> Labels {
        if self.copies_again { labels.clone() } else { self.unrecorded((hash, self.pass.folder), labels) }
    }

    /// Notes a message that the account has, and what it has [`Self::gained`].
    pub fn add_present(&mut self, hash: Digest, gained: &Labels) {
        let occurrence = self.meet(hash);
        if !self.pass.is_all {
            self.pass.present.extend(self.news(occurrence, gained));
        }
    }

    /// Notes a message that is sent to the node.
    pub fn add_sent(&mut self, hash: Digest, labels: &Labels) {
        let occurrence = self.meet(hash);
        self.sent.push(self.news(occurrence, labels));
    }

    /// Must follow the end of each message that was noted as sent.
    pub fn announce_sent(&self, node: &mut TransferClient) -> Result<(), Stop> {
        let facts = self.sent.last().cloned().unwrap_or_default();
        Ok(node.begin(&TransferRequest::RememberIfStored { facts })?)
    }

    /// The node has stored what was sent.
    pub fn confirm_sent(&mut self) {
        std::mem::take(&mut self.sent).into_iter().flatten().for_each(|fact| self.apply(fact));
    }

    /// The node has the flags of the current folder.
    pub fn confirm_flags(&mut self) {
        std::mem::take(&mut self.pass.present).into_iter().for_each(|fact| self.note(fact));
    }

    /// The id of the folder that the last run has filled for this one.
    pub fn placed(&self, folder: FolderKey) -> Option<u64> {
        self.placed.get(&(self.source, self.first_key(folder))).copied()
    }

    /// This run fills the folder with this `id`. That two keys share it shows a rename to the next run.
    pub fn add_placed(&mut self, folder: FolderKey, id: u64) {
        for key in [self.first_key(folder), folder] {
            if self.placed.get(&(self.source, key)) != Some(&id) {
                self.note(Fact::Placed(self.source, key, id));
            }
        }
    }

    /// Whether an earlier run has subscribed to the folder with this id, or has found that done.
    pub fn has_subscribed(&self, folder: u64) -> bool {
        !self.copies_again && self.subscribed.contains(&folder)
    }

    /// The folder with this id is subscribed to, as at the source.
    pub fn add_subscribed(&mut self, folder: u64) {
        if !self.subscribed.contains(&folder) {
            self.note(Fact::Subscribed(folder));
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
    pub fn takes_owed(&mut self, hash: Digest, labels: &Labels) -> Option<bool> {
        let owed = self.pass.owed.as_mut()?;
        let first = Occurrence { hash, folder: FolderKey::default(), number: 0 };
        let found = owed.range(first..).next().filter(|it| it.hash == hash).copied();
        let Some(found) = found else { return Some(false) };

        owed.remove(&found);
        self.sent.push(self.news(found, labels));
        Some(true)
    }

    /// Stores what is new with the account.
    pub fn save(&mut self, node: &mut TransferClient) -> Result<(), Stop> {
        for facts in std::mem::take(&mut self.unsaved).chunks(IMPORT_FACTS_PER_CHUNK) {
            node.call(&TransferRequest::Remember { facts: facts.to_vec() })?;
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

    /// What the history lacks of this copy.
    fn news(&self, Occurrence { hash, folder, number }: Occurrence, labels: &Labels) -> Vec<Fact> {
        let place = (hash, folder);
        let Labels { flags, keywords } = self.unrecorded(place, labels);

        let is_new = flags != 0 || self.copies.get(&place).is_none_or(|copies| number > copies.recorded);
        let keywords = keywords.iter().map(|name| Fact::Keyword(place, keyword_key(name)));
        is_new.then_some(Fact::Copies { place, count: number, flags }).into_iter().chain(keywords).collect()
    }

    fn unrecorded(&self, place: Place, labels: &Labels) -> Labels {
        let recorded = self.copies.get(&place).map_or(0, |copies| copies.flags);
        let keywords = labels.keywords.iter().filter(|name| !self.keywords.contains(&(place, keyword_key(name))));
        Labels { flags: labels.flags & !recorded, keywords: keywords.cloned().collect() }
    }

    fn note(&mut self, fact: Fact) {
        self.apply(fact);
        self.unsaved.push(fact);
    }

    fn apply(&mut self, fact: Fact) {
        match fact {
            Fact::Filled(source, folder) => _ = self.filled.insert((source, folder)),
            Fact::Placed(source, folder, id) => _ = self.placed.insert((source, folder), id),
            Fact::Subscribed(folder) => _ = self.subscribed.insert(folder),
            Fact::Copies { place, count, flags } => {
                let copies = self.copies.entry(place).or_default();
                copies.recorded = copies.recorded.max(count);
                copies.flags |= flags;
            }
            Fact::Keyword(place, name) => _ = self.keywords.insert((place, name)),
        }
    }
}

fn keyword_key(name: &str) -> KeywordKey {
    blake3::hash(name.to_ascii_lowercase().as_bytes()).as_bytes().first_chunk().copied().unwrap_or_default()
}
