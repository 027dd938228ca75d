//! COPY and MOVE of a session: all the messages it names or none (RFC 2180 section 4.4.1), or those that are left when it
//! named them by UID (RFC 9051 section 6.4.9).

use super::reading;
use super::reads::States;
use crate::limits::COPY_TRIES_MAX;
use mail_core::accounts::Account;
use mail_mailbox::Mailboxes;
use mail_mailbox::parts::{self, PartOf, Transfer};
use model::mailbox::MailboxCommand;
use model::mailbox::copy_part::CopyPart;
use model::{Reply, UidSet};
use protocols_base::store::StoreError;
use protocols_imap::store::{Absent, Copied};

/// Copies or moves messages.
///
/// # Errors
/// `Gone` when a message does not exist and `absent` has that refused; else as [`Mailboxes::change`].
pub async fn copy(
    mailboxes: &Mailboxes,
    owner: &Account,
    transfer: Transfer,
    asked: UidSet,
    absent: Absent,
) -> Result<Copied, StoreError> {
    let count = asked.len();
    let parts = parts::divide(mailboxes, owner, transfer.source, asked.clone(), PartOf::Files).await?;
    if absent == Absent::Refused && parts.iter().map(UidSet::len).sum::<u64>() < count {
        return Err(StoreError::Gone);
    }

    // A COPY that does not fit is refused before a client can see any of it.
    if parts.len() > 1
        && let Some(quota) = mailboxes.limit(owner)?
    {
        let Transfer { source, destination, remove } = transfer;
        let whole = MailboxCommand::Copy { account: owner.id, source, destination, uids: asked, remove };
        mailboxes.check_quota(owner, quota, &whole).await?;
    }

    let change = |command| copy_part(mailboxes, owner, command, absent);
    parts::transfer(mailboxes, owner, transfer, parts, change).await
}

/// Carries out one entry. The rules refuse it when a message is gone; where that does not matter, it is proposed again
/// without that message.
async fn copy_part(
    mailboxes: &Mailboxes,
    owner: &Account,
    mut command: MailboxCommand,
    absent: Absent,
) -> Result<Reply, StoreError> {
    for _ in 0..COPY_TRIES_MAX {
        let done = mailboxes.change(owner, command.clone()).await;
        if absent == Absent::Refused || !matches!(done, Err(StoreError::Gone)) {
            return done;
        }
        let (MailboxCommand::Copy { source, uids, .. }
        | MailboxCommand::CopyPart { part: CopyPart { source, uids, .. }, .. }) = &mut command
        else {
            return done;
        };
        let asked = States { folder: *source, uids: uids.clone(), guest: None };
        let left = reading::current(mailboxes, owner, asked).await?;
        *uids = left.iter().map(|state| state.uid).collect();
    }
    Err(StoreError::Unavailable)
}
