//! What pages store for their owner, such as theme and language: one object of the account, opaque here.

use mail_core::accounts::Account;
use mail_core::delegation::Query;
use mail_mailbox::Mailboxes;
use model::mailbox::journal::Kind;
use model::mailbox::object;
use model::{AccountId, Read, ReadError};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};

/// The object's id.
const ID: &[u8] = b"page";

/// What was stored last for an account.
#[derive(Serialize, Deserialize)]
pub(super) struct ReadPreferences(AccountId);

impl Query for ReadPreferences {
    const KIND: &'static str = "jmap.preferences";
    type Answer = Option<Vec<u8>>;

    fn read(self, rows: &dyn Read) -> Result<Option<Vec<u8>>, ReadError> {
        Ok(object::object(rows, self.0, Kind::SETTINGS, ID)?.map(|row| row.value.to_vec()))
    }
}

/// What was stored last; `None` when nothing was.
///
/// # Errors
/// As [`Mailboxes::read`].
pub(super) async fn preferences(mailboxes: &Mailboxes, owner: &Account) -> Result<Option<Vec<u8>>, StoreError> {
    mailboxes.delegator.query(owner, ReadPreferences(owner.id)).await
}

/// Stores a value in the place of the one before.
///
/// # Errors
/// `Limit` when it is too large; else see [`Mailboxes::change`].
pub(super) async fn set_preferences(mailboxes: &Mailboxes, owner: &Account, value: Vec<u8>) -> Result<(), StoreError> {
    mailboxes.put_object(owner, Kind::SETTINGS, ID, value).await
}
