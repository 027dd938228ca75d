//! Address books (RFC 9610 section 2). The default one exists without a row, and so does any that has cards: a card may
//! be restored without its book.
//!
//! The address books that an AddressBook/set destroys are emptied in entries of their own. An interrupted call leaves a
//! book with the rest of its cards.

use super::mirror::writes::Writes;
use super::{ADDRESS_BOOK, by_book, commit, decode, mirror};
use crate::arguments::{read, text_member};
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Step};
use crate::limits::contacts::{ADDRESS_BOOK_NAME_BYTES_MAX, CARDS_PER_TRANSACTION};
use crate::object::{self, Members, ObjectType, SetArguments, check_text, encoded, unknown};
use crate::properties::Invalid;
use crate::store::Store;
use bytes::Bytes;
use model::mailbox::dav::{self, Condition, ResourceAction, Transaction};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, object as row};
use model::{AccountId, BodyRef, ModSeq, Read, ReadError, hex};
use protocols_base::mime::read_range;
use protocols_base::store::StoreError;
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
        let name = text_member(object, "name");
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
    if mirror::is_due(rows, account)? {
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
    then_set(store, arguments, 1)
}

/// Transactions, and the bodies to stage for them.
type Round = (Vec<Transaction>, Vec<Bytes>);

/// Makes the call once its books are as empty as it allows.
fn then_set(store: &dyn Store, mut arguments: SetArguments, tries: u32) -> Result<Step, MethodError> {
    arguments.check(store, journal::kind(store.rows(), store.account(), Kind::ADDRESS_BOOK)?.state)?;
    let Some((transactions, large)) = next_round(store, &arguments)? else {
        return object::attempt::<AddressBook>(store, arguments, 1);
    };
    // It was met, and a round may change the state.
    arguments.if_in_state = None;
    Ok(commit(store, transactions, large, move |store, failure, _| match failure {
        None => then_set(store, arguments, tries),
        Some(StoreError::Stale) => {
            arguments.check_again(tries)?;
            then_set(store, arguments, tries + 1)
        }
        Some(_) => Err(unknown()),
    }))
}

fn next_round(store: &dyn Store, arguments: &SetArguments) -> Result<Option<Round>, MethodError> {
    let (rows, account) = (store.rows(), store.account());
    let books = Vec::from_iter(arguments.destroy.iter().flatten().filter(|book| *book != ADDRESS_BOOK));
    if books.is_empty() {
        return Ok(None);
    }
    let removes_contents = arguments.more.get("onDestroyRemoveContents") == Some(&Value::Bool(true));
    let mut by_book = by_book(rows, account)?;
    for book in books {
        let cards = by_book.remove(book).unwrap_or_default();
        let has_vcards = dav::collection(rows, account, Kind::VCARD, book)?.count > 0;
        let has_work = if cards.is_empty() { has_vcards } else { removes_contents };
        if !has_work {
            continue;
        }
        // Without a row it would vanish with its last card, and be reported as not found.
        if model::mailbox::object::object(rows, account, Kind::ADDRESS_BOOK, book.as_bytes())?.is_none() {
            let action = ObjectAction::Create(encoded(&restored(rows, account, book)?));
            let changes = vec![ObjectChange { id: book.as_bytes().to_vec(), action }];
            let objects = vec![ObjectChanges { kind: Kind::ADDRESS_BOOK, if_in_state: None, changes }];
            return Ok(Some((vec![Transaction { objects, ..Transaction::default() }], Vec::new())));
        }
        let mut doomed = Vec::from_iter(cards.into_iter().map(|(id, changed)| (id.into_bytes(), Some(changed))));
        if doomed.is_empty() {
            // Cards that were moved out have left their vCards behind.
            let content = |body: &BodyRef| content(store, body);
            if let Some((transaction, large)) = mirror::catch_up::<MethodError>(rows, account, &content)? {
                return Ok(Some((vec![transaction], large)));
            }
            if !removes_contents {
                continue;
            }
            let without_cards = dav::members(rows, account, Kind::VCARD, book, None, CARDS_PER_TRANSACTION)?;
            doomed.extend(without_cards.into_iter().map(|member| (member.id, None)));
        }
        let transactions = doomed.chunks(CARDS_PER_TRANSACTION).map(|cards| destroy(store, book, cards));
        let transactions = transactions.collect::<Result<Vec<_>, _>>()?;
        if !transactions.is_empty() {
            return Ok(Some((transactions, Vec::new())));
        }
    }
    Ok(None)
}

/// Of cards by id and last change, so that one that is moved meanwhile stays.
fn destroy(store: &dyn Store, book: &str, cards: &[(Vec<u8>, Option<ModSeq>)]) -> Result<Transaction, MethodError> {
    let (rows, account) = (store.rows(), store.account());
    let (mut writes, name) = (Writes::new(rows, account), name(rows, account, book)?);
    for (id, changed) in cards {
        let unchanged = Condition::Object { kind: Kind::CONTACT_CARD, id: id.clone(), changed: *changed };
        writes.transaction.conditions.push(unchanged);
        match dav::resource(rows, account, Kind::VCARD, id)? {
            Some(old) => writes.change_vcard(id, Some(&old), ResourceAction::Remove { collection_name: name.clone() }),
            None => writes.change_card(id, ObjectAction::Destroy),
        }
    }
    Ok(writes.finish().0)
}

fn content(store: &dyn Store, body: &BodyRef) -> Result<Bytes, MethodError> {
    match &body.inline {
        Some(bytes) => Ok(bytes.clone()),
        None => Ok(read_range(&mut *store.bytes(body.hash, body.size)?, 0..body.size, usize::MAX)?.into()),
    }
}
