//! Creates cards together with the vCards that they were imported from: the argument `vCards` of ContactCard/set. A
//! node or a format that lacks it creates the cards alone. So does an account without room for the bytes, and says so.

use super::mirror::uid_key;
use super::mirror::writes::{NewVcard, Writes};
use super::set::{already_exists, attempt, create};
use super::{UUID_PREFIX, book_of, commit, id_of};
use crate::error::MethodError;
use crate::exchange::{Created, Done, Step};
use crate::limits::contacts::UID_BYTES_MAX;
use crate::object::{Members, Of, SetAnswer, SetArguments, encoded, unknown};
use crate::store::Store;
use crate::vcard;
use bytes::Bytes;
use model::mailbox::dav::{self, Condition};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectResult, object};
use model::mailbox::row;
use model::{ModSeq, ReadError};
use protocols_base::store::StoreError;
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;
use serde_json::Value;
use std::collections::BTreeSet;

/// Texts by creation id. In the response it tells of each whether it was stored.
pub const ARGUMENT: &str = "vCards";

/// `None` when the call is an ordinary one.
pub fn set(
    store: &dyn Store,
    arguments: &SetArguments,
    state: ModSeq,
    tries: u32,
) -> Result<Option<Step>, MethodError> {
    let Some(Value::Object(texts)) = arguments.more.get(ARGUMENT) else { return Ok(None) };
    if arguments.update.is_some() || arguments.destroy.is_some() {
        return Ok(None);
    }
    let mut answer = SetAnswer { account_id: arguments.account_id.clone(), old_state: state, ..SetAnswer::default() };
    let (mut writes, mut room) = (Writes::new(store.rows(), store.account()), room(store)?);
    let (mut ids, mut created) = (BTreeSet::new(), Vec::new());
    let none = Members::from_iter(texts.keys().map(|name| (name.clone(), Value::Bool(false))));
    let mut stored = none.clone();
    for (name, members) in arguments.create.clone().unwrap_or_default() {
        let text = texts.get(&name).and_then(Value::as_str).filter(|text| text.len() <= RESOURCE_BYTES_MAX);
        let own = text.and_then(|text| Some((text, vcard::uid(&vcard::valid(text.as_bytes())?)?)));
        let made = create(store, members).and_then(|(id, card, shown)| {
            let known = own.as_ref().map(|(_, uid)| known_as(store, uid)).transpose();
            match known.map_err(MethodError::from)?.flatten() {
                Some(other) => Err(already_exists(&other)),
                None if !ids.insert(id.clone()) => Err(already_exists(&id)),
                None => Ok((id, card, shown)),
            }
        });
        let (id, card, shown) = match made {
            Ok(made) => made,
            Err(error) => {
                answer.refuse(Of::Create(name, String::new(), Value::Null), &error);
                continue;
            }
        };
        let value = encoded(&card);
        if let Some((text, uid)) = own.filter(|(text, _)| text.len() as u64 <= room)
            && dav::resource(store.rows(), store.account(), Kind::VCARD, id.as_bytes())?.is_none()
            && let uid @ Some(_) = writes.claim_uid(book_of(&card), id.as_bytes(), &uid)?
        {
            room -= text.len() as u64;
            let bytes = Bytes::copy_from_slice(text.as_bytes());
            let new = NewVcard { id: id.as_bytes(), replaces: None, bytes, uid, is_generated: false };
            writes.put_vcard(new, &card, &value)?;
            stored.insert(name.clone(), Value::Bool(true));
        }
        writes.change_card(id.as_bytes(), ObjectAction::Create(value));
        created.push(Of::Create(name, id, Value::Object(shown)));
    }
    if !writes.fits_an_entry() {
        return without_vcards(store, arguments.clone(), tries, none).map(Some);
    }
    writes.transaction.conditions.push(Condition::KindState { kind: Kind::CONTACT_CARD, state });
    let (transaction, large) = writes.finish();
    let (arguments, first) = (arguments.clone(), ids.pop_first());
    let transactions = Vec::from_iter(first.is_some().then_some(transaction));
    Ok(Some(commit(store, transactions, large, move |store, failure, names| match failure {
        None => {
            let row = first.map(|id| object(store.rows(), store.account(), Kind::CONTACT_CARD, id.as_bytes()));
            let state = row.transpose()?.flatten().map_or(state, |row| row.created);
            let results = vec![ObjectResult::Done; created.len()];
            Ok(telling(Step::Answer(answer.finish(state, created, &results, names)), stored))
        }
        Some(StoreError::Stale) => {
            arguments.check_again(tries)?;
            attempt(store, arguments, tries + 1)
        }
        Some(StoreError::DiskFull) => Err(MethodError::new("serverFail", "the server's disk is full")),
        Some(error) if error.is_temporary() || error == StoreError::Internal => Err(unknown()),
        // A limit refuses a whole transaction. Without the vCards, each card gets its own result.
        Some(_) => without_vcards(store, arguments, tries, none),
    })))
}

fn without_vcards(
    store: &dyn Store,
    mut arguments: SetArguments,
    tries: u32,
    stored: Members,
) -> Result<Step, MethodError> {
    arguments.more.remove(ARGUMENT);
    Ok(telling(attempt(store, arguments, tries)?, stored))
}

/// Adds [`ARGUMENT`] to the response that `step` leads to.
fn telling(step: Step, stored: Members) -> Step {
    match step {
        Step::Answer(Value::Object(mut response)) => {
            response.insert(ARGUMENT.to_owned(), Value::Object(stored));
            Step::Answer(Value::Object(response))
        }
        Step::Do(work, next) => {
            let then = move |store: &dyn Store, done: Done, names: &mut Created| {
                next(store, done, names).map(|step| telling(step, stored))
            };
            Step::Do(work, Box::new(then))
        }
        other => other,
    }
}

/// The id of a card that CardDAV serves with this UID in any book, although its `uid` is another.
fn known_as(store: &dyn Store, uid: &str) -> Result<Option<String>, ReadError> {
    let (rows, account) = (store.rows(), store.account());
    for (book, _) in dav::collections(rows, account, Kind::VCARD)? {
        if let Some(stored) = dav::by_uid(rows, account, Kind::VCARD, &book, uid_key(uid))? {
            return Ok(Some(String::from_utf8_lossy(&stored.id).into_owned()));
        }
    }
    // An export gives the id to a card without a UID.
    if uid.len() <= UID_BYTES_MAX && object(rows, account, Kind::CONTACT_CARD, uid.as_bytes())?.is_some() {
        return Ok(Some(uid.to_owned()));
    }
    let id = id_of(&format!("{UUID_PREFIX}{uid}"));
    Ok(object(rows, account, Kind::CONTACT_CARD, id.as_bytes())?.map(|_| id))
}

/// Bytes left in the quota.
fn room(store: &dyn Store) -> Result<u64, ReadError> {
    let Some(limit) = store.owner().quota.bytes else { return Ok(u64::MAX) };
    let mail = row::account(store.rows(), store.account())?.map_or(0, |row| row.usage().bytes);
    Ok(limit.saturating_sub(mail).saturating_sub(dav::used_bytes(store.rows(), store.account())?))
}
