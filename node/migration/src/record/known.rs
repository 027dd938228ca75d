//! The copies that count for the folder that is being filled: those in it, and those that were moved out of it. A
//! folder may have one message twice, and the source three times, so each message of the source claims one copy. What
//! remains unclaimed is what [`super::reconcile`] examines.

use super::super::labels;
use super::super::source::Digest;
use super::digest::digest;
use model::limits::KEYWORDS_PER_FOLDER_MAX;
use node_server::admin::{FolderItem, Labels, MessageItem};
use std::collections::{HashMap, HashSet};

/// See the module.
#[derive(Default)]
pub struct Known {
    /// By UID, and from the first claim on by hash. Among equal hashes, those that were claimed come first.
    entries: Vec<Entry>,
    is_sorted: bool,
    /// Each combination of flags once, and its index.
    labels: Vec<Labels>,
    label_indexes: HashMap<Labels, u32>,
    /// The keywords of the folder, in lower case.
    keywords: HashSet<String>,
    /// Flags that messages lack which the source has by now.
    lacking: HashMap<Labels, Vec<u32>>,
    /// How many of the [`MOVED`] entries were claimed.
    moved: u64,
}

/// Takes 20 bytes, since a folder may have millions.
struct Entry {
    hash: Digest,
    /// [`CLAIMED`] once a message of the source has matched it.
    uid: u32,
    labels: u32,
}

/// No message has this UID.
const CLAIMED: u32 = 0;
/// Nor this one. It stands for a message that has gone to another folder, and is claimed after the copies that stay.
const MOVED: u32 = u32::MAX;

/// How a message of the mailbox relates to the source.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    /// This run has stored it.
    New,
    /// It was here, and the source has it.
    Matched,
    /// It was here, and the source has nothing with these bytes.
    Unmatched,
    /// The same, but it has gone to another folder, for which the source may still have it.
    Moved,
    /// The reconciliation has removed it, or keeps it in place of a new message.
    Resolved,
}

impl Known {
    /// With room for so many messages.
    pub fn new(messages: u64) -> Known {
        Known { entries: Vec::with_capacity(messages as usize), ..Known::default() }
    }

    /// Adds a message that is there.
    pub fn add(&mut self, item: &MessageItem, labels: Labels) {
        let Some(hash) = digest(item) else { return };
        let labels = *self.label_indexes.entry(labels).or_insert_with_key(|labels| {
            self.keywords.extend(labels.keywords.iter().map(|name| name.to_ascii_lowercase()));
            self.labels.push(labels.clone());
            self.labels.len() as u32 - 1
        });
        self.entries.push(Entry { hash, uid: item.uid, labels });
    }

    /// After [`Self::add`]: those of the ascending `hashes` that are not there count as moved to another folder.
    pub fn add_moved(&mut self, hashes: impl Iterator<Item = Digest>) {
        self.entries.sort_unstable_by_key(|entry| entry.hash);
        let (mut there, mut moved) = (self.entries.iter().map(|entry| entry.hash).peekable(), Vec::new());
        for hash in hashes {
            while there.next_if(|other| *other < hash).is_some() {}
            if there.next_if_eq(&hash).is_none() {
                // No labels have this index, so it lacks no flags.
                moved.push(Entry { hash, uid: MOVED, labels: u32::MAX });
            }
        }
        self.entries.append(&mut moved);
    }

    /// How many messages of the source were found in other folders.
    pub fn moved(&self) -> u64 {
        self.moved
    }

    /// The labels for which the folder has room, and the other keywords.
    pub fn admit(&mut self, wanted: &Labels) -> (Labels, Vec<String>) {
        let (keywords, dropped) = wanted.keywords.iter().cloned().partition(|name| {
            let name = name.to_ascii_lowercase();
            self.keywords.contains(&name)
                || (self.keywords.len() < KEYWORDS_PER_FOLDER_MAX && self.keywords.insert(name))
        });
        (Labels { flags: wanted.flags, keywords }, dropped)
    }

