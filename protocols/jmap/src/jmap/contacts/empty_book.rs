//! Empties the address books that an AddressBook/set destroys, in entries of their own. An interrupted call leaves a
//! book with the rest of its cards.

use super::address_book::{self, AddressBook};
use super::commit::commit;
use super::mirror::{self, writes::Writes};
use super::{ADDRESS_BOOK, by_book};
use crate::jmap::error::MethodError;
use crate::jmap::exchange::Step;
use crate::jmap::object::{self, SetArguments, encoded, unknown};
use crate::jmap::store::Store;
use crate::limits::contacts::CARDS_PER_TRANSACTION;
use bytes::Bytes;
use model::mailbox::dav::{self, Condition, ResourceAction, Transaction};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::{BodyRef, ModSeq};
use protocols_base::mime::read_range;
use protocols_base::store::StoreError;
use serde_json::Value;

/// Transactions, and the bodies to stage for them.
type Round = (Vec<Transaction>, Vec<Bytes>);

/// Makes the call once its books are as empty as it allows.
pub fn then_set(store: &dyn Store, mut arguments: SetArguments, tries: u32) -> Result<Step, MethodError> {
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
    if books.is_empty() || !store.has_dav() {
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
            let action = ObjectAction::Create(encoded(&address_book::restored(rows, account, book)?));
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
    let (mut writes, name) = (Writes::new(rows, account), address_book::name(rows, account, book)?);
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
