//! The address book "Directory": a user's colleagues as vCards. It is computed for each request and never stored, so
//! exports, backups and filters do not know it, and it has no history of changes.

use super::resource::hash_of;
use bytes::Bytes;
use model::mailbox::dav::{Resource, Stored};
use model::{BodyRef, hex};
use protocols_ical::content::{Component, Property};

/// An account or a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Colleague {
    pub name: Option<String>,
    pub address: String,
    pub is_list: bool,
}

/// The cards of one user's colleagues.
#[derive(Debug)]
pub struct Book {
    /// Sorted by name.
    cards: Vec<Stored>,
}

impl Colleague {
    /// A list is a plain card too: phones would show a group without members, to which nobody can write.
    fn card(&self) -> Stored {
        let uid = hex::encode(&hash_of(self.address.as_bytes()).0[..16]);
        let name = self.name.as_deref().unwrap_or(&self.address);
        let (given, family) = name.rsplit_once(' ').unwrap_or((name, ""));
        let [given, family] = [given, family].map(|part| Property::text("N", part));

        let properties = vec![
            Property::new("VERSION", "3.0"),
            Property::new("UID", &uid),
            Property::text("FN", name),
            Property::new("N", &format!("{};{};;;", family.value(), given.value())),
            Property::text("EMAIL", &self.address).with("TYPE", "INTERNET"),
        ];
        let bytes = Bytes::from(Component { properties, ..Component::new("VCARD") }.write());

        let resource = Resource {
            collection: String::new(),
            name: format!("{uid}.vcf"),
            uid: None,
            body: BodyRef { hash: hash_of(&bytes), size: bytes.len() as u64, inline: Some(bytes) },
            span: None,
            title: String::new(),
            is_generated: true,
            details: Bytes::new(),
        };
        Stored { id: uid.into_bytes(), changed: 0, resource }
    }
}

impl Book {
    pub fn of(colleagues: &[Colleague]) -> Book {
        let mut cards = Vec::from_iter(colleagues.iter().map(Colleague::card));
        cards.sort_by(|one, other| one.resource.name.cmp(&other.resource.name));
        Book { cards }
    }

    /// Differs when any card does, and is the same on all nodes.
    pub(super) fn version(&self) -> u64 {
        let hashes = Vec::from_iter(self.cards.iter().flat_map(|card| card.resource.body.hash.0));
        u64::from_be_bytes(hash_of(&hashes).0.first_chunk().copied().unwrap_or_default())
    }

    pub(super) fn by_name(&self, name: &str) -> Option<&Stored> {
        self.cards.get(self.cards.binary_search_by_key(&name, |card| card.resource.name.as_str()).ok()?)
    }

    /// The cards whose names follow `name`.
    pub(super) fn after(&self, name: &str) -> &[Stored] {
        self.cards.split_at(self.cards.partition_point(|card| card.resource.name.as_str() <= name)).1
    }
}
