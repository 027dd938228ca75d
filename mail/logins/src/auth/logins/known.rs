//! The networks in which each account has logged in, so that guesses from elsewhere do not lock its owner out. Bounded;
//! kept in a file of this node, which names neither accounts nor addresses. Time is an argument, UTC seconds.

use super::Key;
use crate::limits::logins::{FORGOTTEN_AMONG, KNOWN_LIFETIME, KNOWN_NOTED_AGAIN_AFTER};
use std::collections::HashMap;
use std::io::{self, Write};
use std::path::Path;

/// The first bytes of the file.
const MAGIC: &[u8] = b"mailnode known networks 1\n";
/// A key and the time of the last login.
const ENTRY_BYTES: usize = 24;

/// See the module.
pub struct Known {
    entries_max: usize,
    seen: HashMap<Key, usize>,
    slots: Vec<(Key, u64)>,
    hand: usize,
    changed: bool,
}

impl Known {
    /// At most so many.
    pub fn new(entries_max: usize) -> Known {
        Known { entries_max, seen: HashMap::new(), slots: Vec::new(), hand: 0, changed: false }
    }

    /// Whether a login was seen there lately.
    pub fn contains(&self, key: Key, now: u64) -> bool {
        self.age(key, now).is_some_and(|age| age < KNOWN_LIFETIME.as_secs())
    }

    /// Notes a login; says whether that is worth telling others.
    pub fn note(&mut self, key: Key, now: u64) -> bool {
        if self.age(key, now).is_some_and(|age| age < KNOWN_NOTED_AGAIN_AFTER.as_secs()) {
            return false;
        }
        self.put(key, now);
        self.changed = true;
        true
    }

    /// The file's bytes if anything has changed since they were last made.
    pub fn changes(&mut self) -> Option<Vec<u8>> {
        if !std::mem::take(&mut self.changed) {
            return None;
        }
        let entries = self.slots.iter().flat_map(|(key, at)| key.bytes().into_iter().chain(at.to_be_bytes()));
        Some(MAGIC.iter().copied().chain(entries).collect())
    }

    /// Takes the entries of a file; those over the bound and a damaged end are left out.
    pub fn load(&mut self, bytes: &[u8]) -> bool {
        let Some(entries) = bytes.strip_prefix(MAGIC) else { return false };
        for entry in entries.as_chunks::<ENTRY_BYTES>().0.iter().take(self.entries_max) {
            let (key, at) = entry.split_at(16);
            if let (Ok(key), Ok(at)) = (key.try_into(), at.try_into()) {
                self.put(Key::from_bytes(key), u64::from_be_bytes(at));
            }
        }
        true
    }

    fn age(&self, key: Key, now: u64) -> Option<u64> {
        let (_, at) = self.seen.get(&key).and_then(|place| self.slots.get(*place))?;
        // A clock that was put back makes nothing older.
        Some(now.saturating_sub(*at))
    }

    fn put(&mut self, key: Key, at: u64) {
        let place = match self.seen.get(&key) {
            Some(place) => *place,
            None if self.slots.len() < self.entries_max => self.slots.len(),
            None => self.oldest_of_some(),
        };
        match self.slots.get_mut(place) {
            Some(slot) => {
                self.seen.remove(&slot.0);
                *slot = (key, at);
            }
            None => self.slots.push((key, at)),
        }
        self.seen.insert(key, place);
    }

    fn oldest_of_some(&mut self) -> usize {
        let places = (0..FORGOTTEN_AMONG.min(self.slots.len())).map(|step| (self.hand + step) % self.slots.len());
        let oldest = places.min_by_key(|place| self.slots.get(*place).map_or(0, |(_, at)| *at)).unwrap_or(0);
        self.hand = (self.hand + FORGOTTEN_AMONG) % self.slots.len().max(1);
        oldest
    }
}

/// Writes the file; readers see the old one or the new one, never a part. Blocks. Not synced: what a power failure loses is
/// learned again.
pub fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    use std::os::unix::fs::OpenOptionsExt;
    let fresh = path.with_extension("new");
    let mut file = std::fs::OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&fresh)?;
    file.write_all(bytes)?;
    drop(file);
    std::fs::rename(fresh, path)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: u64 = 24 * 3600;

    fn key(number: u8) -> Key {
        Key::from_bytes([number; 16])
    }

    #[test]
    fn a_network_is_known_for_its_time_and_noted_once_a_day() {
        let mut known = Known::new(10);
        assert!(known.note(key(1), DAY));
        assert!(!known.note(key(1), DAY + 100), "nothing to tell");
        assert!(known.contains(key(1), 90 * DAY) && !known.contains(key(1), 91 * DAY));
        assert!(known.note(key(1), 3 * DAY));
        assert!(known.contains(key(1), 91 * DAY) && known.contains(key(1), 0));
        assert!(!known.contains(key(2), DAY));
    }

    #[test]
    fn the_oldest_is_forgotten_when_there_are_too_many() {
        let mut known = Known::new(4);
        (1..=4).for_each(|number| assert!(known.note(key(number), 100 - u64::from(number))));
        assert!(known.note(key(9), 200));
        assert!(!known.contains(key(4), 200) && known.contains(key(1), 200) && known.contains(key(9), 200));
    }

    #[test]
    fn the_file_brings_back_what_was_known_and_a_damaged_one_does_no_harm() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("known-networks");
        let mut known = Known::new(10);
        (1..=3).for_each(|number| assert!(known.note(key(number), 100)));
        write(&path, &known.changes().unwrap()).unwrap();
        assert!(known.changes().is_none(), "nothing has changed since");
        let bytes = std::fs::read(&path).unwrap();
        let mut again = Known::new(10);
        assert!(again.load(&bytes) && again.contains(key(3), 100));
        let mut cut = Known::new(10);
        assert!(cut.load(&bytes[..bytes.len() - 1]) && cut.contains(key(2), 100) && !cut.contains(key(3), 100));
        assert!(!Known::new(10).load(b"something else"));
        let mut small = Known::new(2);
        assert!(small.load(&bytes) && small.slots.len() == 2);
    }
}
