//! Contacts as a vCard file. A card that came as a vCard is written with its own bytes.

use super::mirror::mirrors;
use super::{book_of, decode};
use crate::limits::contacts::{CARDS_PER_READ, VCARD_BYTES_PER_STEP};
use crate::vcard;
use bytes::Bytes;
use model::mailbox::dav;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectRow, objects};
use model::{AccountId, BodyRef, Read, ReadError};
use protocols_ical::content::{Component, as_text, with_uid};
use serde::{Deserialize, Serialize};

/// A part of the file.
#[derive(Serialize, Deserialize)]
pub struct Part {
    /// Some cards; none if all that were read are in other address books.
    pub text: String,
    /// The id of the last one: the next part begins behind it.
    pub last: Vec<u8>,
    /// Cards that cannot be converted, and are missing.
    pub missing: usize,
}

/// A card to be exported.
pub struct Card {
    pub id: Vec<u8>,
    /// Its vCard, unless the server generated that.
    pub vcard: Option<BodyRef>,
    /// Its JSContact, if it has an edit that `vcard` lacks.
    pub edit: Option<Bytes>,
    row: ObjectRow,
}

impl Card {
    /// Whether it is in the address book with this id.
    pub fn is_in(&self, book: &str) -> bool {
        book == book_of(&decode(&self.row))
    }

    /// `vcard` are the bytes of [`Self::vcard`]. `None` when the card cannot be converted.
    pub fn text(&self, vcard: Option<&[u8]>, is_version_4: bool) -> Option<String> {
        let own = vcard.and_then(|vcard| of_vcard(&self.id, vcard, self.edit.as_deref(), is_version_4));
        own.or_else(|| vcard::write(&decode(&self.row), is_version_4))
    }
}

/// The text of a [`Card`] that has a vCard; `None` when that cannot be parsed.
pub fn of_vcard(id: &[u8], vcard: &[u8], edit: Option<&[u8]>, is_version_4: bool) -> Option<String> {
    let patched = match edit {
        Some(edit) => Some(vcard::patch(&Component::parse(vcard).ok()?, &serde_json::from_slice(edit).ok()?).write()),
        None => None,
    };
    let converted = vcard::version::convert(patched.as_deref().unwrap_or(vcard), is_version_4)?;
    let converted = with_uid(&converted, id).unwrap_or(converted);
    Some(format!("{}\r\n", as_text(&converted).trim_start_matches('\u{feff}').trim_ascii()))
}

/// The card behind one; `None` when there are no more.
///
/// # Errors
/// When rows cannot be read.
pub fn next(from: &dyn Read, account: AccountId, after: Option<&[u8]>) -> Result<Option<Card>, ReadError> {
    let Some((id, row)) = objects(from, account, Kind::CONTACT_CARD, after, 1)?.pop() else { return Ok(None) };
    let stored = dav::resource(from, account, Kind::VCARD, &id)?.filter(|stored| !stored.resource.is_generated);
    let edit = stored.as_ref().filter(|stored| !mirrors(stored, &row)).map(|_| row.value.clone());
    Ok(Some(Card { id, vcard: stored.map(|stored| stored.resource.body), edit, row }))
}

/// The cards behind one, of one address book or of all; `None` when there are no more. `content` reads a stored vCard.
///
/// # Errors
/// When rows or bytes cannot be read.
pub fn part<E: From<ReadError>>(
    from: &dyn Read,
    account: AccountId,
    book: Option<&str>,
    after: Option<&[u8]>,
    is_version_4: bool,
    content: &dyn Fn(&BodyRef) -> Result<Bytes, E>,
) -> Result<Option<Part>, E> {
    let (mut text, mut missing, mut last) = (String::new(), 0, None::<Vec<u8>>);
    for _ in 0..CARDS_PER_READ {
        let Some(card) = next(from, account, last.as_deref().or(after))? else { break };
        if book.is_none_or(|book| card.is_in(book)) {
            let vcard = card.vcard.as_ref().map(content).transpose()?;
            match card.text(vcard.as_deref(), is_version_4) {
                Some(card) => text.push_str(&card),
                None => missing += 1,
            }
        }
        last = Some(card.id);
        if text.len() > VCARD_BYTES_PER_STEP {
            break;
        }
    }
    Ok(last.map(|last| Part { text, last, missing }))
}
