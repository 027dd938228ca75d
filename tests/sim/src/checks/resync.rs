//! I6 for a client with a cache that selects a mailbox with QRESYNC on any machine: the reported differences turn the
//! cache into exactly what the mailbox contains (RFC 7162).

use super::heard::{Before, Place};
use crate::imap_responses::{Answer, Fetched, Untagged};
use crate::world::World;
use model::{Flags, ModSeq, Uid};
use std::collections::{BTreeMap, BTreeSet};

/// What a client keeps of a mailbox.
#[derive(Clone, Debug, Default)]
pub struct Kept {
    /// UIDVALIDITY and HIGHESTMODSEQ at the last SELECT: the cache is complete up to there. Later messages are known by
    /// EXISTS alone until the client reads them.
    pub since: Option<(u64, ModSeq)>,
    /// MODSEQ and flags.
    pub messages: BTreeMap<Uid, (ModSeq, Flags)>,
}

impl Kept {
    /// Applies responses to the cache, in their order. When they answer a FETCH of all messages, messages that are in
    /// the cache must be equal to it.
    pub fn take(&mut self, world: &World, place: Place, answer: &Answer) {
        for told in &answer.told {
            match told {
                Untagged::Fetch(message) => self.take_message(world, place, answer, message),
                Untagged::Vanished(uids) => self.messages.retain(|uid, _| !uids.contains(*uid)),
                _ => {}
            }
        }
    }

    fn take_message(&mut self, world: &World, place: Place, answer: &Answer, message: &Fetched) {
        let (Some(modseq), Some(flags)) = (message.modseq, message.flags) else { return };
        let kept = self.messages.get(&message.uid).copied();
        if let Some(kept) = kept.filter(|kept| *kept != (modseq, flags))
            && message.body.is_some()
            && answer.is_fresh()
        {
            let now = (modseq, flags);
            place.violation(world, &format!("resync: UID {} was kept as {kept:?} and is {now:?}", message.uid));
        }
        if kept.is_none_or(|kept| kept.0 <= modseq) {
            self.messages.insert(message.uid, (modseq, flags));
        }
    }

    /// Checks, after the responses to SELECT were applied, that the cache has as many messages as the mailbox.
    pub fn check_count(&self, world: &World, place: Place, answer: &Answer) {
        let exists = answer.told.iter().find_map(|told| match told {
            Untagged::Exists(count) => Some(*count),
            _ => None,
        });
        if let Some(exists) = exists.filter(|exists| *exists != self.messages.len()) {
            let kept = self.messages.len();
            place.violation(world, &format!("resync: {kept} messages are kept and {exists} are there"));
        }
    }

    /// Checks, after a FETCH of all messages, that the cache has no others. Messages that another client expunges may
    /// be missing; those expunged before must have been reported as vanished.
    pub fn check_read(&self, world: &World, before: &Before, answer: &Answer) {
        let place = before.place;
        let read = answer.told.iter().filter_map(|told| match told {
            Untagged::Fetch(message) if message.body.is_some() => Some(message.uid),
            _ => None,
        });
        let read: BTreeSet<Uid> = read.collect();
        let missing: Vec<Uid> = {
            let book = world.book.lock();
            let may_go = |uid: &Uid| book.vanishing.is_doomed(place.account, *uid) && !before.vanishing.is_gone(*uid);
            self.messages.keys().copied().filter(|uid| !read.contains(uid) && !may_go(uid)).collect()
        };
        if !missing.is_empty() {
            place.violation(world, &format!("resync: UIDs {missing:?} are kept and not there"));
        }
    }
}
