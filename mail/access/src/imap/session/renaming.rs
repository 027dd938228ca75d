//! RENAME of a session.

use super::super::copying;
use super::{Answer, MailboxSession};
use crate::imap::reads::RenameRefusal;
use mail_mailbox::parts::Transfer;
use model::mailbox::MailboxCommand;
use model::mailbox::name::{self, INBOX};
use model::{Uid, UidSet};
use protocols_base::store::StoreError;
use protocols_imap::store::{Absent, Reply};

impl MailboxSession {
    pub(super) async fn rename(&self, from: String, to: String) -> Answer {
        if let Some(refusal) = self.read(RenameRefusal { old: from.clone(), new: to.clone() }).await? {
            return Err(refusal);
        }
        if name::canonical(&from).is_some_and(|from| from == INBOX) {
            return self.rename_inbox(to).await;
        }
        self.done(|account| MailboxCommand::RenameFolder { account, from, to }).await
    }

    /// RFC 9051 section 6.3.6: INBOX stays, and its messages move to a new mailbox. They may be too many for one entry
    /// (I9), so this is a CREATE and a MOVE.
    async fn rename_inbox(&self, name: String) -> Answer {
        let source = self.folder(INBOX).await?;
        let created = self.change(|account| MailboxCommand::CreateFolder { account, name, special_use: None }).await?;
        let model::Reply::Folder { folder: destination, .. } = created else { return Err(StoreError::Internal) };

        let (mailboxes, owner) = (self.mailboxes.unobserved(), self.owner()?);
        let transfer = Transfer { source, destination, remove: true };
        match copying::copy(&mailboxes, &owner, transfer, UidSet::range(1, Uid::MAX), Absent::PassedOver).await {
            Ok(moved) if moved.is_partial => Err(StoreError::Incomplete),
            Ok(_) => Ok(Reply::Done),
            Err(error) => Err(error.after_a_change()),
        }
    }
}
