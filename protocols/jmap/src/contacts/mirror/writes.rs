//! Collects the cards and vCards of one transaction, within the limits of an entry and without clashes among them.

use super::{details_of, step, uid_key};
use crate::contacts::book_of;
use crate::limits::contacts::{CARDS_PER_TRANSACTION, VCARD_BYTES_PER_STEP};
use crate::object::Members;
use bytes::Bytes;
use model::limits::{INLINE_BODY_BYTES_MAX, OBJECT_BYTES_PER_ENTRY_MAX};
use model::mailbox::dav::{self, Resource, ResourceAction, ResourceChange, Stored, Transaction, UidKey};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::{AccountId, BodyHash, BodyRef, Read, ReadError};
use std::collections::BTreeSet;

pub struct Writes<'a> {
    pub rows: &'a dyn Read,
    pub account: AccountId,
    pub transaction: Transaction,
    cards: Vec<ObjectChange>,
    large: Vec<Bytes>,
    inline_bytes: usize,
    /// What this transaction takes, by book.
    names: BTreeSet<(String, String)>,
    uids: BTreeSet<(String, [u8; 16])>,
}

/// A vCard to be stored.
pub struct NewVcard<'a> {
    pub id: &'a [u8],
    pub replaces: Option<&'a Stored>,
    pub bytes: Bytes,
    /// From [`Writes::claim_uid`].
    pub uid: Option<UidKey>,
    pub is_generated: bool,
}

impl<'a> Writes<'a> {
    pub fn new(rows: &'a dyn Read, account: AccountId) -> Writes<'a> {
        let (cards, large, names, uids) = Default::default();
        Writes { rows, account, transaction: Transaction::default(), cards, large, inline_bytes: 0, names, uids }
    }

    /// Until it is, there is room for another card and its vCard.
    pub fn is_full(&self) -> bool {
        self.transaction.resources.len().max(self.cards.len()) >= CARDS_PER_TRANSACTION
            || self.inline_bytes > OBJECT_BYTES_PER_ENTRY_MAX / 2
            || self.large.iter().map(Bytes::len).sum::<usize>() > VCARD_BYTES_PER_STEP
    }

    pub fn fits_an_entry(&self) -> bool {
        self.inline_bytes <= OBJECT_BYTES_PER_ENTRY_MAX
    }

    /// `None` if another card of the book has this UID.
    pub fn claim_uid(&mut self, book: &str, id: &[u8], uid: &str) -> Result<Option<UidKey>, ReadError> {
        let key = uid_key(uid);
        let is_free = dav::by_uid(self.rows, self.account, Kind::VCARD, book, key)?.is_none_or(|other| other.id == id);
        Ok((is_free && self.uids.insert((book.to_owned(), key.0))).then_some(key))
    }

    fn claim_name(&mut self, book: &str, id: &[u8], old: Option<&Stored>) -> Result<String, ReadError> {
        let (stem, mut number) = (String::from_utf8_lossy(id), 1_u64);
        let mut name = old.map_or_else(|| format!("{stem}.vcf"), |old| old.resource.name.clone());
        while dav::by_name(self.rows, self.account, Kind::VCARD, book, &name)?.is_some_and(|other| other.id != id)
            || !self.names.insert((book.to_owned(), name.clone()))
        {
            number += 1;
            name = format!("{stem}-{number}.vcf");
        }
        Ok(name)
    }

    /// Stores it in the book of `card`, as the mirror of that card's `value`.
    pub fn put_vcard(&mut self, new: NewVcard<'_>, card: &Members, value: &[u8]) -> Result<(), ReadError> {
        let NewVcard { id, replaces, bytes, uid, is_generated } = new;
        let collection = book_of(card).to_owned();
        let name = self.claim_name(&collection, id, replaces)?;
        let (hash, size) = (BodyHash(*blake3::hash(&bytes).as_bytes()), bytes.len() as u64);
        let inline = (bytes.len() <= INLINE_BODY_BYTES_MAX).then(|| bytes.clone());
        if inline.is_some() {
            self.inline_bytes += bytes.len();
        } else {
            self.large.push(bytes);
        }
        let (body, title, details) = (BodyRef { hash, size, inline }, step::title(card), details_of(value));
        let resource = Resource { collection, name, uid, body, span: None, title, is_generated, details };
        self.change_vcard(id, replaces, ResourceAction::Put(resource));
        Ok(())
    }

    pub fn change_vcard(&mut self, id: &[u8], old: Option<&Stored>, action: ResourceAction) {
        let unchanged_since = old.map(|old| old.changed);
        self.transaction.resources.push(ResourceChange { kind: Kind::VCARD, id: id.to_vec(), unchanged_since, action });
    }

    pub fn change_card(&mut self, id: &[u8], action: ObjectAction) {
        if let ObjectAction::Create(value) | ObjectAction::Update { value, .. } = &action {
            self.inline_bytes += value.len();
        }
        self.cards.push(ObjectChange { id: id.to_vec(), action });
    }

    /// The transaction, and the bodies that must be staged for it.
    pub fn finish(mut self) -> (Transaction, Vec<Bytes>) {
        if !self.cards.is_empty() {
            let changes = ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes: self.cards };
            self.transaction.objects.push(changes);
        }
        (self.transaction, self.large)
    }
}
