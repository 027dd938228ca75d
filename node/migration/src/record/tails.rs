//! The messages that an import has read as the last one of an mbox folder, for [`super::growth`]. They are entries
//! of [`super::replicated`], under keys that no folder has, and last as long as their message.
//!
//! A tail is spent once it was replaced or has proved complete: a message with its bytes is then never deleted, under
//! any key. That entry also lasts as long as the message, since a restore or an interruption can bring a tail back.

use super::super::source::Digest;
use mail_mailbox::import::first_folders::FolderKey;
use std::collections::{BTreeMap, BTreeSet};

/// Set in the first byte of a tail's key, and clear in that of a folder.
pub(super) const TAIL_BIT: u8 = 1;
/// The key of the entry that marks a tail as spent.
pub(super) const SPENT: FolderKey = [u8::MAX; 8];

/// See the module.
#[derive(Default)]
pub struct Tails {
    /// With the hash of the message.
    pub entries: BTreeSet<(FolderKey, Digest)>,
    /// Of those messages that the account has and that are not spent, by hash.
    pub sizes: BTreeMap<Digest, u64>,
}

impl Tails {
    /// Drops spent tails, and all entries of messages that the account lacks. `sizes` must have all that it has.
    pub fn prune(&mut self) {
        self.entries.retain(|(_, hash)| self.sizes.contains_key(hash));
        self.sizes.retain(|hash, _| !self.entries.contains(&(SPENT, *hash)));
        self.entries.retain(|(key, hash)| *key == SPENT || self.sizes.contains_key(hash));
    }

    /// For the rest of this run.
    pub fn spend(&mut self, hash: Digest) {
        self.entries.insert((SPENT, hash));
        self.sizes.remove(&hash);
    }

    /// The hash and size of each message with this key.
    pub fn find(&self, key: FolderKey) -> impl Iterator<Item = (Digest, u64)> {
        let entries = self.entries.range((key, [0; 12])..=(key, [u8::MAX; 12]));
        entries.filter_map(move |(_, hash)| Some((*hash, *self.sizes.get(hash)?)))
    }

    /// The numbers that [`with_length`] has put into this key.
    pub fn lengths(&self, key: FolderKey) -> BTreeSet<u32> {
        let range = (with_length(key, 0), [0; 12])..=(with_length(key, u32::MAX), [u8::MAX; 12]);
        self.entries.range(range).map(|&([.., a, b, c, d], _)| u32::from_be_bytes([a, b, c, d])).collect()
    }
}

/// An entry has no room for a length, so it takes half of the key. Such a key is only a hint where to compare.
pub(super) fn with_length(mut key: FolderKey, bytes: u32) -> FolderKey {
    key[4..].copy_from_slice(&bytes.to_be_bytes());
    key
}

/// For a message with this date that goes into `folder`. `place` says where the source has it.
pub(super) fn key(folder: FolderKey, date: Option<i64>, place: &[u8]) -> FolderKey {
    let hash = blake3::Hasher::new().update(&folder).update(format!("{date:?} ").as_bytes()).update(place).finalize();
    let mut key: FolderKey = hash.as_bytes().first_chunk().copied().unwrap_or_default();
    key[0] |= TAIL_BIT;
    key
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_spent_tail_is_dropped_under_every_key_and_stays_spent_while_its_message_exists() {
        let (a, b) = (key([0; 8], None, b"a"), key([0; 8], None, b"b"));
        let (twin, open, gone) = ([1; 12], [2; 12], [3; 12]);
        let sizes = BTreeMap::from([(twin, 5), (open, 7)]);
        let entries = BTreeSet::from([(a, twin), (b, twin), (a, open), (a, gone), (SPENT, gone)]);
        let mut tails = Tails { entries, sizes: sizes.clone() };
        tails.spend(twin);
        assert_eq!(tails.find(b).count(), 0);
        for _ in 0..2 {
            tails.entries.insert((a, twin));
            tails.sizes.clone_from(&sizes);
            tails.prune();
            assert_eq!(tails.entries, BTreeSet::from([(a, open), (SPENT, twin)]));
            assert_eq!(Vec::from_iter(tails.find(a)), [(open, 7)]);
        }
    }
}
