//! Brings vCards up to date with their cards: generates, patches or moves them, a bounded number at a time.
//!
//! [`complete`] extends the JSContact that was derived from a vCard with what only the account knows.

use super::super::{UUID_PREFIX, book_of, check, decode, id_of};
use super::writes::{NewVcard, Writes};
use super::{Mark, both, derived_uid, mirrors, of_vcard};
use crate::limits::contacts::{
    CARD_TITLE_BYTES_MAX, CARDS_PER_READ, CARDS_PER_TRANSACTION, MIRROR_CHECK, MIRROR_READS_PER_STEP, MIRROR_UNREAD_MAX,
};
use crate::object::{Members, encoded};
use crate::vcard;
use bytes::Bytes;
use model::limits::{OBJECT_BYTES_MAX, OBJECT_BYTES_PER_ENTRY_MAX, OBJECT_BYTES_PER_KIND_MAX, OBJECTS_PER_KIND_MAX};
use model::mailbox::dav::{Condition, Stored, Transaction};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectAction, ObjectRow, object};
use model::{AccountId, BodyRef, Read, ReadError};
use protocols_ical::content::{Component, Property};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Whether [`catch_up`] may have a step. It reads a bounded number of cards, so it blocks.
///
/// # Errors
/// When rows cannot be read.
pub fn is_due(rows: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
    let mark = Mark::read(rows, account)?;
    for id in &mark.unread {
        if differs(rows, account, id)? {
            return Ok(true);
        }
    }
    is_behind(rows, account, mark)
}

/// Whether the mark must advance.
fn is_behind(rows: &dyn Read, account: AccountId, mut mark: Mark) -> Result<bool, ReadError> {
    let (mut seen, (reads, count)) = (BTreeSet::new(), MIRROR_CHECK);
    for _ in 0..reads {
        let Some(page) = mark.advance(rows, account, count)? else { return Ok(false) };
        for id in page {
            if seen.insert(id.clone()) && differs(rows, account, &id)? {
                return Ok(true);
            }
        }
    }
    Ok(mark.advance(rows, account, count)?.is_some())
}

/// The next step with the bodies to stage for it; `None` when nothing can be done. `content` reads a stored vCard. One
/// that it cannot read keeps its edit for a later step, and holds up no other card.
///
/// # Errors
/// When rows cannot be read, or the bytes of too many vCards.
pub fn catch_up<E: From<ReadError>>(
    rows: &dyn Read,
    account: AccountId,
    content: &dyn Fn(&BodyRef) -> Result<Bytes, E>,
) -> Result<Option<(Transaction, Vec<Bytes>)>, E> {
    let (mut mark, mut writes) = (Mark::read(rows, account)?, Writes::new(rows, account));
    let mut seen = mark.unread.clone();
    for id in &seen {
        if !writes.is_full() && follow(&mut writes, id, content)?.is_none() {
            mark.unread.remove(id);
        }
    }
    if writes.transaction.conditions.is_empty() && !is_behind(rows, account, Mark::read(rows, account)?)? {
        return Ok(None);
    }
    // The mark passes whole pages only. The next step skips the cards that this one has mirrored.
    let mut reached = mark.change();
    'pages: for _ in 0..MIRROR_READS_PER_STEP {
        let Some(page) = mark.advance(rows, account, CARDS_PER_READ)? else { break };
        for id in page.into_iter().filter(|id| seen.insert(id.clone())) {
            if writes.is_full() {
                break 'pages;
            }
            let Some(error) = follow(&mut writes, &id, content)? else { continue };
            if mark.unread.len() >= MIRROR_UNREAD_MAX {
                return Err(error);
            }
            mark.unread.insert(id);
        }
        reached = mark.change();
    }
    writes.transaction.objects.push(reached);
    Ok(Some(writes.finish()))
}

/// Whether a card or its vCard is missing, or the vCard lacks an edit.
fn differs(rows: &dyn Read, account: AccountId, id: &[u8]) -> Result<bool, ReadError> {
    Ok(match both(rows, account, id)? {
        (Some(row), Some(stored)) => !mirrors(&stored, &row),
        (row, stored) => row.is_some() || stored.is_some(),
    })
}

/// Adds what one id needs, with a condition. Returns the error if its vCard cannot be read.
fn follow<E>(
    writes: &mut Writes<'_>,
    id: &[u8],
    content: &dyn Fn(&BodyRef) -> Result<Bytes, E>,
) -> Result<Option<E>, ReadError> {
    if !differs(writes.rows, writes.account, id)? {
        return Ok(None);
    }
    let (row, stored) = both(writes.rows, writes.account, id)?;
    let bytes = match stored.as_ref().map(|stored| content(&stored.resource.body)).transpose() {
        Ok(bytes) => bytes.unwrap_or_default(),
        Err(error) => return Ok(Some(error)),
    };
    if let Some(row) = &row {
        write(writes, id, row, stored.as_ref(), bytes)?;
    } else if let Some(stored) = &stored {
        make_card(writes, stored, &bytes)?;
    }
    Ok(None)
}

/// For a vCard that has lost its card. The next step finds the card in the journal, and pairs the two.
fn make_card(writes: &mut Writes<'_>, stored: &Stored, bytes: &[u8]) -> Result<(), ReadError> {
    let (rows, account, id) = (writes.rows, writes.account, stored.id.as_slice());
    let count = journal::kind(rows, account, Kind::CONTACT_CARD)?.count;
    if count.saturating_add(CARDS_PER_TRANSACTION as u64) > OBJECTS_PER_KIND_MAX || !has_room(writes)? {
        return Ok(());
    }
    let unchanged = Condition::Object { kind: Kind::VCARD, id: id.to_vec(), changed: Some(stored.changed) };
    writes.transaction.conditions.push(unchanged);
    for change in of_vcard(rows, account, &stored.resource.collection, Some(id), bytes, 0)?.changes.changes {
        writes.change_card(id, change.action);
    }
    Ok(())
}

