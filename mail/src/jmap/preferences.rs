//! What pages store for their owner, such as theme and language: one object of the account, opaque here.

use crate::accounts::Account;
use crate::mailbox::Mailboxes;
use model::mailbox::journal::Kind;
use model::mailbox::object;
use protocols::imap::store::StoreError;

/// The object's id.
const ID: &[u8] = b"page";

impl Mailboxes {
    /// What was stored last; `None` when nothing was.
    ///
    /// # Errors
    /// As [`Mailboxes::read`].
    pub async fn preferences(&self, owner: &Account) -> Result<Option<Vec<u8>>, StoreError> {
        let account = owner.id;
        let row = self.read(owner.shard, move |rows| object::object(rows, account, Kind::SETTINGS, ID)).await?;
        Ok(row.map(|row| row.value.to_vec()))
    }

    /// Stores a value in the place of the one before.
    ///
    /// # Errors
    /// `Limit` when it is too large; else see [`Mailboxes::change`].
    pub async fn set_preferences(&self, owner: &Account, value: Vec<u8>) -> Result<(), StoreError> {
        self.put_object(owner, Kind::SETTINGS, ID, value).await
    }
}
