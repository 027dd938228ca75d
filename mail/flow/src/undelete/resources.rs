//! What a listing and a filter know of a retained event or contact: its kind, its title and its collection. Blocks.

use super::filter::Found;
use crate::limits::undelete::LISTED_CHARACTERS_MAX;
use mail_api::undelete::{DeletedKind, DeletedMessage};
use mail_core::time::rfc3339;
use model::mailbox::dav::{self, Version};
use model::mailbox::journal::Kind;
use model::mailbox::object;
use model::mailbox::retained::{self, Item, first_id_at};
use model::{AccountId, Read, ReadError};
use protocols_dav::Service;
use protocols_jmap::contacts::name_and_book;
use serde_json::Value;
use std::collections::BTreeMap;
use std::ops::ControlFlow;

/// A calendar is among the events, and an address book among the contacts.
pub fn kind_of(item: &Item) -> DeletedKind {
    match item {
        Item::Resource { kind: Kind::EVENT, .. } | Item::Object { kind: Kind::CALENDAR, .. } => DeletedKind::Events,
        Item::Resource { .. } | Item::Object { kind: Kind::ADDRESS_BOOK | Kind::CONTACT_CARD, .. } => {
            DeletedKind::Contacts
        }
        Item::Message { .. } | Item::Folder | Item::Object { .. } => DeletedKind::Mail,
    }
}

/// Whether it is an event or a contact.
pub fn is_resource(item: &Item) -> bool {
    Version::of(item).is_some()
}

/// The events and contacts among the items.
pub fn describe(rows: &dyn Read, account: AccountId, found: &Found) -> Result<Vec<DeletedMessage>, ReadError> {
    let (mut collections, mut listed) = (Collections::new(rows, account), Vec::new());
    for (id, retained) in &found.items {
        let (title, size) = match &retained.item {
            Item::Resource { card: Some(card), resource, .. } => (name_and_book(card).0, resource.body.size),
            Item::Resource { resource, .. } => (resource.title.clone(), resource.body.size),
            Item::Object { kind: Kind::CONTACT_CARD, value, .. } => (name_and_book(value).0, value.len() as u64),
            Item::Message { .. } | Item::Folder | Item::Object { .. } => continue,
        };
        listed.push(DeletedMessage {
            id: id.to_hex(),
            deleted: rfc3339(id.millis()),
            folder: collections.of(&retained.item)?.map(|(_, name)| name).unwrap_or_default(),
            size,
            from: String::new(),
            subject: title.chars().take(LISTED_CHARACTERS_MAX).collect(),
        });
    }
    Ok(listed)
}

/// Finds the collections of an account's items, and remembers their names.
pub struct Collections<'a> {
    rows: &'a dyn Read,
    account: AccountId,
    names: BTreeMap<(Kind, String), String>,
}

impl<'a> Collections<'a> {
    pub fn new(rows: &'a dyn Read, account: AccountId) -> Self {
        Collections { rows, account, names: BTreeMap::new() }
    }

    /// The id and the name of the collection that the item is, or was in.
    pub fn of(&mut self, item: &Item) -> Result<Option<(String, String)>, ReadError> {
        let (id, name) = match item {
            Item::Resource { resource, collection_name, .. } => (resource.collection.clone(), collection_name.clone()),
            Item::Object { kind: Kind::CONTACT_CARD, value, .. } => (name_and_book(value).1, String::new()),
            Item::Object { kind: Kind::CALENDAR | Kind::ADDRESS_BOOK, id, value } => {
                (String::from_utf8_lossy(id).into_owned(), name_in(value).unwrap_or_default())
            }
            Item::Message { .. } | Item::Folder | Item::Object { .. } => return Ok(None),
        };
        if !name.is_empty() {
            return Ok(Some((id, name)));
        }
        let service = if kind_of(item) == DeletedKind::Events { Service::Calendars } else { Service::AddressBooks };
        let key = (service.collection_kind(), id);
        let name = match self.names.get(&key) {
            Some(name) => name.clone(),
            None => self.look_up(service, &key.1)?,
        };
        self.names.insert(key.clone(), name.clone());
        Ok(Some((key.1, name)))
    }

    fn look_up(&self, service: Service, id: &str) -> Result<String, ReadError> {
        let (rows, account, kind) = (self.rows, self.account, service.collection_kind());
        let mut value = object::object(rows, account, kind, id.as_bytes())?.map(|row| row.value);
        let is_default = id == service.default_id();
        if value.is_none() && !is_default {
            retained::visit(rows, account, first_id_at(0), &mut |_, retained| match retained.item {
                Item::Object { kind: of, id: own, value: found } if of == kind && own == id.as_bytes() => {
                    value = Some(found);
                    ControlFlow::Break(())
                }
                _ => ControlFlow::Continue(()),
            })?;
        }
        let restored = dav::collection(rows, account, service.resource_kind(), id)?.restored_name;
        let unnamed = match service {
            Service::Calendars if is_default => "Calendar",
            Service::AddressBooks if is_default => "Contacts",
            Service::Calendars | Service::AddressBooks => "Restored",
        };
        Ok(value.and_then(|value| name_in(&value)).or(restored).unwrap_or_else(|| unnamed.to_owned()))
    }
}

fn name_in(collection: &[u8]) -> Option<String> {
    serde_json::from_slice::<Value>(collection).ok()?.get("name")?.as_str().map(str::to_owned)
}
