//! Which messages a user has read in a mailbox of another: an object of the owner's account, for each user and mailbox. It has a set of
//! UIDs and, so that no client misses a change (RFC 7162), the MODSEQs at which messages entered or left it. The owner's own
//! `\Seen` is the flag of the message.

use super::journal::Kind;
use super::object;
use super::row::MessageState;
use super::view::{self, FolderView};
use crate::codec;
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, ModSeq, Uid};
use crate::limits::{SEEN_CHANGE_RANGES_MAX, SEEN_CHANGES_MAX, SEEN_RANGES_UNTIDIED};
use crate::txn::{Read, ReadError};
use crate::uidset::UidSet;
use faults::Fault;
use serde::{Deserialize, Serialize};

/// What a user has read in a mailbox of another.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Seen {
    uids: UidSet,
    /// Messages that became read or unread, by MODSEQ ascending. Older changes are merged: a message may have the MODSEQ of a
    /// later change than its own, never that of an earlier one.
    changes: Vec<(ModSeq, UidSet)>,
    /// Ranges of `uids` when those without a message were last removed.
    tidied: u32,
}

/// The object's value. A change is proposed before it has a MODSEQ, which is that of the object.
#[derive(Serialize, Deserialize)]
struct Value {
    uids: Packed,
    latest: Packed,
    earlier: Vec<(ModSeq, Packed)>,
    tidied: u32,
}

/// Ranges as their distance from the range before and their length less one: small numbers, which take a byte each.
#[derive(Serialize, Deserialize)]
struct Packed(Vec<(Uid, Uid)>);

/// The type of the objects for a user. There are 256 types for all users, so that a change wakes the sessions of few users, and
/// so that many users have room beside each other.
pub fn kind(user: AccountId) -> Kind {
    let [.., last] = user.0.to_be_bytes();
    Kind(Kind::FIRST_SEEN.0 + u16::from(last))
}

/// The id of an object: whose it is, and the mailbox.
pub fn id(user: AccountId, folder: FolderId) -> Vec<u8> {
    [user.0.to_be_bytes(), folder.0.to_be_bytes()].concat()
}

/// User and mailbox of an object.
pub fn user_and_folder(id: &[u8]) -> Option<(AccountId, FolderId)> {
    let (user, folder) = id.split_first_chunk()?;
    Some((AccountId(u64::from_be_bytes(*user)), FolderId(u64::from_be_bytes(*folder.first_chunk()?))))
}

/// What `user` has read in a mailbox of `owner`.
pub fn seen(from: &dyn Read, owner: AccountId, folder: FolderId, user: AccountId) -> Result<Seen, ReadError> {
    let row = object::object(from, owner, kind(user), &id(user, folder))?;
    row.map_or(Ok(Seen::default()), |row| Seen::decode(&row.value, row.changed))
}

impl Seen {
    fn decode(value: &[u8], changed: ModSeq) -> Result<Seen, ReadError> {
        let Value { uids, latest, earlier, tidied } = codec::decode(value)?;
        let earlier = earlier.iter().map(|(modseq, uids)| (*modseq, uids.unpacked()));
        Ok(Seen { uids: uids.unpacked(), changes: earlier.chain([(changed, latest.unpacked())]).collect(), tidied })
    }

    /// The value of the object.
    pub fn encode(&self) -> Vec<u8> {
        let mut earlier: Vec<_> = self.changes.iter().map(|(modseq, uids)| (*modseq, Packed::from(uids))).collect();
        let latest = earlier.pop().map_or(Packed(Vec::new()), |(_, uids)| uids);
        codec::encode(&Value { uids: Packed::from(&self.uids), latest, earlier, tidied: self.tidied })
    }

    /// The messages that the user has read, some of which may be gone.
    pub fn uids(&self) -> &UidSet {
        &self.uids
    }

    /// MODSEQ of the latest change; 0 without any.
    pub fn modseq(&self) -> ModSeq {
        self.changes.last().map_or(0, |(modseq, _)| *modseq)
    }

    /// The latest change has this MODSEQ.
    pub fn stored_at(mut self, modseq: ModSeq) -> Seen {
        self.changes.last_mut().into_iter().for_each(|latest| latest.0 = modseq);
        self
    }

    /// Messages that became read or unread after `since`, and perhaps some that did so before.
    pub fn changed_since(&self, since: ModSeq) -> UidSet {
        let later = self.changes.iter().filter(|(modseq, _)| *modseq > since);
        UidSet::from_ranges(later.flat_map(|(_, uids)| uids.ranges().iter().copied()))
    }

