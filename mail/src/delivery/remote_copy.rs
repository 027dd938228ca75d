//! A remote address gets one copy of withheld spam, whether links of several accounts or `queue release` send it.
//! Each way uses up an operation id that follows from the message and the address.

use super::filtering::unread;
use super::own_copy::{Original, content};
use super::sending::caused_by;
use super::{Delivery, shard_for};
use crate::hold_reason::HoldReason;
use crate::ids;
use crate::limits::spam::outgoing::EXPIRY_BATCH;
use crate::limits::{SETTLED_AGE_MS_MAX, TRACE_FIELDS_BYTES_MAX};
use crate::mailbox::source::MessageSource;
use cluster::runtime::blocking;
use model::queue::row::{Lease, Progress, QueueRow};
use model::queue::{Attempt, QueueCommand, small_body, view};
use model::{AccountId, BodyRef, Command, GroupId, MessageId, ReadError, UnixMillis};
use protocols::smtp::Reply;
use serde::Serialize;
use std::io;

/// A copy has one id for this long: shards forget an id by its time, and Junk can be older than that.
const ID_PERIOD_MS: u64 = 24 * 3600 * 1000;
/// Long enough for the one proposal that follows the claim.
const CLAIM_MS: u64 = 5 * 60 * 1000;

/// The id for now, and all that shards still remember, including that one.
pub(super) fn recent_ids(now: UnixMillis, account: AccountId, what: impl Serialize) -> (MessageId, Vec<MessageId>) {
    let id_of = |periods_ago: u64| {
        let time = (now / ID_PERIOD_MS).saturating_sub(periods_ago) * ID_PERIOD_MS;
        caused_by(MessageId::new(time, [0; 10]), account, &what)
    };
    (id_of(0), (0..=SETTLED_AGE_MS_MAX / ID_PERIOD_MS).map(id_of).collect())
}

/// How a copy was sent.
#[derive(Clone, Copy, Serialize)]
pub(super) enum Way {
    Rescued,
    Released,
}

impl Way {
    /// As [`recent_ids`].
    pub fn ids(self, now: UnixMillis, content: blake3::Hash, address: &str) -> (MessageId, Vec<MessageId>) {
        recent_ids(now, AccountId(0), (self, *content.as_bytes(), address.to_lowercase()))
    }
}

impl Delivery {
    pub(super) async fn is_any_queued(&self, ids: Vec<MessageId>) -> Result<bool, Reply> {
        for id in ids {
            if self.is_queued(id).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The command that releases a held message, and the ids for [`Self::note_release`]. Withheld spam is not sent to
    /// those who got it by a rescue.
    ///
    /// # Errors
    /// When a shard does not answer.
    pub async fn plan_release(
        &self,
        shard: GroupId,
        message: MessageId,
        row: &QueueRow,
    ) -> Result<(QueueCommand, Vec<MessageId>), Reply> {
        let (retry, now) = (QueueCommand::Retry { message }, self.clock.now());
        let Some(content) = self.withheld_content(shard, message, row).await? else { return Ok((retry, Vec::new())) };
        let used = Vec::from_iter(row.recipients.iter().map(|to| Way::Released.ids(now, content, &to.address).0));
        let attempts = self.rescued_recipients(row, content).await?;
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

    /// After a release, so that no rescue sends the message again.
    pub async fn note_release(&self, used: Vec<MessageId>) {
        for id in used {
            let shard = shard_for(self.cluster.shards(), id, |_| false);
            if let Err(reply) = self.propose_in(shard, id, Command::Queue(QueueCommand::Enqueue(Vec::new()))).await {
                tracing::warn!(%reply, "failed to record the release of withheld spam");
                return;
            }
        }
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
                    && self.rescued_recipients(&row, original.content).await?.len() == row.recipients.len()
                {
                    let remove = Command::Queue(QueueCommand::Remove { message });
                    self.propose_in(shard, ids::operation(self.clock.now()), remove).await?;
                    tracing::info!(id = %message, "held copy of a rescued message removed from the queue");
                }
            }
        }
        Ok(())
    }

    async fn rescued_recipients(&self, row: &QueueRow, content: blake3::Hash) -> Result<Vec<Attempt>, Reply> {
        let mut attempts = Vec::new();
        for (recipient, to) in (0u32..).zip(&row.recipients) {
            if self.is_any_queued(Way::Rescued.ids(self.clock.now(), content, &to.address).1).await? {
                let text = "forwarded by a rescue from Junk".to_owned();
                attempts.push(Attempt { recipient, progress: Progress::Delivered, text });
            }
        }
        Ok(attempts)
    }

    /// `None` if the message is not withheld spam, or this node cannot read its body.
    async fn withheld_content(
        &self,
        shard: GroupId,
        message: MessageId,
        row: &QueueRow,
    ) -> Result<Option<blake3::Hash>, Reply> {
        if !is_withheld(row) {
            return Ok(None);
        }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_is_known_by_its_message_and_address_on_later_days() {
        let ids = |day: u64, text: &[u8], to: &str| Way::Rescued.ids(day * ID_PERIOD_MS, blake3::hash(text), to);
        let first = ids(100, b"a", "ann@example.net").0;
        assert!(ids(103, b"a", "Ann@example.net").1.contains(&first));
        assert!(ids(100, b"b", "ann@example.net").0 != first && ids(100, b"a", "bob@example.net").0 != first);
    }
}