    /// Whether a message with these bytes is there. Each is found once: a folder may have several copies.
    pub fn claim(&mut self, hash: &[u8], labels: &Labels) -> bool {
        if !std::mem::replace(&mut self.is_sorted, true) {
            self.entries.sort_unstable_by_key(|entry| (entry.hash, entry.uid));
        }
        let Some(&hash) = hash.first_chunk() else { return false };
        let at = self.entries.partition_point(|entry| (entry.hash, entry.uid) <= (hash, CLAIMED));
        let is_there = self.entries.get(at).is_some_and(|entry| entry.hash == hash);
        if is_there {
            self.take(at, labels);
        }
        is_there
    }

    /// The hashes of the messages that the source has too.
    pub fn claimed(&self) -> impl Iterator<Item = Digest> {
        self.entries.iter().filter(|entry| entry.uid == CLAIMED).map(|entry| entry.hash)
    }

    /// Whether the source was compared, and lacks a message that is there.
    pub fn has_unclaimed(&self) -> bool {
        self.is_sorted && self.entries.iter().any(|entry| entry.uid != CLAIMED)
    }

    /// Whether the source was compared, and lacks a message that was moved from there.
    pub fn has_unclaimed_moved(&self) -> bool {
        self.is_sorted && self.entries.iter().any(|entry| entry.uid == MOVED)
    }

    /// Of a message in `folder`; `None` if it has nothing to do with `here`, the folder before it was filled.
    pub fn origin(&self, here: &FolderItem, folder: &FolderItem, item: &MessageItem) -> Option<Origin> {
        if folder.id != here.id {
            self.has(item, MOVED).then_some(Origin::Moved)
        } else if item.uid >= here.uidnext {
            Some(Origin::New)
        } else {
            Some(if self.has(item, item.uid) { Origin::Unmatched } else { Origin::Matched })
        }
    }

    fn has(&self, item: &MessageItem, uid: u32) -> bool {
        let Some(hash) = digest(item) else { return false };
        self.is_sorted && self.entries.binary_search_by_key(&(hash, uid), |entry| (entry.hash, entry.uid)).is_ok()
    }

    fn take(&mut self, at: usize, wanted: &Labels) {
        let (wanted, _) = self.admit(wanted);
        let Some(entry) = self.entries.get_mut(at) else { return };
        let uid = std::mem::replace(&mut entry.uid, CLAIMED);
        self.moved += u64::from(uid == MOVED);
        if let Some(lacking) = self.labels.get(entry.labels as usize).and_then(|has| labels::missing(&wanted, has)) {
            self.lacking.entry(lacking).or_default().push(uid);
        }
    }

    /// Flags that were set at the source since these messages were copied, with the UIDs.
    pub fn lacking(self) -> impl Iterator<Item = (Labels, Vec<u32>)> {
        self.lacking.into_iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known(messages: &[(u8, u64, i64)]) -> Known {
        let mut known = Known::new(0);
        for (uid, (hash, size, internal_date)) in (1..).zip(messages) {
            let hash = data_encoding::HEXLOWER.encode(&[*hash; 32]);
            let item = MessageItem { uid, hash, size: *size, internal_date: *internal_date, flags: 0 };
            known.add(&item, Labels::default());
        }
        known
    }

    #[test]
    fn a_moved_copy_is_found_after_those_that_stay_and_gets_no_flags() {
        let mut known = known(&[(7, 10, 5), (3, 10, 5)]);
        known.add_moved([[5; 12], [7; 12], [7; 12]].into_iter());
        let seen = Labels { flags: 1, ..Labels::default() };
        let found = [7, 7, 7, 5].map(|byte| (known.claim(&[byte; 32], &seen), known.moved()));
        assert_eq!(found, [(true, 0), (true, 1), (false, 1), (true, 2)]);
        let lacking: Vec<_> = known.lacking().collect();
        assert_eq!(lacking, [(seen, vec![1])]);
    }

    #[test]
    fn each_copy_is_found_once() {
        let mut known = known(&[(7, 10, 5), (7, 10, 6)]);
        let found: Vec<_> = (0..3).map(|_| known.claim(&[7; 32], &Labels::default())).collect();
        assert_eq!(found, [true, true, false]);
        assert!(!known.claim(&[8; 32], &Labels::default()));
    }
}