    /// Makes the states of messages, by UID ascending, what they are for the user.
    pub fn mark(&self, states: &mut [MessageState]) {
        states.iter_mut().for_each(|state| state.flags = state.flags & !Flags::SEEN);
        each(states, &self.uids, |state| state.flags |= Flags::SEEN);
        for (modseq, uids) in &self.changes {
            each(states, uids, |state| state.modseq = state.modseq.max(*modseq));
        }
    }

    /// Messages that the user has not read.
    pub fn unseen(&self, from: &dyn Read, owner: AccountId, folder: &FolderView) -> Result<u64, ReadError> {
        if self.uids.is_empty() {
            return Ok(folder.row.messages);
        }
        let others = absent(&self.uids, folder.row.uidnext);
        let count = |uids| view::states_of(from, owner, folder.id, uids).map(|states| states.len() as u64);
        if others.len() < self.uids.len() {
            count(&others)
        } else {
            Ok(folder.row.messages.saturating_sub(count(&self.uids)?))
        }
    }

    /// What it is once `uids` (each of a message) are read, or unread; `None` when they are so already.
    pub fn after(&self, uids: &UidSet, is_seen: bool) -> Option<Seen> {
        let known = uids.intersection(&self.uids);
        let changed = if is_seen { uids.without(known.iter()) } else { known };
        if changed.is_empty() {
            return None;
        }
        let mut next = self.clone();
        next.uids = if is_seen { union(&self.uids, &changed) } else { self.uids.without(changed.iter()) };
        let changed = if faults::planted(Fault::SeenKeepsModseq) { UidSet::new() } else { coarse(changed) };
        next.changes.push((0, changed));
        if next.changes.len() > SEEN_CHANGES_MAX {
            next.merge_changes();
        }
        Some(next)
    }

    /// Merges the two neighbours with the fewest messages, but for the latest change, which has no MODSEQ yet.
    fn merge_changes(&mut self) {
        let earlier = self.changes.len().saturating_sub(1);
        let pairs = self.changes.get(..earlier).unwrap_or_default().windows(2).enumerate();
        let smallest = pairs.min_by_key(|(_, pair)| pair.iter().map(|(_, uids)| uids.len()).sum::<u64>());
        if let Some((at, [(_, older), (modseq, newer)])) = smallest {
            let merged = (*modseq, coarse(union(older, newer)));
            drop(self.changes.splice(at..at + 2, [merged]));
        }
    }

    /// Whether many of its ranges may be there only because messages between them are gone.
    pub fn is_untidy(&self) -> bool {
        self.uids.ranges().len() > SEEN_RANGES_UNTIDIED + 2 * self.tidied as usize
    }

    /// Removes UIDs that are gone and joins ranges between which there is no message. `existing` are all messages.
    pub fn tidy(&mut self, existing: &[MessageState]) {
        let mut tidy = Vec::new();
        for run in existing.chunk_by(|one, next| self.uids.contains(one.uid) == self.uids.contains(next.uid)) {
            if let [first, .., last] | [first @ last] = run
                && self.uids.contains(first.uid)
            {
                tidy.push((first.uid, last.uid));
            }
        }
        self.uids = UidSet::from_ranges(tidy);
        self.tidied = u32::try_from(self.uids.ranges().len()).unwrap_or(u32::MAX);
    }
}

impl From<&UidSet> for Packed {
    fn from(uids: &UidSet) -> Packed {
        let mut end = 0;
        let pack = |(first, last): &(Uid, Uid)| (first - std::mem::replace(&mut end, *last), last - first);
        Packed(uids.ranges().iter().map(pack).collect())
    }
}

impl Packed {
    fn unpacked(&self) -> UidSet {
        let (mut uids, mut end) = (UidSet::new(), 0_u32);
        for (distance, more) in &self.0 {
            let first = end.saturating_add(*distance);
            end = first.saturating_add(*more);
            uids.append(first, end);
        }
        uids
    }
}

fn union(one: &UidSet, other: &UidSet) -> UidSet {
    UidSet::from_ranges(one.ranges().iter().chain(other.ranges()).copied())
}

/// The UIDs below `uidnext` that are not in the set.
fn absent(uids: &UidSet, uidnext: Uid) -> UidSet {
    let (mut absent, mut next) = (UidSet::new(), 1);
    for &(first, last) in uids.ranges() {
        if first > next {
            absent.append(next, first - 1);
        }
        next = last.saturating_add(1);
    }
    if next < uidnext {
        absent.append(next, uidnext - 1);
    }
    absent
}

