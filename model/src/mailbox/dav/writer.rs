//! Stores and removes single resources, and keeps cards and collections in step with them.

use super::index::{self, Index, Row};
use super::{Member, Resource, view};
use crate::ids::AccountId;
use crate::limits::{
    INLINE_BODY_BYTES_MAX, OBJECT_ID_BYTES_MAX, RESOURCE_BYTES_PER_KIND_MAX, RESOURCE_DETAILS_BYTES_MAX,
    RESOURCE_NAME_BYTES_MAX, RESOURCES_PER_KIND_MAX,
};
use crate::mailbox::index::AccountIndex;
use crate::mailbox::journal::{Journal, Kind, Logged};
use crate::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use crate::mailbox::owner::Owner;
use crate::mailbox::retained::{Cause, Item, Retainer};
use crate::mailbox::{Place, Rules};
use crate::outcome::{Change, Outcome, Touch};
use crate::overlay::Overlay;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};

/// Changes the resources of one account. Each change takes a MODSEQ of its own.
pub struct Writer<'a> {
    pub txn: &'a mut dyn Txn,
    pub place: Place,
    pub account: AccountId,
    /// The entry's only one: it also numbers the holds of files.
    pub retainer: &'a mut Retainer,
    pub outcome: &'a mut Outcome,
}

