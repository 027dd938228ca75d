//! Resources on their way out of a removed account, and back from the retained items or a replaced replica.

use super::writer::{Stop, Writer, ensure};
use super::{Resource, Stored, Version, view};
use crate::ids::ModSeq;
use crate::key;
use crate::kinds::Kind;
use crate::mailbox::object::{self, ObjectAction};
use crate::mailbox::retained::{Cause, Item};
use crate::outcome::Touch;
use crate::reply::Refusal;
use crate::txn::ReadError;
use bytes::Bytes;

/// The display name of a calendar that takes events in place of a shared one.
const SUBSTITUTE: &str = "Salvaged";

impl Writer<'_> {
    /// Retains and deletes the row of a removed account under `key`, if it is a resource or a vCard's card. The reaper
    /// deletes the index by itself.
    pub fn reap(&mut self, key: &[u8]) -> Result<(), ReadError> {
        let account = self.account;
        let id_of = |kind| Some((kind, key.strip_prefix(key::object(account, kind, &[]).as_slice())?));
        let Some((kind, id)) = [Kind::CONTACT_CARD, Kind::EVENT, Kind::VCARD, Kind::ITIP].into_iter().find_map(id_of)
        else {
            return Ok(());
        };
        let kind = if kind == Kind::CONTACT_CARD { Kind::VCARD } else { kind };
        let Some(row) = self.index(kind).row(&*self.txn, id)? else { return Ok(()) };
        if let Some(item) = view::item(&*self.txn, account, kind, id)? {
            self.retain(Cause::AccountRemoved, item);
        }
        self.txn.delete(key);
        self.txn.delete(&key::object(account, kind, id));
        if let Some(hold) = row.hold {
            self.txn.delete(&key::resource_file(hold));
            self.outcome.touched.push(Touch::Queue(hold));
        }
        Ok(())
    }

    /// Puts a resource or a card back, and returns whether the retained item has nothing more to give.
    ///
    /// With `shared_until`, it enters no collection that may have been shared after that MODSEQ: an event goes into a
    /// calendar of its own instead, and a card stays out.
    pub fn restore(&mut self, item: &Item, shared_until: Option<ModSeq>) -> Result<bool, ReadError> {
        Ok(self.atomically(|writer| writer.put_back(item, shared_until))?.unwrap_or(false))
    }

    /// Carries out [`crate::mailbox::salvage::Salvaged::Resource`]. What cannot return is retained.
    pub fn salvage(
        &mut self,
        item: &Item,
        is_deleted: bool,
        replaces: Option<ModSeq>,
        shared_until: ModSeq,
    ) -> Result<(), ReadError> {
        let Some(version) = Version::of(item).filter(|version| version.kind.is_resource()) else { return Ok(()) };
        let Version { kind, id, .. } = version;
        // Another node may have returned it.
        if view::item(&*self.txn, self.account, kind, id)?.is_some_and(|present| version.is_in(&present)) {
            return Ok(());
        }
        let returned = self.atomically(|writer| {
            ensure(!is_deleted, Refusal::Cannot)?;
            if view::resource(&*writer.txn, writer.account, kind, id)?.is_some_and(|it| Some(it.changed) == replaces) {
                ensure(writer.shared_after(shared_until)?.is_none(), Refusal::Cannot)?;
                let older = writer.remove(kind, id)?;
                writer.retainer.item(writer.txn, Cause::Superseded, older, writer.outcome);
            }
            ensure(writer.put_back(item, Some(shared_until))?, Refusal::Exists)
        })?;
        if returned.is_err() {
            let mut item = item.clone();
            if let Item::Resource { file_index, .. } = &mut item {
                *file_index = self.place.index;
            }
            self.retainer.item(self.txn, Cause::Expunged, item, self.outcome);
        }
        Ok(())
    }

    fn put_back(&mut self, item: &Item, shared_until: Option<ModSeq>) -> Result<bool, Stop> {
        let shared = shared_until.map_or(Ok(None), |until| self.shared_after(until))?;
        match item {
            Item::Resource { kind: Kind::EVENT, id, resource, collection_name, .. } => {
                self.event(id, resource.clone(), collection_name, shared).map(|()| true)
            }
            Item::Resource { kind: Kind::VCARD, id, resource, card, collection_name, .. } if shared.is_none() => {
                self.card(id, card.as_ref(), Some((resource, collection_name)))
            }
            Item::Object { kind: Kind::CONTACT_CARD, id, value } if shared.is_none() => {
                self.card(id, Some(value), None)
            }
            _ => Ok(false),
        }
    }

    fn event(&mut self, id: &[u8], mut event: Resource, name: &str, shared: Option<ModSeq>) -> Result<(), Stop> {
        let present = view::resource(&*self.txn, self.account, Kind::EVENT, id)?;
        ensure(present.as_ref().is_none_or(|it| it.resource.uid != event.uid), Refusal::Exists)?;
        if let Some(uid) = event.uid {
            let twin = view::by_uid(&*self.txn, self.account, Kind::EVENT, &event.collection, uid)?;
            ensure(twin.is_none(), Refusal::Exists)?;
        }
        let id = if present.is_some() { self.retainer.next_id().to_hex().into_bytes() } else { id.to_vec() };
        // Nobody has shared this one: that would have been a later change of sharing.
        if let Some(latest) = shared {
            event.collection = format!("salvaged-{latest:x}");
        }
        self.insert(Kind::EVENT, &id, event, if shared.is_some() { SUBSTITUTE } else { name })
    }

    /// A card that is present stays as it is, and the mirror patches a restored vCard to match it.
    fn card(&mut self, id: &[u8], card: Option<&Bytes>, vcard: Option<(&Resource, &String)>) -> Result<bool, Stop> {
        let present = object::object(&*self.txn, self.account, Kind::CONTACT_CARD, id)?.map(|row| row.value);
        let is_back = card.zip(present.as_ref()).is_none_or(|(card, present)| card == present);
        if let Some((vcard, name)) = vcard.filter(|(vcard, _)| !vcard.is_generated || present.is_none()) {
            let old = view::resource(&*self.txn, self.account, Kind::VCARD, id)?;
            ensure(old.is_none_or(|Stored { resource, .. }| resource.is_generated), Refusal::Exists)?;
            self.insert(Kind::VCARD, id, vcard.clone(), name)?;
        }
        if let Some(card) = card.filter(|_| present.is_none()) {
            self.change_card(id, ObjectAction::Create(card.clone()))?;
        }
        Ok(is_back)
    }

    /// Takes a new name if another resource has its own.
    fn insert(&mut self, kind: Kind, id: &[u8], mut resource: Resource, collection_name: &str) -> Result<(), Stop> {
        let (collections, extension) =
            if kind == Kind::VCARD { (Kind::ADDRESS_BOOK, "vcf") } else { (Kind::CALENDAR, "ics") };
        let collection = resource.collection.clone();
        if view::by_name(&*self.txn, self.account, kind, &collection, &resource.name)?.is_some_and(|it| it.id != id) {
            resource.name = format!("{}.{extension}", self.retainer.next_id());
        }
        self.put(kind, id, resource)?;
        let has_object = object::object(&*self.txn, self.account, collections, collection.as_bytes())?.is_some();
        if !has_object && !collection_name.is_empty() {
            let name = Some(collection_name.to_owned());
            self.index(kind).change_collection(self.txn, &collection, |members| members.restored_name = name)?;
        }
        Ok(())
    }

    /// The MODSEQ of the latest change of sharing, if that is above `until`.
    fn shared_after(&self, until: ModSeq) -> Result<Option<ModSeq>, ReadError> {
        let all = object::objects(&*self.txn, self.account, Kind::DAV_SHARING, None, usize::MAX)?;
        Ok(all.iter().map(|(_, row)| row.changed).max().filter(|latest| *latest > until))
    }
}