/// The same UIDs in a bounded number of ranges, which may contain others too.
fn coarse(uids: UidSet) -> UidSet {
    let ranges = uids.ranges();
    if ranges.len() <= SEEN_CHANGE_RANGES_MAX {
        return uids;
    }
    let joined = ranges.chunks(ranges.len().div_ceil(SEEN_CHANGE_RANGES_MAX)).filter_map(|ranges| match ranges {
        [(first, _), .., (_, last)] | [(first, last)] => Some((*first, *last)),
        [] => None,
    });
    UidSet::from_ranges(joined)
}

fn each(states: &mut [MessageState], uids: &UidSet, change: impl Fn(&mut MessageState)) {
    for &(first, last) in uids.ranges() {
        let start = states.partition_point(|state| state.uid < first);
        states.iter_mut().skip(start).take_while(|state| state.uid <= last).for_each(&change);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn states(uids: impl IntoIterator<Item = Uid>) -> Vec<MessageState> {
        uids.into_iter().map(|uid| MessageState { uid, modseq: 5, flags: Flags::SEEN | Flags::FLAGGED }).collect()
    }

    fn stored(seen: &Seen, modseq: ModSeq) -> Seen {
        Seen::decode(&seen.encode(), modseq).unwrap()
    }

    proptest! {
        /// Whatever a client has last heard of, the messages that became read or unread since are named to it.
        #[test]
        fn no_change_is_hidden(steps in prop::collection::vec((1u32..300, 0u32..40, any::<bool>()), 1..80)) {
            let (mut seen, mut modseq, mut history) = (Seen::default(), 10, vec![(10, UidSet::new())]);
            for (first, more, is_seen) in steps {
                modseq += 3;
                let uids = UidSet::range(first, first + more);
                if let Some(next) = seen.after(&uids, is_seen) {
                    seen = stored(&next, modseq);
                    prop_assert_eq!(&seen, &next.stored_at(modseq));
                }
                prop_assert_eq!(uids.intersection(seen.uids()), if is_seen { uids } else { UidSet::new() });
                history.push((modseq, seen.uids().clone()));
            }
            let mut marked = states(1..=340);
            seen.mark(&mut marked);
            for (since, before) in history {
                let told = seen.changed_since(since);
                for state in &marked {
                    let is_seen = state.flags.contains(Flags::SEEN);
                    prop_assert_eq!(is_seen, seen.uids().contains(state.uid));
                    if before.contains(state.uid) != is_seen {
                        prop_assert!(told.contains(state.uid) && state.modseq > since);
                    }
                }
            }
            prop_assert!(seen.changes.len() <= SEEN_CHANGES_MAX);
        }
    }

    #[test]
    fn the_owners_flag_is_not_the_users() {
        let seen = Seen::default().after(&UidSet::range(2, 2), true).unwrap().stored_at(9);
        let mut marked = states(1..=3);
        seen.mark(&mut marked);
        let flags: Vec<_> = marked.iter().map(|state| (state.flags, state.modseq)).collect();
        let both = Flags::SEEN | Flags::FLAGGED;
        assert_eq!(flags, [(Flags::FLAGGED, 5), (both, 9), (Flags::FLAGGED, 5)]);
        assert_eq!(seen.after(&UidSet::range(2, 2), true), None);
        assert_eq!(seen.after(&UidSet::range(1, 1), false), None);
    }

    #[test]
    fn what_is_gone_takes_no_room() {
        let all: UidSet = (1..2 * SEEN_CHANGE_RANGES_MAX as u32).map(|number| 2 * number).collect();
        let mut seen = Seen::default().after(&all, true).unwrap();
        assert!(seen.is_untidy() && seen.changes[0].1.ranges().len() <= SEEN_CHANGE_RANGES_MAX);
        assert_eq!(seen.changes[0].1.intersection(&all), all);
        seen.tidy(&states([3, 4, 8, 10, 13, 20]));
        assert_eq!(seen.uids().ranges(), [(4, 10), (20, 20)]);
        assert!(!seen.is_untidy());
        assert_eq!(absent(seen.uids(), 23).ranges(), [(1, 3), (11, 19), (21, 22)]);
    }

    #[test]
    fn the_encoding_stays() {
        let seen = Seen::default().after(&UidSet::range(300, 302), true).unwrap().stored_at(7);
        let seen = seen.after(&UidSet::range(305, 305), true).unwrap();
        assert_eq!(seen.encode(), [1, 2, 251, 44, 1, 2, 3, 0, 1, 251, 49, 1, 0, 1, 7, 1, 251, 44, 1, 2, 0]);
        assert_eq!(user_and_folder(&id(AccountId(1), FolderId(2))), Some((AccountId(1), FolderId(2))));
        assert_eq!((kind(AccountId(0x1_02)), kind(AccountId(0xff))), (Kind(258), Kind(511)));
    }
}
