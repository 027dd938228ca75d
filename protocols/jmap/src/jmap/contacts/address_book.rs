//! Address books (RFC 9610 section 2). The default one exists without a row, and so does any that has cards: a card may
//! be restored without its book.

use super::{ADDRESS_BOOK, by_book, decode, empty_book, mirror};
use crate::jmap::arguments::read;
use crate::jmap::error::{MethodError, SetError};
use crate::jmap::exchange::{Created, Step};
use crate::jmap::object::{self, Members, ObjectType, SetArguments, check_text};
use crate::jmap::properties::Invalid;
use crate::jmap::store::Store;
use crate::limits::contacts::ADDRESS_BOOK_NAME_BYTES_MAX;
use model::mailbox::dav;
use model::mailbox::journal::Kind;
use model::mailbox::object::object as row;
use model::{AccountId, Read, ReadError, hex};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};

const DEFAULT_NAME: &str = "Contacts";
const RESTORED_NAME: &str = "Restored";
const ID_BYTES: usize = 16;
/// Ends the state while a book exists only through its cards. No journal tells when such a book comes and goes.
const UNLOGGED: char = '+';

/// See the module.
pub struct AddressBook;

impl ObjectType for AddressBook {
    const KIND: Kind = Kind::ADDRESS_BOOK;
    const PROPERTIES: &'static [&'static str] = &["name", "description", "sortOrder", "isSubscribed"];
    const SERVER_SET: &'static [&'static str] = &["id", "isDefault", "shareWith", "myRights"];
    const HIDDEN: &'static [&'static str] = &["dav"];
    const ONLY_ONE: Option<&'static str> = None;

    fn given(_: &dyn Store) -> (&'static str, Members) {
        (ADDRESS_BOOK, named(DEFAULT_NAME))
    }

    fn may_create(store: &dyn Store) -> bool {
        store.has_dav()
    }

    fn new_id(store: &dyn Store) -> String {
        let mut bytes = [store.random(), store.random()].concat();
        bytes.truncate(ID_BYTES);
        hex::encode(&bytes)
    }

    fn in_use(store: &dyn Store) -> Result<BTreeMap<String, (Members, SetError)>, MethodError> {
        let mut books = BTreeMap::new();
        for id in with_cards(store)? {
            let error = SetError::new("addressBookHasContents", "the address book has cards");
            books.insert(id.clone(), (restored(store.rows(), store.account(), &id)?, error));
        }
        Ok(books)
    }

    fn check(_: &dyn Store, object: &Members, invalid: &mut Invalid) {
        invalid.check(check_text(object, "description", true));
        let name = object.get("name").and_then(Value::as_str).unwrap_or_default();
        if name.is_empty() || name.len() > ADDRESS_BOOK_NAME_BYTES_MAX {
            invalid.add("name", &format!("must be a string of 1 to {ADDRESS_BOOK_NAME_BYTES_MAX} octets"));
        }
        if object.get("sortOrder").and_then(Value::as_u64).is_none_or(|order| order >= 1 << 31) {
            invalid.add("sortOrder", "must be a number below 2^31");
        }
        if !object.get("isSubscribed").is_some_and(Value::is_boolean) {
            invalid.add("isSubscribed", "must be true or false");
        }
    }

    fn default_of(property: &str) -> Value {
        if property == "sortOrder" { json!(0) } else { Value::Null }
    }

    fn server_set(id: &str) -> Members {
        let is_default = id == ADDRESS_BOOK;
        let rights = json!({ "mayRead": true, "mayWrite": true, "mayShare": false, "mayDelete": !is_default });
        let set = [("isDefault", json!(is_default)), ("shareWith", Value::Null), ("myRights", rights)];
        set.map(|(name, value)| (name.to_owned(), value)).into_iter().collect()
    }
}

/// The books with cards, beside the default one. Reads all cards only while their vCards lag behind.
fn with_cards(store: &dyn Store) -> Result<BTreeSet<String>, ReadError> {
    let (rows, account) = (store.rows(), store.account());
    let with_vcards = dav::collections(rows, account, Kind::VCARD)?.into_iter().filter(|(_, it)| it.count > 0);
    let mut books = BTreeSet::from_iter(with_vcards.map(|(id, _)| id));
    if store.has_dav() && mirror::is_due(rows, account)? {
        books.extend(by_book(rows, account)?.into_keys());
    }
    books.remove(ADDRESS_BOOK);
    Ok(books)
}

fn has_unlogged(store: &dyn Store) -> Result<bool, ReadError> {
    for id in with_cards(store)? {
        if row(store.rows(), store.account(), Kind::ADDRESS_BOOK, id.as_bytes())?.is_none() {
            return Ok(true);
        }
    }
    Ok(false)
}

fn named(name: &str) -> Members {
    let book = json!({ "name": name, "description": null, "sortOrder": 0, "isSubscribed": true });
    book.as_object().cloned().unwrap_or_default()
}

/// The value of a book that has cards and no row.
pub(super) fn restored(rows: &dyn Read, account: AccountId, id: &str) -> Result<Members, ReadError> {
    let name = dav::collection(rows, account, Kind::VCARD, id)?.restored_name;
    Ok(named(if id == ADDRESS_BOOK { DEFAULT_NAME } else { name.as_deref().unwrap_or(RESTORED_NAME) }))
}

pub(super) fn name(rows: &dyn Read, account: AccountId, id: &str) -> Result<String, ReadError> {
    let book = match row(rows, account, Kind::ADDRESS_BOOK, id.as_bytes())? {
        Some(row) => decode(&row),
        None => restored(rows, account, id)?,
    };
    Ok(book.get("name").and_then(Value::as_str).unwrap_or(DEFAULT_NAME).to_owned())
}

/// Reads all cards if the book has neither a row nor vCards.
pub(super) fn exists(store: &dyn Store, id: &str) -> Result<bool, ReadError> {
    let (rows, account) = (store.rows(), store.account());
    Ok(id == ADDRESS_BOOK
        || row(rows, account, Kind::ADDRESS_BOOK, id.as_bytes())?.is_some()
        || dav::collection(rows, account, Kind::VCARD, id)?.count > 0
        || by_book(rows, account)?.contains_key(id))
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let mut response = object::get::<AddressBook>(store, arguments)?;
    if has_unlogged(store)?
        && let Some(Value::String(state)) = response.get_mut("state")
    {
        state.push(UNLOGGED);
    }
    Ok(response)
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    // A state that ends in `UNLOGGED` is unknown there.
    let response = object::changes_of::<AddressBook>(store, arguments)?;
    if has_unlogged(store)? {
        return Err(MethodError::new("cannotCalculateChanges", "cards were restored without their address book"));
    }
    Ok(response)
}

pub fn set(store: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    let mut arguments: SetArguments = read(arguments)?;
    arguments.if_in_state = arguments.if_in_state.take().map(|state| state.trim_end_matches(UNLOGGED).to_owned());
    empty_book::then_set(store, arguments, 1)
}
