//! What a restore does with each saved resource, on rows in memory.

use super::*;
use model::mailbox::dav::{Span, UidKey};
use model::mailbox::{MailboxCommand, Rules};
use model::memory::MemoryTxn;
use model::{BodyRef, Command, Entry, OperationId, Reply};

const ANN: AccountId = AccountId(7);

struct Shard {
    rows: MemoryTxn,
    index: u64,
}

/// With a file as its body.
fn resource(collection: &str, name: &str, uid: u8, body: u8) -> Resource {
    Resource {
        collection: collection.into(),
        name: name.into(),
        uid: Some(UidKey([uid; 16])),
        body: BodyRef { hash: BodyHash([body; 32]), size: 100_000, inline: None },
        span: Some(Span::ALL),
        title: String::new(),
        is_generated: false,
        details: Bytes::new(),
    }
}

impl Shard {
    fn new() -> Shard {
        let mut shard = Shard { rows: MemoryTxn::new(), index: 0 };
        shard.apply(MailboxCommand::CreateAccount { account: ANN, address: "ann@example.org".into() });
        shard
    }

    fn apply(&mut self, command: MailboxCommand) -> Reply {
        self.index += 1;
        let at = 1_000_000_000_000 + self.index;
        let command = Command::MailboxBy(Rules::Format19, command);
        let entry = Entry { operation: OperationId::new(at, [0; 10]), proposed_at: at, command };
        model::apply(&mut self.rows, GroupId(1), self.index, &entry).unwrap().reply
    }

    fn commit(&mut self, transaction: Transaction) {
        assert_eq!(self.apply(MailboxCommand::Dav { account: ANN, transaction: transaction.into() }), Reply::Done);
    }

    /// With a `card`, it is a vCard.
    fn put(&mut self, id: &str, resource: Resource, card: Option<&'static str>) {
        let (mut batch, kind) = (Batch::default(), if card.is_some() { Kind::VCARD } else { Kind::EVENT });
        let new = Restored { id: id.into(), resource, replaces: None, card: card.map(Bytes::from), condition: None };
        batch.add(kind, new, &BTreeSet::new());
        self.commit(batch.transaction);
    }

    /// Returns the number of restored resources in each transaction.
    fn restore(&mut self, saved: &Shard, kind: Kind, lost: &[u8]) -> Vec<u64> {
        let all = object::objects(&saved.rows, ANN, kind, None, usize::MAX).unwrap();
        let ids = Vec::from_iter(all.into_iter().map(|(id, _)| (kind, id)));
        let lost = BTreeSet::from_iter(lost.iter().map(|body| BodyHash([*body; 32])));
        let (mut rest, mut counts) = (ids.as_slice(), Vec::new());
        while !rest.is_empty() {
            let comparison = Comparison::new((&saved.rows, ANN), (&self.rows, ANN)).unwrap();
            let (batch, later) = comparison.batch(rest, &lost).unwrap();
            counts.push(batch.events + batch.contacts);
            self.commit(batch.transaction);
            rest = later;
        }
        counts
    }

    fn bodies(&self, kind: Kind, collection: &str) -> Vec<u8> {
        let members = dav::members(&self.rows, ANN, kind, collection, None, usize::MAX).unwrap();
        BTreeSet::from_iter(members.iter().map(|member| member.hash.0[0])).into_iter().collect()
    }

    fn card(&self, id: &str) -> Option<Bytes> {
        object::object(&self.rows, ANN, Kind::CONTACT_CARD, id.as_bytes()).unwrap().map(|row| row.value)
    }
}

#[test]
fn an_event_returns_once_unless_the_account_has_its_uid() {
    let (mut saved, mut current) = (Shard::new(), Shard::new());
    for (id, n) in [("lacking", 1), ("edited", 2), ("name", 3), ("id", 4), ("moved", 5), ("copied", 6)] {
        saved.put(id, resource("a", id, n, n), None);
    }
    saved.put("copy", resource("b", "copy", 6, 6), None);
    current.put("copy", resource("b", "copy", 6, 6), None);
    current.put("edited", resource("a", "edited", 2, 12), None);
    current.put("other", resource("a", "name", 13, 13), None);
    current.put("id", resource("a", "id", 14, 14), None);
    current.put("new", resource("b", "moved", 5, 5), None);
    assert_eq!([current.restore(&saved, Kind::EVENT, &[]), current.restore(&saved, Kind::EVENT, &[])], [[4], [0]]);
    assert_eq!(current.bodies(Kind::EVENT, "a"), [1, 3, 4, 6, 12, 13, 14]);
    let comparison = Comparison::new((&saved.rows, ANN), (&current.rows, ANN)).unwrap();
    let decide = |id: &str| {
        let stored = dav::resource(&saved.rows, ANN, Kind::EVENT, id.as_bytes()).unwrap().unwrap();
        comparison.decide(Kind::EVENT, stored).unwrap()
    };
    assert!(matches!([decide("edited"), decide("moved")], [Decision::Kept, Decision::Present]));
}

#[test]
fn a_vcard_returns_with_its_card_and_replaces_only_a_generated_one() {
    let (mut saved, mut current) = (Shard::new(), Shard::new());
    for (id, n) in [("lacking", 1), ("generated", 2), ("own", 3), ("lost", 4), ("twin", 5)] {
        saved.put(id, resource("a", id, n, n), Some("saved"));
    }
    current.put("generated", Resource { is_generated: true, ..resource("a", "g", 2, 12) }, Some("edited"));
    current.put("own", resource("a", "own", 3, 13), Some("edited"));
    current.put("other", resource("a", "other", 5, 15), Some("edited"));
    assert_eq!([current.restore(&saved, Kind::VCARD, &[4]), current.restore(&saved, Kind::VCARD, &[4])], [[3], [0]]);
    assert_eq!(current.bodies(Kind::VCARD, "a"), [1, 2, 13, 15]);
    let cards = ["lacking", "generated", "own", "lost", "twin"].map(|id| current.card(id).unwrap_or_default());
    assert_eq!(cards, ["saved", "edited", "edited", "saved", ""]);
}

#[test]
fn a_transaction_has_a_bounded_number_of_resources() {
    let (mut saved, mut current) = (Shard::new(), Shard::new());
    for uid in 0..=u8::MAX {
        saved.put(&uid.to_string(), resource("a", &uid.to_string(), uid, 1), Some("card"));
    }
    assert_eq!(current.restore(&saved, Kind::VCARD, &[]), [250, 6]);
}
