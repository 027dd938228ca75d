//! Keeps a card's JSContact (`CONTACT_CARD`) and its bytes (`VCARD`, with the same id) in step. CardDAV writes both at
//! once ([`of_vcard`]). All others write the JSContact alone, and [`catch_up`] follows them. A VCARD's `details` are
//! the hash of the JSContact that it mirrors.

mod mark;
mod step;
mod value;
pub(super) mod writes;

pub use step::{catch_up, is_due};

use super::{decode, id_of};
use crate::jmap::email::header::utc_date;
use crate::limits::contacts::UID_BYTES_MAX;
use crate::vcard::{self, uuid};
use bytes::Bytes;
use model::mailbox::dav::{self, Condition, Stored, UidKey};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, ObjectRow, object};
use model::{AccountId, Read, ReadError, UnixMillis};
use protocols_ical::ical::content::Component;
use serde_json::Value;

/// The JSContact half of a transaction that stores a vCard.
pub struct Mirrored {
    /// Of the card and of its VCARD.
    pub id: Vec<u8>,
    pub changes: ObjectChanges,
    /// They fail if the JSContact has an edit that the stored vCard lacks.
    pub conditions: Vec<Condition>,
    /// For the VCARD, as is `title`.
    pub details: Bytes,
    pub title: String,
}

/// For a vCard that is stored in `book`; `existing` is the id of the resource that it replaces.
///
/// # Errors
/// When rows cannot be read. What cannot be converted is left out of the JSContact.
pub fn of_vcard(
    rows: &dyn Read,
    account: AccountId,
    book: &str,
    existing: Option<&[u8]>,
    vcard: &[u8],
    now: UnixMillis,
) -> Result<Mirrored, ReadError> {
    let tree = Component::parse(vcard).unwrap_or_else(|_| Component::new("VCARD"));
    let own_uid = vcard::uid(&tree).filter(|uid| uid.len() <= UID_BYTES_MAX);
    let (row, stored) = match existing {
        Some(id) => both(rows, account, id)?,
        None => (None, None),
    };
    let old = row.as_ref().map(decode).unwrap_or_default();
    let (id, uid) = match existing {
        Some(id) => {
            let kept = old.get("uid").and_then(Value::as_str).map(str::to_owned);
            let own = own_uid.filter(|uid| id_of(uid).as_bytes() == id);
            (id.to_vec(), kept.or(own).unwrap_or_else(|| derived_uid(id, 0)))
        }
        None => free_id(rows, account, own_uid, vcard)?,
    };
    let mut card = vcard::derive(&tree).card;
    card.entry("updated").or_insert_with(|| utc_date((now / 1000).cast_signed()).into());
    let title = value::title(&card);
    let value = value::complete(rows, account, card, &old, (&uid, book))?;
    let details = details_of(&value);
    let is_behind = row.as_ref().zip(stored.as_ref()).is_some_and(|(row, stored)| !mirrors(stored, row));
    // A card that exists cannot meet `None`: the proposer catches up and plans again.
    let changed = row.as_ref().map(|row| row.changed).filter(|_| !is_behind);
    let action = match row {
        Some(_) => ObjectAction::Update { value, unchanged_since: None },
        None => ObjectAction::Create(value),
    };
    let changes = vec![ObjectChange { id: id.clone(), action }];
    Ok(Mirrored {
        changes: ObjectChanges { kind: Kind::CONTACT_CARD, if_in_state: None, changes },
        conditions: vec![Condition::Object { kind: Kind::CONTACT_CARD, id: id.clone(), changed }],
        id,
        details,
        title,
    })
}

/// The key of a vCard's UID, without escapes and surrounding blanks.
pub fn uid_key(uid: &str) -> UidKey {
    UidKey(blake3::hash(uid.as_bytes()).as_bytes().first_chunk().copied().unwrap_or_default())
}

/// Whether the bytes have all edits of this JSContact.
pub(super) fn mirrors(stored: &Stored, card: &ObjectRow) -> bool {
    stored.resource.details == details_of(&card.value)
}

fn details_of(value: &[u8]) -> Bytes {
    Bytes::copy_from_slice(blake3::hash(value).as_bytes())
}

fn both(rows: &dyn Read, account: AccountId, id: &[u8]) -> Result<(Option<ObjectRow>, Option<Stored>), ReadError> {
    Ok((object(rows, account, Kind::CONTACT_CARD, id)?, dav::resource(rows, account, Kind::VCARD, id)?))
}

/// The id and the JSContact `uid` of a new card. A UID may be in several books, but a `uid` is unique in the account.
fn free_id(
    rows: &dyn Read,
    account: AccountId,
    own_uid: Option<String>,
    vcard: &[u8],
) -> Result<(Vec<u8>, String), ReadError> {
    let (seed, mut tries) = (blake3::hash(vcard), 0);
    let mut uid = own_uid.unwrap_or_else(|| derived_uid(seed.as_bytes(), tries));
    loop {
        let id = id_of(&uid).into_bytes();
        if matches!(both(rows, account, &id)?, (None, None)) {
            return Ok((id, uid));
        }
        tries += 1;
        uid = derived_uid(seed.as_bytes(), tries);
    }
}

fn derived_uid(seed: &[u8], tries: u64) -> String {
    uuid(8, blake3::Hasher::new().update(seed).update(&tries.to_be_bytes()).finalize().as_bytes())
}
