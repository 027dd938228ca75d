//! Copies a removed account's record of first folders ahead of its mail. A selection of messages would leave the record
//! behind, and so would an undelete that is interrupted.

use super::DeletedMail;
use bytes::Bytes;
use mail_core::accounts::Account;
use mail_core::delegation::Query;
use mail_mailbox::mailbox::first_folders::adoption;
use model::mailbox::journal::Kind;
use model::mailbox::object::ObjectResult;
use model::mailbox::retained::{self, Item, first_id_at};
use model::{AccountId, MessageId, Read, ReadError, Reply};
use protocols::imap::store::StoreError;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// The next retained chunk: the id of its item, and its own id and value.
#[derive(Serialize, Deserialize)]
pub(super) struct NextChunk {
    account: AccountId,
    after: Option<MessageId>,
}

impl Query for NextChunk {
    const KIND: &'static str = "undelete.first-folders";
    type Answer = Option<(MessageId, Vec<u8>, Bytes)>;

    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError> {
        let (start, mut found) = (self.after.unwrap_or(first_id_at(0)), None);
        retained::visit(rows, self.account, start, &mut |at, retained| match retained.item {
            Item::Object { kind: Kind::FIRST_FOLDERS, id, value } if Some(at) != self.after => {
                found = Some((at, id, value));
                ControlFlow::Break(())
            }
            _ => ControlFlow::Continue(()),
        })?;
        Ok(found)
    }
}

impl DeletedMail {
    /// The chunks stay retained, since the rest of the mail may go to another account.
    pub(super) async fn copy_first_folders(&self, into: &Account) -> Result<(), StoreError> {
        let (account, mut after) = (into.id, None);
        while let Some((at, id, value)) = self.query(NextChunk { account: self.account, after }).await? {
            after = Some(at);
            let Some(command) = self.read(move |rows| adoption(rows, account, id, value)).await? else { continue };
            let reply = self.proposer.carry_out(into, self.proposer.operation(), command).await?;
            let Reply::Objects { results, .. } = reply else { return Err(StoreError::Internal) };
            if !matches!(results[..], [ObjectResult::Done | ObjectResult::Exists]) {
                return Err(StoreError::Limit);
            }
        }
        Ok(())
    }
}
