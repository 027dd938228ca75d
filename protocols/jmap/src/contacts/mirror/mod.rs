//! Keeps a card's JSContact (`CONTACT_CARD`) and its bytes (`VCARD`, with the same id) in step. CardDAV writes both at
//! once ([`of_vcard`]). All others write the JSContact alone, and [`catch_up`] follows them. A VCARD's `details` are
//! the hash of the JSContact that it mirrors.
//!
//! A [`Mark`] says how far the mirror has compared cards with their vCards: a position in the journal of each kind. The
//! journal of vCards is followed too, because a restore may put older bytes beside a card that does not change.

mod step;
pub(super) mod writes;

pub use step::{catch_up, is_due};

use super::{decode, id_of};
use crate::email::header::utc_date;
use crate::limits::contacts::UID_BYTES_MAX;
use crate::vcard::{self, uuid};
use bytes::Bytes;
use model::mailbox::changes::{self, Since};
use model::mailbox::dav::{self, Condition, Stored, UidKey};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, ObjectRow, object, objects};
use model::{AccountId, ModSeq, Read, ReadError, UnixMillis};
use protocols_ical::content::Component;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeSet;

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
    let title = step::title(&card);
    let value = step::complete(rows, account, card, &old, (&uid, book))?;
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

/// In [`Kind::DAV_STATE`].
const ID: &[u8] = b"mirror";

#[derive(Serialize, Deserialize)]
pub struct Mark {
    /// As [`Since`] writes them.
    cards: String,
    vcards: String,
    /// While all cards are read, before the journals: the id after which that continues.
    scan: Option<Vec<u8>>,
    /// Ids that it has passed although their vCards could not be read. Each step tries them again.
    pub unread: BTreeSet<Vec<u8>>,
    /// Of its row.
    #[serde(skip)]
    changed: Option<ModSeq>,
}

/// Ids to compare.
type Page = Vec<Vec<u8>>;

impl Mark {
    pub fn read(rows: &dyn Read, account: AccountId) -> Result<Mark, ReadError> {
        let row = object(rows, account, Kind::DAV_STATE, ID)?;
        let changed = row.as_ref().map(|row| row.changed);
        match row.and_then(|row| serde_json::from_slice::<Mark>(&row.value).ok()) {
            Some(mark) => Ok(Mark { changed, ..mark }),
            None => Mark::before_scan(rows, account, changed),
        }
    }

    fn before_scan(rows: &dyn Read, account: AccountId, changed: Option<ModSeq>) -> Result<Mark, ReadError> {
        let state = |kind| journal::kind(rows, account, kind).map(|row| Since::state(row.state).to_string());
        let (cards, vcards) = (state(Kind::CONTACT_CARD)?, state(Kind::VCARD)?);
        Ok(Mark { cards, vcards, scan: Some(Vec::new()), unread: BTreeSet::new(), changed })
    }

    /// Moves past at most `count` ids; `None` at the end.
    pub fn advance(&mut self, rows: &dyn Read, account: AccountId, count: usize) -> Result<Option<Page>, ReadError> {
        if let Some(after) = self.scan.take() {
            let mut ids = BTreeSet::new();
            for kind in [Kind::CONTACT_CARD, Kind::VCARD] {
                ids.extend(objects(rows, account, kind, Some(&after), count)?.into_iter().map(|(id, _)| id));
            }
            let changed = Vec::from_iter(ids.into_iter().take(count));
            self.scan = changed.last().filter(|_| changed.len() == count).cloned();
            return Ok(Some(changed));
        }
        let is_behind = |kind, position: &str| {
            journal::kind(rows, account, kind).map(|row| Since::parse(position) != Some(Since::state(row.state)))
        };
        let (kind, position) = if is_behind(Kind::CONTACT_CARD, &self.cards)? {
            (Kind::CONTACT_CARD, &mut self.cards)
        } else if is_behind(Kind::VCARD, &self.vcards)? {
            (Kind::VCARD, &mut self.vcards)
        } else {
            return Ok(None);
        };
        let found = Since::parse(position).map(|since| changes::objects(rows, account, kind, &since, count));
        let Some(found) = found.transpose()?.flatten() else {
            let again = Mark::before_scan(rows, account, self.changed)?;
            *self = Mark { unread: std::mem::take(&mut self.unread), ..again };
            return Ok(Some(Vec::new()));
        };
        *position = found.now.to_string();
        // A card and its vCard are destroyed together.
        Ok(Some([found.created, found.updated].concat()))
    }

    /// Stores it, unless another proposer has done so since it was read.
    pub fn change(&self) -> ObjectChanges {
        let value = serde_json::to_vec(self).unwrap_or_default().into();
        let action = match self.changed {
            Some(_) => ObjectAction::Update { value, unchanged_since: self.changed },
            None => ObjectAction::Create(value),
        };
        let changes = vec![ObjectChange { id: ID.to_vec(), action }];
        ObjectChanges { kind: Kind::DAV_STATE, if_in_state: None, changes }
    }
}
