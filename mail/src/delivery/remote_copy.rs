//! Spam that is held for remote addresses leaves out those that have got it by a rescue from Junk.

use super::filtering::unread;
use super::own_copy::{Original, content};
use super::remote_claim::{Claim, Way};
use super::{Delivery, unavailable};
use crate::hold_reason::HoldReason;
use crate::ids;
use crate::limits::TRACE_FIELDS_BYTES_MAX;
use crate::limits::spam::outgoing::{CLAIM_MS, EXPIRY_BATCH};
use crate::mailbox::source::MessageSource;
use cluster::runtime::blocking;
use model::queue::row::{Lease, Progress, QueueRow};
use model::queue::{Attempt, QueueCommand, small_body, view};
use model::{BodyRef, Command, GroupId, MessageId, ReadError};
use protocols::smtp::Reply;
use std::io;

impl Delivery {
    /// The command that releases a held message, and the claims for [`Self::note_sent`]. Withheld spam is not sent to
    /// those who got it by a rescue.
    ///
    /// # Errors
    /// When a shard does not answer, the body cannot be read, or a rescue is sending the message.
    pub async fn plan_release(
        &self,
        shard: GroupId,
        message: MessageId,
        row: &QueueRow,
    ) -> Result<(QueueCommand, Vec<Claim>), Reply> {
        let (retry, now) = (QueueCommand::Retry { message }, self.clock.now());
        if !is_withheld(row) {
            return Ok((retry, Vec::new()));
        }
        let content = self.withheld_content(shard, message, row).await?.ok_or_else(unavailable)?;
        let (mut used, mut attempts) = (Vec::new(), Vec::new());
        for (recipient, to) in (0u32..).zip(&row.recipients) {
            if let Some(claim) = self.claim(content, &to.address, Way::Release).await? {
                used.push(claim);
            } else {
                let text = "forwarded by a rescue from Junk".to_owned();
                attempts.push(Attempt { recipient, progress: Progress::Delivered, text });
            }
        }
        if attempts.is_empty() {
            return Ok((retry, used));
        }
        let holder = self.cluster.node();
        let lease = Lease { holder, until: now.saturating_add(CLAIM_MS) };
        let claim = Command::Queue(QueueCommand::Claim { messages: vec![message], lease });
        self.propose_in(shard, ids::operation(now), claim).await?;
        let (delay_told, notices) = (false, Vec::new());
        Ok((QueueCommand::Report { message, holder, attempts, next_attempt_at: now, delay_told, notices }, used))
    }

    /// Removes the held copies of a message whose recipients have all got it by a rescue.
    pub(super) async fn remove_held_copies(&self, original: Original) -> Result<(), Reply> {
        let shards = Vec::from_iter(self.cluster.shards());
        for shard in shards {
            let rows = self.rows(shard).await?;
            let similar = blocking(move || -> Result<Vec<(MessageId, QueueRow)>, ReadError> {
                let (mut found, mut after) = (Vec::new(), None);
                loop {
                    let mut page = view::list(&rows, after, EXPIRY_BATCH)?;
                    let Some(&(last, _)) = page.last() else { return Ok(found) };
                    after = Some(last);
                    page.retain(|(_, row)| row.size.abs_diff(original.size) <= TRACE_FIELDS_BYTES_MAX as u64);
                    found.extend(page.into_iter().filter(|(_, row)| is_withheld(row)));
                }
            });
            let similar = similar.await.map_err(|error| unread(&error))?.map_err(|error| unread(&error))?;
            for (message, row) in similar {
                if self.withheld_content(shard, message, &row).await? == Some(original.content)
                    && self.were_all_rescued(&row, original.content).await?
                {
                    let remove = Command::Queue(QueueCommand::Remove { message });
                    self.propose_in(shard, ids::operation(self.clock.now()), remove).await?;
                    tracing::info!(id = %message, "held copy of a rescued message removed from the queue");
                }
            }
        }
        Ok(())
    }

    async fn were_all_rescued(&self, row: &QueueRow, content: blake3::Hash) -> Result<bool, Reply> {
        for to in &row.recipients {
            if !self.was_rescued(content, &to.address).await? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// `None` if this node cannot read the body.
    async fn withheld_content(
        &self,
        shard: GroupId,
        message: MessageId,
        row: &QueueRow,
    ) -> Result<Option<blake3::Hash>, Reply> {
        let (rows, bodies, hash, size) = (self.rows(shard).await?, self.cluster.bodies(), row.hash, row.size);
        let read = blocking(move || -> io::Result<blake3::Hash> {
            let inline = small_body::of(&rows, message).map_err(io::Error::other)?.map(Into::into);
            content(&MessageSource::of(&bodies, &BodyRef { hash, size, inline }))
        });
        Ok(read.await.map_err(|error| unread(&error))?.ok())
    }
}

fn is_withheld(row: &QueueRow) -> bool {
    matches!(HoldReason::of(row), Some(HoldReason::WithheldSpam(_)))
}
