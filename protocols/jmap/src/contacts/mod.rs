//! Contacts (RFC 9610): cards in JSContact's form (RFC 9553), each in one of the account's address books.

pub(super) mod address_book;
mod check;
pub(super) mod colleague;
pub mod export;
pub(super) mod get;
pub mod import;
pub mod mirror;
pub(super) mod query;
pub(super) mod set;
mod with_vcards;

pub use query::QueryCache;

use super::compose::{Composition, Piece};
use super::error::MethodError;
use super::exchange::{Created, Done, Outcome, Step, Work};
use super::object::Members;
use super::store::Store;
use crate::limits::contacts::CARDS_PER_READ;
use bytes::Bytes;
use model::mailbox::MailboxCommand;
use model::mailbox::dav::Transaction;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectRow, objects};
use model::{AccountId, ModSeq, Read, ReadError, hex};
use protocols_base::store::StoreError;
use serde::Deserialize;
use serde::de::IgnoredAny;
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;

/// The id of the default address book.
pub const ADDRESS_BOOK: &str = "contacts";

const UUID_PREFIX: &str = "urn:uuid:";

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

/// The name and the id of the address book of the card with this value.
pub fn name_and_book(value: &[u8]) -> (String, String) {
    let card: Members = serde_json::from_slice(value).unwrap_or_default();
    (crate::vcard::name_of(&card), book_of(&card).to_owned())
}

/// The id of a card's address book, which may have no object.
fn book_of(card: &Members) -> &str {
    let first = card.get("addressBookIds").and_then(|books| books.as_object()?.keys().next());
    first.map_or(ADDRESS_BOOK, String::as_str)
}

/// The ids and last changes of all cards, by address book.
fn by_book(from: &dyn Read, account: AccountId) -> Result<BTreeMap<String, Vec<(String, ModSeq)>>, ReadError> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Card {
        address_book_ids: BTreeMap<String, IgnoredAny>,
    }
    let mut books = BTreeMap::<String, Vec<_>>::new();
    each(from, account, |id, row| {
        let book =
            serde_json::from_slice::<Card>(&row.value).ok().and_then(|it| it.address_book_ids.into_keys().next());
        books.entry(book.unwrap_or_else(|| ADDRESS_BOOK.to_owned())).or_default().push((id, row.changed));
    })?;
    Ok(books)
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

/// Stages the large bodies, and commits the transactions in order. `then` gets the first failure, if there is one.
fn commit(
    store: &dyn Store,
    transactions: Vec<Transaction>,
    large: Vec<Bytes>,
    then: impl FnOnce(&dyn Store, Option<StoreError>, &mut Created) -> Result<Step, MethodError> + Send + 'static,
) -> Step {
    let account = store.account();
    let command = |transaction| MailboxCommand::Dav { account, transaction: Box::new(transaction) };
    let commands = Vec::from_iter(transactions.into_iter().map(command));
    let staged = move |store: &dyn Store, done: Done, names: &mut Created| {
        if let Some(error) = done.bodies().into_iter().find_map(Result::err) {
            return then(store, Some(error), names);
        }
        let committed = move |store: &dyn Store, done: Done, names: &mut Created| {
            then(store, done.changes().into_iter().find_map(Outcome::err), names)
        };
        Ok(Step::Do(Work::Changes(commands), Box::new(committed)))
    };
    let bodies = large.into_iter().map(|bytes| Composition { pieces: vec![Piece::Bytes(bytes.into())] });
    Step::Do(Work::Bodies(bodies.collect()), Box::new(staged))
}
