//! What pages store for their owner, such as theme and language: one object of the account, opaque here.

use super::Mailboxes;
use crate::accounts::Account;
use model::Reply;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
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

    /// Creates an object or replaces its value. Errors as [`Self::set_preferences`].
    pub(super) async fn put_object(
        &self,
        owner: &Account,
        kind: Kind,
        id: &[u8],
        value: Vec<u8>,
    ) -> Result<(), StoreError> {
        let value = bytes::Bytes::from(value);
        let update = ObjectAction::Update { value: value.clone(), unchanged_since: None };
        // Another client may make it first.
        for action in [update.clone(), ObjectAction::Create(value), update] {
            match self.change_object(owner, kind, id, action).await? {
                Some(ObjectResult::Done) => return Ok(()),
                Some(ObjectResult::NotFound | ObjectResult::Exists) => {}
                _ => return Err(StoreError::Limit),
            }
        }
        Err(StoreError::Unavailable)
    }

    /// Changes one object of the account. `None` when the shard refuses such changes.
    ///
    /// # Errors
    /// See [`Mailboxes::change`].
    pub(crate) async fn change_object(
        &self,
        owner: &Account,
        kind: Kind,
        id: &[u8],
        action: ObjectAction,
    ) -> Result<Option<ObjectResult>, StoreError> {
        self.know(owner).await?;
        let changes = vec![ObjectChange { id: id.to_vec(), action }];
        let changes = ObjectChanges { kind, if_in_state: None, changes };
        match self.change(owner, MailboxCommand::Objects { account: owner.id, changes }).await? {
            Reply::Objects { results, .. } => Ok(results.first().copied()),
            _ => Ok(None),
        }
    }
}
