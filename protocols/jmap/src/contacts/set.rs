//! ContactCard/set (RFC 9610 section 3.5).

use super::{ADDRESS_BOOK, address_book, book_of, check, decode, id_of, with_vcards};
use crate::arguments::read;
use crate::email::header::utc_date;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Step};
use crate::object::{Members, Of, Planned, SetArguments, encoded, not_found};
use crate::patch;
use crate::properties::Invalid;
use crate::store::Store;
use crate::vcard::uuid;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectAction, object};
use serde_json::{Map, Value, json};

pub fn set(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let mut arguments: SetArguments = read(arguments)?;
    for card in arguments.create.iter_mut().chain(&mut arguments.update).flat_map(|cards| cards.values_mut()) {
        resolve_books(card, "addressBookIds/#", created);
        if let Some(Value::Object(books)) = card.get_mut("addressBookIds") {
            resolve_books(books, "#", created);
        }
    }
    attempt(store, arguments, 1)
}

/// Replaces the creation id after `prefix` in the names of members (RFC 8620 section 5.3).
fn resolve_books(members: &mut Members, prefix: &str, created: &Created) {
    let resolve = |(name, value): (String, Value)| match name.strip_prefix(prefix).and_then(|it| created.get(it)) {
        Some(id) => (format!("{}{id}", prefix.trim_end_matches('#')), value),
        None => (name, value),
    };
    *members = std::mem::take(members).into_iter().map(resolve).collect();
}

pub(super) fn attempt(store: &dyn Store, arguments: SetArguments, tries: u32) -> Result<Step, MethodError> {
    let state = journal::kind(store.rows(), store.account(), Kind::CONTACT_CARD)?.state;
    arguments.check(store, state)?;
    if let Some(step) = with_vcards::set(store, &arguments, state, tries)? {
        return Ok(step);
    }
    let mut planned = Planned::new(&arguments, state);
    for (name, members) in arguments.create.clone().unwrap_or_default() {
        match create(store, members) {
            Ok((id, card, shown)) => {
                planned.add(Of::Create(name, id, Value::Object(shown)), ObjectAction::Create(encoded(&card)));
            }
            Err(error) => planned.answer.refuse(Of::Create(name, String::new(), Value::Null), &error),
        }
    }
    for (id, changes) in arguments.update.clone().unwrap_or_default() {
        match update(store, &id, changes) {
            Ok(None) => planned.unchanged(id),
            Ok(Some((card, shown))) => {
                let action = ObjectAction::Update { value: encoded(&card), unchanged_since: None };
                planned.add(Of::Update(id, shown), action);
            }
            Err(error) => planned.answer.refuse(Of::Update(id, Value::Null), &error),
        }
    }
    for id in arguments.destroy.clone().unwrap_or_default() {
        planned.add(Of::Destroy(id), ObjectAction::Destroy);
    }
    Ok(planned.carry_out(store, Kind::CONTACT_CARD, (arguments, tries), attempt))
}

/// The id of a new card, the card, and what the server has added to it.
pub(super) fn create(store: &dyn Store, mut card: Members) -> Result<(String, Members, Members), SetError> {
    let mut invalid = Invalid::default();
    if card.contains_key("id") {
        invalid.add("id", "the id is set by the server");
    }
    let now = utc_date((store.now() / 1000).cast_signed());
    let usual = [
        ("@type", json!("Card")),
        ("version", json!("1.0")),
        ("uid", json!(uid(store))),
        ("addressBookIds", json!({ ADDRESS_BOOK: true })),
        ("created", json!(now)),
        ("updated", json!(now)),
    ];
    let mut shown = Members::new();
    for (name, value) in usual {
        if !card.contains_key(name) {
            card.insert(name.to_owned(), value.clone());
            shown.insert(name.to_owned(), value);
        }
    }
    check::card(&card, &mut invalid);
    check_book(store, &card, &mut invalid)?;
    invalid.finish()?;
    let id = id_of(card.get("uid").and_then(Value::as_str).unwrap_or_default());
    if object(store.rows(), store.account(), Kind::CONTACT_CARD, id.as_bytes()).map_err(MethodError::from)?.is_some() {
        return Err(already_exists(&id));
    }
    shown.insert("id".into(), json!(id));
    Ok((id, card, shown))
}

pub(super) fn already_exists(id: &str) -> SetError {
    SetError::new("alreadyExists", "a card with this uid already exists").with("existingId", json!(id))
}

/// If the book is destroyed before the card arrives, it is listed again as a restored one.
fn check_book(store: &dyn Store, card: &Members, invalid: &mut Invalid) -> Result<(), MethodError> {
    if !address_book::exists(store, book_of(card))? {
        invalid.add("addressBookIds", "no such address book");
    }
    Ok(())
}

/// The changed card, and what the server has set; `None` if nothing changes.
fn update(store: &dyn Store, id: &str, mut changes: Members) -> Result<Option<(Members, Value)>, SetError> {
    let row = object(store.rows(), store.account(), Kind::CONTACT_CARD, id.as_bytes()).map_err(MethodError::from)?;
    let old = decode(&row.ok_or_else(not_found)?);
    // A card that is sent back whole has the same effect as a patch of its differences (RFC 8620 section 5.3).
    let is_dated = changes.get("updated").is_some_and(|given| old.get("updated") != Some(given));
    let mut invalid = Invalid::default();
    if changes.remove("id").is_some_and(|given| given != id) {
        invalid.add("id", "the id cannot be changed");
    }
    let mut card = patch::apply(old.clone(), changes)?;
    if card.get("uid") != old.get("uid") {
        invalid.add("uid", "the uid cannot be changed");
    }
    check::card(&card, &mut invalid);
    if book_of(&card) != book_of(&old) {
        check_book(store, &card, &mut invalid)?;
    }
    invalid.finish()?;
    if card == old {
        return Ok(None);
    }
    let mut shown = Value::Null;
    if !is_dated {
        let now = json!(utc_date((store.now() / 1000).cast_signed()));
        card.insert("updated".into(), now.clone());
        shown = json!({ "updated": now });
    }
    Ok(Some((card, shown)))
}

/// A random UUID (RFC 9562 section 5.4) as a URN (RFC 9553 section 2.1.9).
fn uid(store: &dyn Store) -> String {
    uuid(4, &[store.random(), store.random()].concat())
}
