//! Uploads: bytes that a client sends ahead for a message that it writes. They are replicated as messages are, so that any node
//! finds them.

use mail_core::accounts::Account;
use mail_core::body::BodyWriter;
use mail_mailbox::Mailboxes;
use model::mailbox::MailboxCommand;
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges, EmailResult};
use model::mailbox::upload::Quota;
use model::{BodyRef, OperationId, Reply};
use protocols_base::store::StoreError;
use protocols_jmap::NewEmail;
use std::io;

/// An upload that is arriving. Dropped it leaves nothing.
pub struct Uploading {
    mailboxes: Mailboxes,
    owner: Account,
    body: BodyWriter,
    bytes_max: u64,
}

/// Begins an upload, or a message for [`Uploading::finish_as_email`].
pub fn upload(mailboxes: &Mailboxes, owner: &Account) -> Uploading {
    let body = BodyWriter::new(&mailboxes.proposer.cluster.bodies(), &mailboxes.pieces);
    Uploading { mailboxes: mailboxes.clone(), owner: owner.clone(), body, bytes_max: mailboxes.message_bytes_max() }
}

/// Makes a staged body an upload; its id and size.
pub(super) async fn keep_upload(
    mailboxes: &Mailboxes,
    owner: &Account,
    body: BodyRef,
) -> Result<(OperationId, u64), StoreError> {
    let (account, id, size) = (owner.id, mailboxes.proposer.operation(), body.size);
    let command = MailboxCommand::UploadEvicting { account, id, body, quota: Quota::CURRENT };
    match mailboxes.change_unordered(owner, command).await? {
        Reply::Done => Ok((id, size)),
        _ => Err(StoreError::Internal),
    }
}

impl Uploading {
    /// The next bytes.
    ///
    /// # Errors
    /// `TooBig` when there are too many, `DiskFull` or `Unavailable` when they cannot be kept.
    pub async fn write(&mut self, bytes: &[u8]) -> Result<(), StoreError> {
        if self.body.size() + bytes.len() as u64 > self.bytes_max {
            return Err(StoreError::TooBig);
        }
        let cluster = &self.mailboxes.proposer.cluster;
        if cluster.is_witness_full() {
            return Err(StoreError::DiskFull);
        }
        self.body.write(bytes, || cluster.push(self.owner.shard)).await.map_err(|error| not_kept(&error))
    }

    /// All bytes are here. They are durable when this returns (I1); its id and size.
    ///
    /// # Errors
    /// As [`Self::write`].
    pub async fn finish(self) -> Result<(OperationId, u64), StoreError> {
        let (mailboxes, owner) = (self.mailboxes.clone(), self.owner.clone());
        keep_upload(&mailboxes, &owner, self.stage().await?).await
    }

    /// All bytes are here, and an entry of the account's shard may name them.
    pub(super) async fn stage(self) -> Result<BodyRef, StoreError> {
        let Uploading { mailboxes, owner, body, .. } = self;
        body.finish(|| mailboxes.proposer.cluster.push(owner.shard)).await.map_err(|error| not_kept(&error))
    }

    /// Makes an Email of the bytes without storing an upload. The same bytes give the same Email, so a retry finds it.
    ///
    /// # Errors
    /// `OverQuota`, or as [`Self::write`].
    pub async fn finish_as_email(self, email: NewEmail) -> Result<(EmailId, EmailResult), StoreError> {
        let Uploading { mailboxes, owner, body, .. } = self;
        mailboxes.know(&owner).await?;
        let cluster = &mailboxes.proposer.cluster;
        let body = body.finish(|| cluster.push(owner.shard)).await.map_err(|error| not_kept(&error))?;
        let (id, mailbox_ids) = (EmailId::of(&body.hash), email.mailboxes.clone());
        let create = EmailChange::Create { message: email.message(body), mailboxes: mailbox_ids };
        let changes = EmailChanges { if_in_state: None, changes: vec![create] };
        match mailboxes.change_unordered(&owner, MailboxCommand::Emails { account: owner.id, changes }).await? {
            Reply::Emails { results, .. } => results.first().map(|result| (id, *result)).ok_or(StoreError::Internal),
            _ => Err(StoreError::Unavailable),
        }
    }
}

fn not_kept(error: &io::Error) -> StoreError {
    if matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded) {
        return StoreError::DiskFull;
    }
    tracing::warn!(%error, "failed to stage an upload");
    StoreError::Unavailable
}
