//! Messages that a folder has already. A message is the same when its bytes are (BLAKE3): dates and flags may differ. One that is alone with
//! its size and date on both sides is not even read again.

use super::labels;
use super::source::{Digest, Item};
use model::limits::KEYWORDS_PER_FOLDER_MAX;
use node_server::admin::{Labels, MessageItem};
use std::collections::{HashMap, HashSet};

/// See the module.
#[derive(Default)]
pub struct Known {
    /// By UID, and from the first claim on by hash. Among equal hashes, those that were claimed come first.
    entries: Vec<Entry>,
    is_sorted: bool,
    /// For each entry, if the source knows sizes.
    looks: Option<Vec<Look>>,
    /// Each combination of flags once, and its index.
    labels: Vec<Labels>,
    label_indexes: HashMap<Labels, u32>,
    /// The keywords of the folder, in lower case.
    keywords: HashSet<String>,
    /// Flags that messages lack which the source has by now.
    lacking: HashMap<Labels, Vec<u32>>,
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

/// Size and date of a message.
type Look = (u64, i64);

impl Known {
    /// With room for so many messages. [`Self::select`] finds none without `has_sizes`.
    pub fn new(messages: u64, has_sizes: bool) -> Known {
        Known { entries: Vec::with_capacity(messages as usize), looks: has_sizes.then(Vec::new), ..Known::default() }
    }

    /// Adds a message that is there.
    pub fn add(&mut self, item: &MessageItem, labels: Labels) {
        let hash = data_encoding::HEXLOWER.decode(item.hash.as_bytes()).unwrap_or_default();
        let Some(&hash) = hash.first_chunk() else { return };
        let labels = *self.label_indexes.entry(labels).or_insert_with_key(|labels| {
            self.keywords.extend(labels.keywords.iter().map(|name| name.to_ascii_lowercase()));
            self.labels.push(labels.clone());
            self.labels.len() as u32 - 1
        });
        self.entries.push(Entry { hash, uid: item.uid, labels });
        if let Some(looks) = &mut self.looks {
            looks.push((item.size, item.internal_date));
        }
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

    /// The messages that must be read; the others are there. Call it before the first claim.
    pub fn select(&mut self, items: Vec<Item>) -> Vec<Item> {
        let mut there: HashMap<Look, Option<usize>> = HashMap::new();
        for (at, look) in self.looks.take().into_iter().flatten().enumerate() {
            there.entry(look).and_modify(|alone| *alone = None).or_insert(Some(at));
        }
        let look = |item: &Item| item.size.zip(item.date);
        let mut wanted: HashMap<Look, u32> = HashMap::new();
        items.iter().filter_map(look).for_each(|look| *wanted.entry(look).or_default() += 1);
        let mut unread = Vec::new();
        for item in items {
            let alone = look(&item).filter(|look| wanted.get(look) == Some(&1));
            match alone.and_then(|look| there.get(&look).copied().flatten()) {
                // Dropped keywords are reported when a message is read.
                Some(at) if self.admit(&item.labels).1.is_empty() => self.take(at, &item.labels),
                _ => unread.push(item),
            }
        }
        unread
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

    fn take(&mut self, at: usize, wanted: &Labels) {
        let (wanted, _) = self.admit(wanted);
        let Some(entry) = self.entries.get_mut(at) else { return };
        let uid = std::mem::replace(&mut entry.uid, CLAIMED);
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
        let mut known = Known::new(0, true);
        for (uid, (hash, size, internal_date)) in (1..).zip(messages) {
            let hash = data_encoding::HEXLOWER.encode(&[*hash; 32]);
            let item = MessageItem { uid, hash, size: *size, internal_date: *internal_date, flags: 0 };
            known.add(&item, Labels::default());
        }
        known
    }

    fn item(at: usize, size: u64, date: i64) -> Item {
        Item {
            at,
            size: Some(size),
            date: Some(date),
            labels: Labels { flags: 1, ..Labels::default() },
            bytes: size,
            uid: None,
            id: None,
        }
    }

    #[test]
    fn only_what_may_be_new_is_read() {
        let mut known = known(&[(1, 10, 5), (2, 20, 5), (3, 20, 5), (4, 30, 5)]);
        let unsized_item = Item { at: 4, ..Item::default() };
        let items = vec![item(0, 10, 5), item(1, 20, 5), item(2, 30, 5), item(3, 30, 5), unsized_item, item(5, 10, 6)];
        let unread: Vec<_> = known.select(items).iter().map(|item| item.at).collect();
        // Two of them look alike there, two here.
        assert_eq!(unread, [1, 2, 3, 4, 5]);
        let lacking: Vec<_> = known.lacking().collect();
        assert_eq!(lacking, [(Labels { flags: 1, ..Labels::default() }, vec![1])]);
    }

    #[test]
    fn each_copy_is_found_once() {
        let mut known = known(&[(7, 10, 5), (7, 10, 6)]);
        let found: Vec<_> = (0..3).map(|_| known.claim(&[7; 32], &Labels::default())).collect();
        assert_eq!(found, [true, true, false]);
        assert!(!known.claim(&[8; 32], &Labels::default()));
    }
}
