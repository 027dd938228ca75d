//! What this crate needs of the account that owns a request's target. `mail` implements it.

use super::directory::Book;
use super::error::Error;
use bytes::Bytes;
use model::mailbox::dav::Condition;
use model::mailbox::object::ObjectChanges;
use model::{AccountId, BodyRef, Read};

/// One account at one moment.
pub trait Store {
    fn account(&self) -> AccountId;

    fn rows(&self) -> &dyn Read;

    /// The bytes of a body: those inside it, or its verified file.
    fn content(&self, body: &BodyRef) -> Result<Bytes, Error>;

    /// Unpredictable: secret links are made of it.
    fn random(&self) -> [u8; 16];

    /// Bytes left in the quota; `None` without a quota.
    fn room(&self) -> Result<Option<u64>, Error>;

    /// The JSContact of a vCard in the book with the id `book`. `existing` is the id of the card that it replaces.
    fn mirror(&self, book: &str, existing: Option<&[u8]>, vcard: &[u8]) -> Result<Mirror, Error>;

    /// A vCard in version 4.0 or 3.0; `None` if it cannot be converted.
    fn convert(&self, vcard: &[u8], is_version_4: bool) -> Option<Vec<u8>>;

    /// Whether the account may send from an address that its principal does not list, such as a masked one.
    fn may_send_as(&self, _address: &str) -> Result<bool, Error> {
        Ok(false)
    }

    /// The account's colleagues; `None` if it has no such book.
    fn directory(&self) -> Result<Option<&Book>, Error> {
        Ok(None)
    }
}

/// An account of which only collections are listed. Nothing may be planned on it.
pub(super) struct RowsOnly<'a>(pub &'a dyn Read, pub AccountId);

impl Store for RowsOnly<'_> {
    fn account(&self) -> AccountId {
        self.1
    }

    fn rows(&self) -> &dyn Read {
        self.0
    }

    fn content(&self, _: &BodyRef) -> Result<Bytes, Error> {
        Err(Error::Unavailable)
    }

    fn random(&self) -> [u8; 16] {
        [0; 16]
    }

    fn room(&self) -> Result<Option<u64>, Error> {
        Err(Error::Unavailable)
    }

    fn mirror(&self, _: &str, _: Option<&[u8]>, _: &[u8]) -> Result<Mirror, Error> {
        Err(Error::Unavailable)
    }

    fn convert(&self, _: &[u8], _: bool) -> Option<Vec<u8>> {
        None
    }
}

/// The change of a `CONTACT_CARD` that commits together with its vCard.
#[derive(Clone, Debug)]
pub struct Mirror {
    /// Of both the card and the vCard.
    pub id: Vec<u8>,
    pub changes: ObjectChanges,
    pub conditions: Vec<Condition>,
    /// The hash of the card's value.
    pub details: Bytes,
    pub title: String,
}
