//! Writes the objects of an account: small values by kind and id, such as scripts, passkeys and access control lists.

use super::Mailboxes;
use mail_core::accounts::Account;
use model::Reply;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use protocols_base::store::StoreError;

impl Mailboxes {
    /// Creates an object or replaces its value.
    ///
    /// # Errors
    /// `Limit` when it is too large; else see [`Mailboxes::change`].
    pub async fn put_object(&self, owner: &Account, kind: Kind, id: &[u8], value: Vec<u8>) -> Result<(), StoreError> {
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
    pub async fn change_object(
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

    /// Changes objects, of which the last one counts; false when another session was first.
    ///
    /// # Errors
    /// `Limit` when there would be too many; else as [`Mailboxes::change`].
    pub async fn change_objects(
        &self,
        owner: &Account,
        kind: Kind,
        changes: Vec<ObjectChange>,
    ) -> Result<bool, StoreError> {
        let changes = ObjectChanges { kind, if_in_state: None, changes };
        match self.change(owner, MailboxCommand::Objects { account: owner.id, changes }).await? {
            Reply::Objects { results, .. } => match results.last() {
                Some(ObjectResult::Done) | None => Ok(true),
                Some(ObjectResult::Stale | ObjectResult::Exists | ObjectResult::NotFound) => Ok(false),
                Some(_) => Err(StoreError::Limit),
            },
            _ => Err(StoreError::Internal),
        }
    }
}
