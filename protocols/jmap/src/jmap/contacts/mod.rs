//! Contacts (RFC 9610): cards in JSContact's form (RFC 9553), which are all in the account's one address book.

pub(super) mod address_book;
mod check;
pub mod export;
pub(super) mod get;
pub mod import;
pub(super) mod query;
mod query_cache;
pub(super) mod set;

pub use query_cache::QueryCache;

use super::object::Members;
use crate::limits::contacts::CARDS_PER_READ;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectRow, objects};
use model::{AccountId, Read, ReadError, hex};
use sha2::{Digest, Sha256};

/// The id of the address book.
pub const ADDRESS_BOOK: &str = "contacts";

/// Bytes of a hash that are an id.
const ID_BYTES: usize = 16;

/// The id of the card with a `uid`. As it follows from the `uid`, no account has two cards with the same one (RFC 9610 section 3).
pub fn id_of(uid: &str) -> String {
    hex::encode(&Sha256::digest(uid)[..ID_BYTES])
}

/// The card in an object's row, without its id.
pub fn decode(row: &ObjectRow) -> Members {
    serde_json::from_slice(&row.value).unwrap_or_default()
}

/// Reads the rows of all cards of an account in the order of their ids, some at a time: with pictures they are large.
///
/// # Errors
/// When rows cannot be read.
pub fn each(from: &dyn Read, account: AccountId, mut visit: impl FnMut(String, ObjectRow)) -> Result<(), ReadError> {
    let mut after: Option<Vec<u8>> = None;
    loop {
        let rows = objects(from, account, Kind::CONTACT_CARD, after.as_deref(), CARDS_PER_READ)?;
        let Some((last, _)) = rows.last() else { return Ok(()) };
        after = Some(last.clone());
        rows.into_iter().for_each(|(id, row)| visit(String::from_utf8_lossy(&id).into_owned(), row));
    }
}
