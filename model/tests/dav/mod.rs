//! Resources of calendars and address books.

mod files;
mod naive;
mod sync;
mod transactions;

use crate::common::{ANN, Group};
use model::backup::{PROJECTED_TABLES, body_of, touch_of};
use model::mailbox::dav::{self, MemberChanges, ResourceChange, SyncPosition, Transaction};
use model::mailbox::journal::Kind;
use model::{Outcome, Refusal, Reply, Touch};
use std::collections::BTreeMap;

const EVENT: Kind = Kind::EVENT;
const VCARD: Kind = Kind::VCARD;
const STALE: Reply = Reply::Refused(Refusal::Stale);

fn of(resources: Vec<ResourceChange>) -> Transaction {
    Transaction { resources, ..Transaction::default() }
}

/// Asserts the refusal, and that nothing but its record has changed.
#[track_caller]
fn assert_refused(shard: &mut Group, transaction: Transaction, refusal: Refusal) {
    let rows = |shard: &Group| Vec::from_iter(shard.rows.rows().clone().into_iter().filter(|(key, _)| key[0] != b'O'));
    let before = rows(shard);
    assert_eq!(shard.transact(transaction), Outcome { reply: Reply::Refused(refusal), ..Outcome::default() });
    assert_eq!(rows(shard), before);
}

fn page(shard: &Group, collection: &str, since: Option<&SyncPosition>, count: usize) -> Option<MemberChanges> {
    dav::changes(&shard.rows, ANN, EVENT, collection, since, count).unwrap()
}

/// The names of files on a disk that follows only the touches, as storage does.
#[derive(Default)]
struct Disk(BTreeMap<Touch, u8>);

impl Disk {
    /// Returns the bodies that are held now, which must be those that a restore finds in the rows.
    fn follow(&mut self, outcome: Outcome, shard: &Group) -> Vec<u8> {
        let named = |touch: Touch| body_of(&shard.rows, &touch).unwrap().map(|(hash, _)| (touch, hash.0[0]));
        for touch in outcome.touched {
            self.0.remove(&touch);
            self.0.extend(named(touch));
        }
        let projected = shard.rows.rows().keys().filter(|key| PROJECTED_TABLES.contains(&key[0]));
        assert_eq!(self.0, BTreeMap::from_iter(projected.filter_map(|key| named(touch_of(key)?))));
        let mut bodies = Vec::from_iter(self.0.values().copied());
        bodies.sort_unstable();
        bodies
    }
}
