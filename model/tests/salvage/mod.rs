//! Two histories of one group: what only the loser has, and putting it back.

mod deliveries;
mod directory;
mod mailbox;
mod queue;
mod resources;
mod rights;

use crate::common::{ANN, Group, body, retaining, to};
use model::mailbox::salvage::Salvaged;
use model::mailbox::{MailboxCommand, StoreMode, row, twin};
use model::salvage::{Comparison, Lost, Owner};
use model::{BodyRef, Flags, OperationId, UidSet};

fn deliver(shard: &mut Group, n: u8) {
    shard.mailbox(MailboxCommand::Deliver { message: OperationId([n; 16]), body: body(n), recipients: vec![to(ANN)] });
}

fn expunge(shard: &mut Group, uid: u32) {
    let folder = shard.folder("INBOX");
    shard.mailbox(MailboxCommand::Store {
        account: ANN,
        folder,
        uids: UidSet::range(uid, uid),
        mode: StoreMode::Add,
        flags: Flags::DELETED,
        keywords: Vec::new(),
        unchanged_since: None,
    });
    shard.apply(retaining(MailboxCommand::Expunge { account: ANN, folder, uids: None }));
}

/// The other side, whose later operations have other ids, and the index of the fork.
fn fork(shard: &Group) -> (Group, Option<u64>) {
    let mut other = shard.clone();
    other.index += 100;
    (other, Some(shard.index + 1))
}

fn lost(loser: &Group, winner: &Group, fork: Option<u64>) -> Vec<Lost> {
    let mut all = Vec::new();
    let mut sink = |lost| {
        all.push(lost);
        Ok(())
    };
    Comparison { group: loser.group, loser: &loser.rows, winner: &winner.rows, fork }.lost(&mut sink).unwrap();
    all
}

fn bodies(shard: &Group, name: &str) -> Vec<u8> {
    let message = |uid| row::message(&shard.rows, ANN, shard.folder(name), uid).unwrap().unwrap();
    shard.uids(name).into_iter().map(|uid| message(uid).hash.0[0]).collect()
}

fn put_back(loser: &Group, winner: &mut Group, fork: Option<u64>) {
    lost(loser, winner, fork).iter().for_each(|found| put_back_one(winner, found));
}

/// As the job does. The bodies 1 and 2 stand for one message.
fn put_back_one(winner: &mut Group, found: &Lost) {
    let (Lost::Mailbox(Owner { id, .. }, item) | Lost::Reaped(id, item)) = found else { return };
    let mut item = item.clone();
    if let Salvaged::Message { message, unexamined, .. } = &mut item {
        let (own, rows) = (message.body.hash, &winner.rows);
        let is_same = |other: &BodyRef| other.hash == own || (own.0[0], other.hash.0[0]) == (1, 2);
        if twin::candidates(rows, *id, unexamined, &own).unwrap().iter().any(is_same) {
            return;
        }
        unexamined.retain(|delivery| !twin::is_stored(rows, *id, *delivery).unwrap());
    }
    winner.mailbox(MailboxCommand::Salvage { account: *id, item: item.into() });
}
