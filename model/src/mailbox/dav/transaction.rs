//! What one DAV request changes: the command, and its conditions.

use super::writer::{Stop, Writer, all_done, ensure};
use super::{Resource, view};
use crate::body::BodyRef;
use crate::ids::ModSeq;
use crate::limits::{
    RESOURCES_PER_ENTRY_MAX, RESTORED_NAME_CHARACTERS_MAX, TRANSACTION_CONDITIONS_MAX, TRANSACTION_OBJECTS_MAX,
};
use crate::mailbox::journal::{self, Kind};
use crate::mailbox::object::{self, ObjectChanges};
use crate::mailbox::owner::Owner;
use crate::mailbox::retained::{Cause, Item};
use crate::queue::{self, NewQueued};
use crate::reply::{Refusal, Reply};
use crate::txn::ReadError;
use faults::Fault;
use serde::{Deserialize, Serialize};

/// Changes of one account that apply entirely or not at all. The reply is `Done`, or a refusal: `Stale` if the
/// proposer must read and plan again, `Limit`, `NoAccount`, or `Invalid` for what no proposer should send.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Transaction {
    /// Checked before anything changes.
    pub conditions: Vec<Condition>,
    /// Every change must be done.
    pub objects: Vec<ObjectChanges>,
    /// Applied in order, after the objects.
    pub resources: Vec<ResourceChange>,
    /// Queued with the account as their submitter.
    pub messages: Vec<NewQueued>,
}

/// Something that the proposer has read, and that must still be so.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Condition {
    /// An object or a resource last changed at `changed`; with `None` it does not exist.
    Object { kind: Kind, id: Vec<u8>, changed: Option<ModSeq> },
    /// The state of a kind's journal.
    KindState { kind: Kind, state: ModSeq },
    /// [`super::CollectionState::state`]. `kind` is that of the collection's resources.
    Collection { kind: Kind, collection: String, state: ModSeq },
}

/// A change of one resource.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResourceChange {
    pub kind: Kind,
    /// The proposer chooses the id of a new resource.
    pub id: Vec<u8>,
    /// Must equal [`super::Stored::changed`]; with `None` the resource must not exist.
    pub unchanged_since: Option<ModSeq>,
    pub action: ResourceAction,
}

/// What happens to a resource.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[allow(clippy::large_enum_variant, reason = "most changes are puts")]
pub enum ResourceAction {
    /// Creates or replaces it. With another collection or name it is a move.
    Put(Resource),
    /// Removes it, and a vCard's [`Kind::CONTACT_CARD`] too. Both are retained for undelete.
    Remove {
        /// The display name, in case the collection is gone when the resource is restored.
        collection_name: String,
    },
    /// As `Remove`, but retains nothing.
    Replace,
}

impl Transaction {
    /// The bodies that become files. A resource's inline body stays in its row.
    pub fn bodies(&self) -> Vec<&BodyRef> {
        self.puts().filter_map(Resource::file).chain(self.messages.iter().map(|new| &new.body)).collect()
    }

    /// As [`Self::bodies`], with those that stay in rows, and without those that can be generated again.
    pub fn all_bodies(&self) -> Vec<&BodyRef> {
        let own = self.puts().filter(|resource| !resource.is_generated).map(|resource| &resource.body);
        own.chain(self.messages.iter().map(|new| &new.body)).collect()
    }

    /// Whether it removes something that can be retained.
    pub fn deletes(&self) -> bool {
        self.objects.iter().any(ObjectChanges::destroys_content)
            || self.resources.iter().any(|change| matches!(change.action, ResourceAction::Remove { .. }))
    }

    fn puts(&self) -> impl Iterator<Item = &Resource> {
        self.resources.iter().filter_map(|change| match &change.action {
            ResourceAction::Put(resource) => Some(resource),
            ResourceAction::Remove { .. } | ResourceAction::Replace => None,
        })
    }

    fn fits(&self) -> bool {
        self.conditions.len() <= TRANSACTION_CONDITIONS_MAX
            && self.objects.iter().map(|batch| batch.changes.len().max(1)).sum::<usize>() <= TRANSACTION_OBJECTS_MAX
            && self.resources.len() <= RESOURCES_PER_ENTRY_MAX
            && queue::fits(&self.messages)
    }
}

impl Writer<'_> {
    /// Carries out `MailboxCommand::Dav`.
    pub fn transact(&mut self, transaction: &Transaction) -> Result<Reply, ReadError> {
        Ok(self.atomically(|writer| writer.change_all(transaction))?.map_or_else(Reply::Refused, |()| Reply::Done))
    }

    fn change_all(&mut self, transaction: &Transaction) -> Result<(), Stop> {
        ensure(transaction.fits(), Refusal::Limit)?;
        ensure(Owner::open(&*self.txn, self.account)?.is_some(), Refusal::NoAccount)?;
        for condition in &transaction.conditions {
            ensure(self.holds(condition)?, Refusal::Stale)?;
        }
        for batch in &transaction.objects {
            all_done(self.change_objects(batch)?)?;
        }
        for change in &transaction.resources {
            self.change_resource(change)?;
        }
        // Only now, so that a collection can go with its last members.
        for batch in &transaction.objects {
            ensure(!self.orphans_members(batch)?, Refusal::Stale)?;
        }
        queue::submitter::put(self.txn, self.account, &transaction.messages);
        queue::enqueue(self.txn, &transaction.messages, self.outcome);
        Ok(())
    }

    fn holds(&self, condition: &Condition) -> Result<bool, ReadError> {
        Ok(match condition {
            Condition::Object { kind, id, changed } => self.changed(*kind, id)? == *changed,
            Condition::KindState { kind, state } => journal::kind(&*self.txn, self.account, *kind)?.state == *state,
            Condition::Collection { kind, collection, state } => {
                view::collection(&*self.txn, self.account, *kind, collection)?.state == *state
            }
        })
    }

    fn changed(&self, kind: Kind, id: &[u8]) -> Result<Option<ModSeq>, ReadError> {
        Ok(object::object(&*self.txn, self.account, kind, id)?.map(|row| row.changed))
    }

    fn change_resource(&mut self, change: &ResourceChange) -> Result<(), Stop> {
        let (kind, id) = (change.kind, change.id.as_slice());
        ensure(kind.is_resource(), Refusal::Invalid)?;
        let is_unchanged = self.changed(kind, id)? == change.unchanged_since;
        ensure(is_unchanged || faults::planted(Fault::DavIgnoresCondition), Refusal::Stale)?;
        match &change.action {
            ResourceAction::Put(resource) => self.put(kind, id, resource.clone()),
            ResourceAction::Replace => self.remove(kind, id).map(drop),
            ResourceAction::Remove { collection_name: name } => {
                let mut item = self.remove(kind, id)?;
                if let Item::Resource { collection_name, .. } = &mut item
                    && !name.is_empty()
                {
                    *collection_name = name.chars().take(RESTORED_NAME_CHARACTERS_MAX).collect();
                }
                self.retain(Cause::Expunged, item);
                Ok(())
            }
        }
    }
}
