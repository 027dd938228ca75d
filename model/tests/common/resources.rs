//! Events and cards of ann.

use super::{ANN, Group, body};
use model::mailbox::dav::{self, Resource, ResourceAction, ResourceChange, Span, Stored, Transaction, UidKey};
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::{MailboxCommand, Rules};
use model::{BodyRef, Command, Outcome, Reply};

/// With the UID and the inline body `n`.
pub fn resource(collection: &str, name: &str, n: u8) -> Resource {
    Resource {
        collection: collection.into(),
        name: name.into(),
        uid: Some(UidKey([n; 16])),
        body: body(n),
        span: Some(Span { start: -2, end: 3 }),
        title: "t".into(),
        is_generated: false,
        details: vec![4].into(),
    }
}

/// With the staged body `n` in place of its own.
pub fn with_file(resource: Resource, n: u8) -> Resource {
    Resource { body: BodyRef { inline: None, ..body(n) }, ..resource }
}

pub fn objects(kind: Kind, id: &str, action: ObjectAction) -> ObjectChanges {
    ObjectChanges { kind, if_in_state: None, changes: vec![ObjectChange { id: id.into(), action }] }
}

pub fn create(value: &str) -> ObjectAction {
    ObjectAction::Create(value.to_owned().into())
}

pub fn update(value: &str) -> ObjectAction {
    ObjectAction::Update { value: value.to_owned().into(), unchanged_since: None }
}

pub fn removal() -> ResourceAction {
    ResourceAction::Remove { collection_name: "Work".into() }
}

impl Group {
    /// Applies a command as a cluster with undelete on proposes it.
    pub fn run(&mut self, command: MailboxCommand) -> Outcome {
        self.apply(Command::MailboxBy(Rules::Retaining19, command))
    }

    pub fn transact(&mut self, transaction: Transaction) -> Outcome {
        self.run(MailboxCommand::Dav { account: ANN, transaction: transaction.into() })
    }

    pub fn change_object(&mut self, kind: Kind, id: &str, action: ObjectAction) -> Outcome {
        self.run(MailboxCommand::Objects { account: ANN, changes: objects(kind, id, action) })
    }

    pub fn stored(&self, kind: Kind, id: &str) -> Option<Stored> {
        dav::resource(&self.rows, ANN, kind, id.as_bytes()).unwrap()
    }

    /// The value of a card.
    pub fn card(&self, id: &str) -> Option<String> {
        let row = object::object(&self.rows, ANN, Kind::CONTACT_CARD, id.as_bytes()).unwrap();
        row.map(|row| String::from_utf8(row.value.into()).unwrap())
    }

    /// A change of the resource as it is now.
    pub fn planned(&self, kind: Kind, id: &str, action: ResourceAction) -> ResourceChange {
        ResourceChange { kind, id: id.into(), unchanged_since: self.stored(kind, id).map(|it| it.changed), action }
    }

    pub fn change_resource(&mut self, kind: Kind, id: &str, action: ResourceAction) -> Outcome {
        let resources = vec![self.planned(kind, id, action)];
        self.transact(Transaction { resources, ..Transaction::default() })
    }

    pub fn put_event(&mut self, id: &str, event: Resource) -> Reply {
        self.change_resource(Kind::EVENT, id, ResourceAction::Put(event)).reply
    }

    /// Stores a card with its vCard.
    pub fn put_card(&mut self, id: &str, value: &str, vcard: Resource) {
        let action = if self.card(id).is_some() { update(value) } else { create(value) };
        let objects = vec![objects(Kind::CONTACT_CARD, id, action)];
        let resources = vec![self.planned(Kind::VCARD, id, ResourceAction::Put(vcard))];
        assert_eq!(self.transact(Transaction { objects, resources, ..Transaction::default() }).reply, Reply::Done);
    }

    /// `name=body` of each member.
    pub fn listing(&self, kind: Kind, collection: &str) -> String {
        let members = dav::members(&self.rows, ANN, kind, collection, None, usize::MAX).unwrap();
        Vec::from_iter(members.iter().map(|it| format!("{}={}", it.name, it.hash.0[0]))).join(" ")
    }

    pub fn undelete(&mut self) -> Outcome {
        self.run(self.undelete_into(ANN))
    }
}
