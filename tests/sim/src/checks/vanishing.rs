//! I1 and I6 for expunges: only messages that a client expunged vanish, and a message that was reported as vanished
//! never returns.

use super::heard::Place;
use crate::imap_responses::{Answer, Untagged};
use crate::world::World;
use model::{AccountId, Uid};
use std::collections::BTreeSet;

/// Messages that the response to a command sent now must not contain.
pub struct Must {
    gone: BTreeSet<Uid>,
}

impl Must {
    /// As of this moment.
    pub fn now(world: &World, account: AccountId) -> Self {
        let book = world.book.lock();
        let gone = book.vanishing.gone.range((account, 0)..=(account, Uid::MAX));
        Must { gone: gone.map(|(_, uid)| *uid).collect() }
    }

    /// Whether a message was gone.
    pub fn is_gone(&self, uid: Uid) -> bool {
        self.gone.contains(&uid)
    }

    /// Checks one response.
    pub fn check(&self, world: &World, place: Place, answer: &Answer) {
        let mut wrong = Vec::new();
        for told in &answer.told {
            match told {
                Untagged::Fetch(message) if self.gone.contains(&message.uid) && !answer.is_stale() => {
                    wrong.push(format!("I6: UID {} was gone and is told again", message.uid));
                }
                Untagged::Vanished(uids) => {
                    let mut book = world.book.lock();
                    for uid in uids.iter() {
                        if !book.vanishing.is_doomed(place.account, uid) {
                            wrong.push(format!("I1: UID {uid} has vanished and nobody expunged it"));
                        }
                        book.vanishing.gone.insert((place.account, uid));
                    }
                }
                _ => {}
            }
        }
        wrong.into_iter().for_each(|wrong| place.violation(world, &wrong));
    }
}
