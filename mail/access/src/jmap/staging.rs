//! Messages that methods write: their pieces become staged bodies, chunk by chunk.

use super::store::AccountStore;
use crate::limits::APPEND_INLINE_BYTES_MAX;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::body::BodyWriter;
use mail_flow::outbox::Stage;
use mail_mailbox::mailbox::{Mailboxes, blocking_io};
use model::{BodyRef, GroupId};
use protocols::imap::store::StoreError;
use protocols::jmap::compose::{Composer, Composition};
use std::io;
use std::sync::Arc;

/// See the module.
pub struct Staging<'a> {
    mailboxes: &'a Mailboxes,
    shard: GroupId,
    store: Arc<AccountStore>,
    /// Bytes of small bodies so far: they ride in one entry.
    inline_bytes: u64,
}

impl<'a> Staging<'a> {
    /// For an entry of this shard.
    pub fn new(mailboxes: &'a Mailboxes, shard: GroupId, store: Arc<AccountStore>) -> Self {
        Staging { mailboxes, shard, store, inline_bytes: 0 }
    }

    /// Stages a message.
    ///
    /// # Errors
    /// `Limit` when it is too large, `DiskFull`, or `Unavailable` when its bytes cannot be read or kept.
    pub async fn write(&mut self, message: Composition) -> Result<BodyRef, StoreError> {
        if self.mailboxes.proposer.cluster.is_witness_full() {
            return Err(StoreError::DiskFull);
        }
        self.write_within(message, self.mailboxes.message_bytes_max()).await
    }

    async fn write_within(&mut self, message: Composition, bytes_max: u64) -> Result<BodyRef, StoreError> {
        self.compose(message, bytes_max).await.map_err(|error| match error.kind() {
            io::ErrorKind::FileTooLarge => StoreError::Limit,
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => StoreError::DiskFull,
            _ => {
                tracing::warn!(%error, "failed to stage a client's message");
                StoreError::Unavailable
            }
        })
    }

    async fn compose(&mut self, message: Composition, bytes_max: u64) -> io::Result<BodyRef> {
        let cluster = &self.mailboxes.proposer.cluster;
        let mut body = BodyWriter::new(&cluster.bodies(), &self.mailboxes.pieces);
        let (mut composer, push) = (Composer::new(message), || cluster.push(self.shard));
        loop {
            let store = self.store.clone();
            let (advanced, chunk) = blocking_io(move || {
                let chunk = composer.next(&*store)?;
                Ok((composer, chunk))
            })
            .await?;
            composer = advanced;
            let Some(chunk) = chunk else { break };
            if body.size() + chunk.len() as u64 > bytes_max {
                return Err(io::ErrorKind::FileTooLarge.into());
            }
            body.write(&chunk, push).await?;
        }
        let fits_in_entry = self.inline_bytes + body.size() <= APPEND_INLINE_BYTES_MAX;
        let body = if fits_in_entry { body.finish(push).await? } else { body.finish_as_file(push).await? };
        self.inline_bytes += body.inline.as_ref().map_or(0, |bytes| bytes.len() as u64);
        Ok(body)
    }
}

impl Stage for Staging<'_> {
    fn stage(&mut self, message: Composition) -> BoxFuture<'_, Result<BodyRef, StoreError>> {
        // As in SMTP, our trace fields do not count against `message-size`, which the caller has checked.
        self.write_within(message, u64::MAX).boxed()
    }
}
