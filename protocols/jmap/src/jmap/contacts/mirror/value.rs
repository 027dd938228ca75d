//! Completes the JSContact that was derived from a vCard with what only the account knows.

use super::super::{UUID_PREFIX, check, id_of};
use crate::jmap::object::{Members, encoded};
use crate::limits::contacts::CARD_TITLE_BYTES_MAX;
use crate::vcard;
use bytes::Bytes;
use model::limits::OBJECT_BYTES_MAX;
use model::mailbox::journal::Kind;
use model::mailbox::object::object;
use model::{AccountId, Read, ReadError};
use serde_json::{Value, json};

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
