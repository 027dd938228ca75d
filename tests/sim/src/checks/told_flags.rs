//! I1 and I3 for flags in IMAP responses: the same message at the same MODSEQ has the same flags on every machine, and
//! a flag that was acknowledged as set, and that no client removes, is in every later response.

use super::heard::Place;
use crate::imap_responses::{Answer, Untagged};
use crate::world::World;
use model::{AccountId, Flags, Uid};
use std::collections::BTreeMap;

/// What answers to a command that is given now must show.
pub struct Must {
    kept: BTreeMap<Uid, Flags>,
}

impl Must {
    /// As of this moment.
    pub fn now(world: &World, account: AccountId) -> Self {
        let book = world.book.lock();
        let kept = book.told_flags.kept.range((account, 0)..=(account, Uid::MAX));
        Must { kept: kept.map(|((_, uid), flags)| (*uid, *flags)).collect() }
    }

    /// Checks one response.
    pub fn check(&self, world: &World, place: Place, answer: &Answer) {
        let mut wrong = Vec::new();
        for told in &answer.told {
            let Untagged::Fetch(message) = told else { continue };
            let Some(flags) = message.flags else { continue };
            let uid = message.uid;
            let kept = self.kept.get(&uid).copied().unwrap_or_default();
            if !flags.contains(kept) && !answer.is_stale() {
                wrong.push(format!("I1: UID {uid} was acknowledged to have flags {kept:x?} and has {flags:x?}"));
            }
            let Some(modseq) = message.modseq else { continue };
            let first = *world.book.lock().told_flags.at.entry((place.account, uid, modseq)).or_insert(flags);
            if first != flags {
                wrong.push(format!("I3: UID {uid} at MODSEQ {modseq} has flags {first:x?} and {flags:x?}"));
            }
        }
        wrong.into_iter().for_each(|wrong| place.violation(world, &wrong));
    }
}