/// Whether the cards may grow by a whole entry. A refused step would stop all others.
fn has_room(writes: &Writes<'_>) -> Result<bool, ReadError> {
    let used = journal::kind(writes.rows, writes.account, Kind::CONTACT_CARD)?.bytes;
    Ok(used.saturating_add(OBJECT_BYTES_PER_ENTRY_MAX as u64) <= OBJECT_BYTES_PER_KIND_MAX)
}

/// `bytes` are those of `stored`. They stay if they cannot be parsed, or if the edit does not concern them.
fn write(
    writes: &mut Writes<'_>,
    id: &[u8],
    row: &ObjectRow,
    stored: Option<&Stored>,
    bytes: Bytes,
) -> Result<(), ReadError> {
    let unchanged = Condition::Object { kind: Kind::CONTACT_CARD, id: id.to_vec(), changed: Some(row.changed) };
    writes.transaction.conditions.push(unchanged);
    let (card, old) = (decode(row), Component::parse(&bytes).ok());
    let is_generated = stored.is_none_or(|stored| stored.resource.is_generated);
    let mut new = if is_generated {
        // Apple finds the member `urn:uuid:X` of a group only under the UID `X`.
        let bare = Some(uid_of(&card).trim_start_matches(UUID_PREFIX)).filter(|uid| !uid.trim().is_empty());
        let uid = old.as_ref().and_then(vcard::uid).or(bare.map(str::to_owned));
        Some(vcard::generate(&card, &uid.unwrap_or_else(|| derived_uid(id, 0))))
    } else {
        old.as_ref().map(|old| vcard::patch(old, &card))
    };
    let mut value = row.value.clone();
    if let (false, Some(old), Some(new)) = (is_generated, &old, &new)
        && let Some(derived) = derived_again(writes, &card, old, new)?
    {
        writes.change_card(id, ObjectAction::Update { value: derived.clone(), unchanged_since: None });
        value = derived;
    }
    let (mut uid, mut tries) = (None, 0);
    while let Some(new) = &mut new
        && let Some(text) = vcard::uid(new)
    {
        uid = writes.claim_uid(book_of(&card), id, &text)?;
        if uid.is_some() {
            break;
        }
        tries += 1;
        new.set(Property::new("UID", derived_uid(id, tries).trim_start_matches(UUID_PREFIX)));
    }
    let bytes = new.filter(|new| Some(new) != old.as_ref()).map_or(bytes, |new| new.write().into());
    writes.put_vcard(NewVcard { id, replaces: stored, bytes, uid, is_generated }, &card, &value)
}

fn uid_of(card: &Members) -> &str {
    card.get("uid").and_then(Value::as_str).unwrap_or_default()
}

/// The JSContact of a patched vCard that is too large to be shown whole. The edit may have changed which lines fit, and
/// the next patch would delete a line that fits but is not in the JSContact.
fn derived_again(
    writes: &Writes<'_>,
    card: &Members,
    old: &Component,
    new: &Component,
) -> Result<Option<Bytes>, ReadError> {
    let (rows, account, mut derived) = (writes.rows, writes.account, vcard::derive(new));
    if !derived.is_partial && !vcard::derive(old).is_partial {
        return Ok(None);
    }
    if !has_room(writes)? {
        return Ok(None);
    }
    derived.card.extend(card.get("updated").map(|updated| ("updated".to_owned(), updated.clone())));
    complete(rows, account, derived.card, card, (uid_of(card), book_of(card))).map(Some)
}

/// The value of the card's object. `old` is the card that it replaces, or empty.
pub fn complete(
    rows: &dyn Read,
    account: AccountId,
    mut card: Members,
    old: &Members,
    (uid, book): (&str, &str),
) -> Result<Bytes, ReadError> {
    card.retain(|name, value| check::fits(name, value));
    let created = [old.get("created"), card.get("created"), card.get("updated")].into_iter().flatten().next().cloned();
    card.extend(created.map(|created| ("created".to_owned(), created)));
    let own = json!({ "@type": "Card", "version": "1.0", "uid": uid, "addressBookIds": { book: true } });
    card.extend(own.as_object().cloned().unwrap_or_default());
    let least = encoded(&card);
    // vCard has no place for the members of vendors (RFC 9553 section 1.8.1).
    card.extend(old.iter().filter(|(name, _)| name.contains(':')).map(|(name, value)| (name.clone(), value.clone())));
    if let Some(Value::Object(members)) = card.get_mut("members") {
        for (member, value) in std::mem::take(members) {
            members.insert(as_spelled_by_its_card(rows, account, member)?, value);
        }
    }
    Ok(Some(encoded(&card)).filter(|value| value.len() <= OBJECT_BYTES_MAX).unwrap_or(least))
}

/// In vCard, the members of a group and their UIDs may differ by `urn:uuid:`. JMAP compares them exactly.
fn as_spelled_by_its_card(rows: &dyn Read, account: AccountId, member: String) -> Result<String, ReadError> {
    let other = member.strip_prefix(UUID_PREFIX).map_or_else(|| format!("{UUID_PREFIX}{member}"), str::to_owned);
    let exists = |uid: &str| object(rows, account, Kind::CONTACT_CARD, id_of(uid).as_bytes()).map(|row| row.is_some());
    Ok(if !exists(&member)? && exists(&other)? { other } else { member })
}

pub fn title(card: &Members) -> String {
    let mut name = vcard::name_of(card);
    name.truncate(name.floor_char_boundary(CARD_TITLE_BYTES_MAX));
    name
}