/// Runs `change` with the writer of an entry that retains nothing else.
pub fn with<T>(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    outcome: &mut Outcome,
    change: impl FnOnce(&mut Writer<'_>) -> T,
) -> T {
    let mut retainer = Retainer::new(place, account);
    change(&mut Writer { txn, place, account, retainer: &mut retainer, outcome })
}

/// Why a change has ended halfway. Only [`Writer::atomically`] undoes it.
pub(super) enum Stop {
    Refused(Refusal),
    Failed(ReadError),
}

impl From<Refusal> for Stop {
    fn from(refusal: Refusal) -> Self {
        Stop::Refused(refusal)
    }
}

impl From<ReadError> for Stop {
    fn from(error: ReadError) -> Self {
        Stop::Failed(error)
    }
}

pub(super) fn ensure(holds: bool, otherwise: Refusal) -> Result<(), Stop> {
    if holds { Ok(()) } else { Err(otherwise.into()) }
}

/// Succeeds if every change of a batch of objects was done.
pub(super) fn all_done(reply: Reply) -> Result<(), Stop> {
    match reply {
        Reply::Objects { results, .. } => match results.iter().find(|result| **result != ObjectResult::Done) {
            None => Ok(()),
            Some(ObjectResult::Exists | ObjectResult::NotFound | ObjectResult::Stale) => Err(Refusal::Stale.into()),
            Some(_) => Err(Refusal::Limit.into()),
        },
        Reply::Refused(refusal) => Err(refusal.into()),
        _ => Err(Refusal::Invalid.into()),
    }
}

fn destroyed(batch: &ObjectChanges) -> impl Iterator<Item = (usize, &[u8])> {
    let all = batch.changes.iter().enumerate();
    all.filter(|(_, change)| change.action == ObjectAction::Destroy).map(|(at, change)| (at, change.id.as_slice()))
}

impl Writer<'_> {
    /// Carries out `MailboxCommand::Objects`. Resources exist only from format 19 on, so earlier replicas agree (I3).
    pub fn objects(&mut self, batch: &ObjectChanges) -> Result<Reply, ReadError> {
        if self.orphans_members(batch)? {
            return Ok(Reply::Refused(Refusal::Stale));
        }
        self.change_objects(batch)
    }

    /// Whether a collection that the batch destroys has members.
    pub(super) fn orphans_members(&self, batch: &ObjectChanges) -> Result<bool, ReadError> {
        let index = match batch.kind {
            Kind::ADDRESS_BOOK => self.index(Kind::VCARD),
            Kind::CALENDAR => self.index(Kind::EVENT),
            _ => return Ok(false),
        };
        for id in destroyed(batch).filter_map(|(_, id)| std::str::from_utf8(id).ok()) {
            if index.collection(&*self.txn, id)?.members.count > 0 {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// A card that is destroyed takes its vCard with it, and both are retained. So is a collection.
    pub(super) fn change_objects(&mut self, batch: &ObjectChanges) -> Result<Reply, ReadError> {
        let (kind, mut items) = (batch.kind, Vec::new());
        if batch.destroys_content() {
            for (at, id) in destroyed(batch) {
                let item = if kind == Kind::CONTACT_CARD {
                    view::item(&*self.txn, self.account, Kind::VCARD, id)?
                } else {
                    let row = object::object(&*self.txn, self.account, kind, id)?;
                    row.map(|row| Item::Object { kind, id: id.to_vec(), value: row.value })
                };
                items.extend(item.map(|item| (at, id, item)));
            }
        }
        let reply = object::change(self.txn, self.place, self.account, batch, self.outcome)?;
        let Reply::Objects { results, .. } = &reply else { return Ok(reply) };
        for (_, id, item) in items.into_iter().filter(|(at, ..)| results.get(*at) == Some(&ObjectResult::Done)) {
            let has_vcard = kind == Kind::CONTACT_CARD && self.delete(Kind::VCARD, id)?;
            if has_vcard || self.place.rules >= Rules::Format19 {
                self.retain(Cause::Expunged, item);
            }
        }
        Ok(reply)
    }

    /// Keeps the effects of `change` only if it succeeds.
    pub(super) fn atomically<T>(
        &mut self,
        change: impl FnOnce(&mut Writer<'_>) -> Result<T, Stop>,
    ) -> Result<Result<T, Refusal>, ReadError> {
        let (mut overlay, mut outcome) = (Overlay::new(&*self.txn), Outcome::default());
        let (place, account, retainer) = (self.place, self.account, &mut *self.retainer);
        let result = match change(&mut Writer { txn: &mut overlay, place, account, retainer, outcome: &mut outcome }) {
            Ok(result) => result,
            Err(Stop::Refused(refusal)) => return Ok(Err(refusal)),
            Err(Stop::Failed(error)) => return Err(error),
        };
        let writes = overlay.into_writes();
        writes.commit(self.txn);
        self.outcome.touched.append(&mut outcome.touched);
        outcome.changes.into_iter().for_each(|change| self.announce(change));
        Ok(Ok(result))
    }

    pub(super) fn index(&self, kind: Kind) -> Index {
        Index { account: self.account, kind }
    }

    /// Creates, replaces or moves a resource.
    pub(super) fn put(&mut self, kind: Kind, id: &[u8], resource: Resource) -> Result<(), Stop> {
        let Resource { collection, name, uid, body, details, .. } = &resource;
        let is_id = |id: &[u8]| (1..=OBJECT_ID_BYTES_MAX).contains(&id.len());
        ensure(is_id(id) && is_id(collection.as_bytes()) && !name.is_empty(), Refusal::Invalid)?;
        ensure(name.len() <= RESOURCE_NAME_BYTES_MAX && details.len() <= RESOURCE_DETAILS_BYTES_MAX, Refusal::Limit)?;
        ensure(body.inline.as_ref().is_none_or(|bytes| bytes.len() <= INLINE_BODY_BYTES_MAX), Refusal::Limit)?;
        let index = self.index(kind);
        let named = index::get::<Member>(&*self.txn, &index.name_key(collection, name))?;
        ensure(named.is_none_or(|member| member.id == id), Refusal::Stale)?;
        if let Some(uid) = uid {
            let other = index::get::<Vec<u8>>(&*self.txn, &index.uid_key(collection, *uid))?;
            ensure(other.is_none_or(|other| other == id), Refusal::Stale)?;
        }
        let old = index.row(&*self.txn, id)?;
        let (all, old_size) = (Journal::open(&*self.txn, self.account, kind)?.row, size_of_body(old.as_ref()));
        let bytes = all.bytes.saturating_sub(old_size).saturating_add(body.size);
        ensure(old.is_some() || all.count < RESOURCES_PER_KIND_MAX, Refusal::Limit)?;
        ensure(body.size <= old_size || bytes <= RESOURCE_BYTES_PER_KIND_MAX, Refusal::Limit)?;
        Ok(self.write(kind, id, old, Some(resource))?)
    }

    /// Removes a resource, and a vCard's card. Returns them as one item.
    pub(super) fn remove(&mut self, kind: Kind, id: &[u8]) -> Result<Item, Stop> {
        let item = view::item(&*self.txn, self.account, kind, id)?.ok_or(Refusal::Stale)?;
        ensure(self.delete(kind, id)?, Refusal::Stale)?;
        if matches!(item, Item::Resource { card: Some(_), .. }) {
            self.change_card(id, ObjectAction::Destroy)?;
        }
        Ok(item)
    }

    /// Changes a card without regard to its vCard.
    pub(super) fn change_card(&mut self, id: &[u8], action: ObjectAction) -> Result<(), Stop> {
        let changes = vec![ObjectChange { id: id.to_vec(), action }];
        let batch = ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes };
        all_done(object::change(self.txn, self.place, self.account, &batch, self.outcome)?)
    }

    /// Does nothing unless the entry's rules retain, or for a scheduling message.
    pub(super) fn retain(&mut self, cause: Cause, item: Item) {
        if self.place.rules.retains() && !matches!(item, Item::Resource { kind: Kind::ITIP, .. }) {
            self.retainer.item(self.txn, cause, item, self.outcome);
        }
    }

    /// Returns whether the resource existed.
    fn delete(&mut self, kind: Kind, id: &[u8]) -> Result<bool, ReadError> {
        let Some(old) = self.index(kind).row(&*self.txn, id)? else { return Ok(false) };
        self.write(kind, id, Some(old), None).map(|()| true)
    }

    /// Every file gets a new hold, so that a name on disk never changes its body.
    fn write(&mut self, kind: Kind, id: &[u8], old: Option<Row>, new: Option<Resource>) -> Result<(), ReadError> {
        let Some(mut owner) = Owner::open(&*self.txn, self.account)? else { return Ok(()) };
        owner.row_mut().index.get_or_insert_with(AccountIndex::unfinished);
        let (now, file_index) = (owner.modseq().unwrap_or_default(), self.place.index);
        let (created, before) = old.as_ref().map_or((now, 0), |old| (old.created, old.changed));
        let hold = new.as_ref().and_then(Resource::file).map(|_| self.retainer.next_id());
        let new = new.map(|resource| Row { created, changed: now, resource, file_index, hold });
        let (old, new) = (old.as_ref(), new.as_ref());
        self.index(kind).replace(self.txn, (id, now), old, new)?;
        let mut journal = Journal::open(&*self.txn, self.account, kind)?;
        let all = &mut journal.row;
        all.count = all.count.saturating_sub(u64::from(old.is_some())) + u64::from(new.is_some());
        all.bytes = all.bytes.saturating_sub(size_of_body(old)).saturating_add(size_of_body(new));
        journal.log(self.txn, (now, before), id, &Logged { created, is_destroyed: new.is_none() });
        journal.finish(self.txn)?;
        owner.finish(self.txn)?;
        self.outcome.touched.extend(old.and_then(|old| old.hold).into_iter().chain(hold).map(Touch::Queue));
        self.announce(Change::Objects(self.account, kind));
        Ok(())
    }

    fn announce(&mut self, change: Change) {
        if !self.outcome.changes.contains(&change) {
            self.outcome.changes.push(change);
        }
    }
}

fn size_of_body(row: Option<&Row>) -> u64 {
    row.map_or(0, |row| row.resource.body.size)
}
