//! What a scheduled event remembers beside its bytes, to put messages in order (RFC 5546 section 2.1.5).

use crate::limits::ical::SCHEDULING_HISTORY_BYTES_MAX;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// SEQUENCE, and DTSTAMP in UTC seconds. The greater one is the newer.
pub type Version = (u32, i64);

/// The instant of a RECURRENCE-ID; `None` for the master.
pub(super) type Key = Option<i64>;

const SENT: &str = "sent";
const RENAMED: &str = "renamed";
/// These come before an address.
const INVITER: &str = "from ";
const PROPOSER: &str = "counter ";
/// What an entry takes beside its name.
const ENTRY_BYTES: usize = 20;

/// The caller stores it with the event.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History(pub BTreeMap<String, Version>);

impl History {
    /// The highest SEQUENCE that was cancelled, and the DTSTAMP of the last message sent.
    pub fn sent(&self) -> Version {
        self.0.get(SENT).copied().unwrap_or_default()
    }

    pub fn note_sent(&mut self, (sequence, stamp): Version) {
        let last = self.sent();
        self.0.insert(SENT.to_owned(), (sequence.max(last.0), stamp.max(last.1)));
    }

    /// A DTSTAMP that no earlier message had, even within one second or after a node with a faster clock.
    pub(super) fn next_stamp(&self, now: i64) -> i64 {
        now.max(self.sent().1.saturating_add(1))
    }

    /// The version of the last reply of an attendee for an instance.
    pub(super) fn reply(&self, address: &str, key: Key) -> Option<Version> {
        self.0.get(&name(address, key)).copied()
    }

    pub(super) fn note_reply(&mut self, address: &str, key: Key, version: Version) {
        self.0.insert(name(address, key), version);
    }

    /// Whether the EXDATE of this occurrence is the attendee's, not the organiser's.
    pub(super) fn is_deleted(&self, instant: i64) -> bool {
        self.reply("", Some(instant)).is_some()
    }

    pub(super) fn note_deleted(&mut self, instant: i64, now: i64) {
        self.note_reply("", Some(instant), (0, now));
    }

    /// Whether the attendee has given the event a title of their own, which replies must not show.
    pub(super) fn is_renamed(&self) -> bool {
        self.0.contains_key(RENAMED)
    }

    pub(super) fn note_renamed(&mut self) {
        self.0.insert(RENAMED.to_owned(), Version::default());
    }

    /// The authenticated senders of the invitations that the user has answered.
    pub fn inviters(&self) -> Vec<String> {
        self.0.keys().filter_map(|name| name.strip_prefix(INVITER)).map(str::to_owned).collect()
    }

    pub fn note_inviter(&mut self, address: &str) {
        self.0.insert(format!("{INVITER}{address}"), (0, i64::MAX));
        self.trim();
    }

    /// Whether the organiser has declined this attendee's proposal of that version, or a later one.
    pub fn is_declined(&self, address: &str, proposal: Version) -> bool {
        self.0.get(&format!("{PROPOSER}{address}")).is_some_and(|declined| *declined >= proposal)
    }

    pub fn note_declined(&mut self, address: &str, proposal: Version) {
        self.0.insert(format!("{PROPOSER}{address}"), proposal);
        self.trim();
    }

    /// Forgets the oldest replies that do not fit.
    pub(super) fn trim(&mut self) {
        let mut entries = Vec::from_iter(std::mem::take(&mut self.0));
        entries.sort_by_key(|(name, (_, stamp))| (name != SENT && name != RENAMED, Reverse(*stamp)));
        let mut room = SCHEDULING_HISTORY_BYTES_MAX;
        for (name, version) in entries {
            if let Some(left) = room.checked_sub(name.len() + ENTRY_BYTES) {
                room = left;
                self.0.insert(name, version);
            }
        }
    }
}

fn name(address: &str, key: Key) -> String {
    key.map_or_else(|| address.to_owned(), |instant| format!("{instant} {address}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_replies_are_forgotten() {
        let mut history = History::default();
        history.note_sent((3, 0));
        for stamp in 1..=2_000 {
            history.note_reply(&format!("guest{stamp}@example.org"), None, (0, stamp));
        }
        history.trim();
        assert!(history.0.keys().map(|name| name.len() + ENTRY_BYTES).sum::<usize>() <= SCHEDULING_HISTORY_BYTES_MAX);
        assert_eq!(history.reply("guest2000@example.org", None), Some((0, 2_000)));
        assert_eq!(history.reply("guest1000@example.org", None), None);
        assert_eq!(history.sent(), (3, 0));
    }
}
