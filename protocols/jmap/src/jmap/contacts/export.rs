//! Contacts as a vCard file.

use super::decode;
use crate::limits::contacts::CARDS_PER_READ;
use crate::vcard;
use model::mailbox::journal::Kind;
use model::mailbox::object::objects;
use model::{AccountId, Read, ReadError};
use serde::{Deserialize, Serialize};

/// A part of the file.
#[derive(Serialize, Deserialize)]
pub struct Part {
    /// Some cards.
    pub text: String,
    /// The id of the last one: the next part begins behind it.
    pub last: Vec<u8>,
    /// Cards that cannot be converted, and are missing.
    pub missing: usize,
}

/// The cards behind one; `None` when there are no more.
///
/// # Errors
/// When rows cannot be read.
pub fn part(
    from: &dyn Read,
    account: AccountId,
    after: Option<&[u8]>,
    is_version_4: bool,
) -> Result<Option<Part>, ReadError> {
    cards(from, account, after, is_version_4, CARDS_PER_READ)
}

/// As [`part`], with at most `count` cards.
///
/// # Errors
/// When rows cannot be read.
pub fn cards(
    from: &dyn Read,
    account: AccountId,
    after: Option<&[u8]>,
    is_version_4: bool,
    count: usize,
) -> Result<Option<Part>, ReadError> {
    let rows = objects(from, account, Kind::CONTACT_CARD, after, count)?;
    let Some((last, _)) = rows.last() else { return Ok(None) };
    let mut part = Part { text: String::new(), last: last.clone(), missing: 0 };
    for (_, row) in &rows {
        match vcard::write(&decode(row), is_version_4) {
            Some(card) => part.text.push_str(&card),
            None => part.missing += 1,
        }
    }
    Ok(Some(part))
}
