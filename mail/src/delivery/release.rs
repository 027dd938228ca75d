//! Chooses the command that releases a held message.

use super::filtering::unread;
use super::own_copy::content;
use super::{Delivery, unavailable};
use crate::hold_reason::HoldReason;
use crate::mailbox::source::MessageSource;
use crate::replication::format::supports;
use cluster::runtime::blocking;
use model::queue::row::QueueRow;
use model::queue::{QueueCommand, small_body};
use model::{BodyRef, Feature, GroupId, MessageId};
use protocols::smtp::Reply;
use std::io;

impl Delivery {
    /// Withheld spam can also leave by a rescue from Junk, so `copy_claim.rs` decides which copy is sent. It may
    /// have been held for longer than the queue's lifetime, which therefore starts again.
    ///
    /// # Errors
    /// When the shard does not answer, or the body cannot be read.
    pub async fn plan_release(
        &self,
        shard: GroupId,
        message: MessageId,
        row: &QueueRow,
    ) -> Result<QueueCommand, Reply> {
        let is_withheld = matches!(HoldReason::of(row), Some(HoldReason::WithheldSpam(_)));
        if !is_withheld || !supports(&self.cluster, Feature::JunkDigest).await.map_err(|_| unavailable())? {
            return Ok(QueueCommand::Retry { message });
        }
        let (rows, bodies, hash, size) = (self.rows(shard).await?, self.cluster.bodies(), row.hash, row.size);
        let read = blocking(move || -> io::Result<blake3::Hash> {
            let inline = small_body::of(&rows, message).map_err(io::Error::other)?.map(Into::into);
            content(&MessageSource::of(&bodies, &BodyRef { hash, size, inline }))
        });
        let read = read.await.map_err(|error| unread(&error))?;
        let written = read.map_err(|_| Reply::try_later("This node cannot read the message now"))?;
        let expires_at = self.clock.now().saturating_add(self.retry.get().lifetime_ms);
        Ok(QueueCommand::Release { message, content: *written.as_bytes(), expires_at })
    }
}
