//! Decides who sends withheld spam to a remote address: the first rescue or release that claims it in the directory.

use super::filtering::unread;
use super::{Delivery, unavailable};
use crate::ids;
use crate::limits::SETTLED_AGE_MS_MAX;
use crate::limits::spam::outgoing::{CLAIM_KEPT_MS, CLAIM_MS, EXPIRY_BATCH};
use cluster::runtime::blocking;
use model::directory::registry::{self, SettingKey};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, view};
use model::{Command, GroupId, MessageId, Reply as Applied, UnixMillis};
use protocols::smtp::Reply;
use serde::{Deserialize, Serialize};

/// How a copy is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Way {
    /// As a new message with this id.
    Rescue(MessageId),
    /// As the held one.
    Release,
}

/// The value of a [`registry::SPAM_SENT`] row.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Row {
    way: Way,
    at: UnixMillis,
    is_sent: bool,
}

/// The right to send a message to one address.
pub struct Claim {
    key: SettingKey,
    row: Row,
}

/// What an earlier claim means for a request.
#[derive(Debug, PartialEq, Eq)]
enum Earlier {
    /// The address has its copy.
    Sent,
    /// Sending in its way again does not double the copy.
    Shared,
    /// Its holder may be about to send.
    Pending,
    /// Its holder has failed, or stopped before it could record the sending (I7).
    Abandoned,
}

impl Row {
    fn meaning_for(self, wanted: Way, now: UnixMillis) -> Earlier {
        match (self.way, wanted) {
            // A message that is still held has not been sent.
            (Way::Release, Way::Release) => Earlier::Shared,
            _ if self.is_sent => Earlier::Sent,
            (Way::Rescue(id), Way::Rescue(_)) if now.saturating_sub(id.millis()) < SETTLED_AGE_MS_MAX => {
                Earlier::Shared
            }
            _ if now.saturating_sub(self.at) < CLAIM_MS => Earlier::Pending,
            _ => Earlier::Abandoned,
        }
    }

    fn parse(value: &str) -> Option<Row> {
        serde_json::from_str(value).ok()
    }

    fn value(self) -> Option<String> {
        serde_json::to_string(&self).ok()
    }
}

impl Claim {
    pub(super) fn way(&self) -> Way {
        self.row.way
    }
}

fn key(content: blake3::Hash, address: &str) -> SettingKey {
    let hash = blake3::keyed_hash(content.as_bytes(), address.to_lowercase().as_bytes());
    registry::SPAM_SENT.of(hash.to_hex().as_str())
}

impl Delivery {
    /// `None` if the address has its copy. A temporary error while another request is sending it.
    pub(super) async fn claim(
        &self,
        content: blake3::Hash,
        address: &str,
        wanted: Way,
    ) -> Result<Option<Claim>, Reply> {
        let key = key(content, address);
        // After a lost race, the second look finds the winner.
        for _ in 0..2 {
            let (stored, now) = (self.stored_claim(&key).await?, self.clock.now());
            let mut way = wanted;
            if let Some(row) = stored.as_deref().and_then(Row::parse) {
                match (row.meaning_for(wanted, now), row.way) {
                    (Earlier::Sent, _) => return Ok(None),
                    (Earlier::Shared, _) if row.is_sent || now.saturating_sub(row.at) < CLAIM_MS / 2 => {
                        return Ok(Some(Claim { key, row }));
                    }
                    // Renewed, or another request could take it for abandoned meanwhile.
                    (Earlier::Shared, shared) => way = shared,
                    (_, Way::Rescue(id)) if self.is_queued(id).await? => return Ok(None),
                    (Earlier::Pending, _) => return Err(unavailable()),
                    (Earlier::Abandoned, _) => {}
                }
            }
            let row = Row { way, at: now, is_sent: false };
            if self.swap_claim(Swap::new(key.clone(), stored, row.value())).await? {
                return Ok(Some(Claim { key, row }));
            }
        }
        Err(unavailable())
    }

    /// Whether a rescue has sent the message to the address.
    pub(super) async fn was_rescued(&self, content: blake3::Hash, address: &str) -> Result<bool, Reply> {
        let stored = self.stored_claim(&key(content, address)).await?;
        Ok(stored.as_deref().and_then(Row::parse).is_some_and(|row| row.is_sent && row.way != Way::Release))
    }

    /// Records that the claimed copies are on their way.
    pub async fn note_sent(&self, claims: Vec<Claim>) {
        if claims.is_empty() {
            return;
        }
        for Claim { key, row } in claims {
            let swap = Swap::new(key, row.value(), Row { is_sent: true, ..row }.value());
            if let Err(reply) = self.swap_claim(swap).await {
                tracing::warn!(%reply, "failed to record that withheld spam was sent");
            }
        }
        if let Err(reply) = self.forget_old_claims().await {
            tracing::warn!(%reply, "failed to remove old records of withheld spam");
        }
    }

    async fn forget_old_claims(&self) -> Result<(), Reply> {
        let (rows, now) = (self.rows(GroupId::DIRECTORY).await?, self.clock.trusted_now().unwrap_or(0));
        let all = blocking(move || registry::SPAM_SENT.all(&rows)).await;
        let all = all.map_err(|error| unread(&error))?.map_err(|error| unread(&error))?;
        let is_old = |value: &str| Row::parse(value).is_some_and(|row| now.saturating_sub(row.at) > CLAIM_KEPT_MS);
        let old = Vec::from_iter(all.into_iter().filter(|(_, value)| is_old(value)).take(EXPIRY_BATCH));
        for (name, value) in old {
            self.swap_claim(Swap::new(registry::SPAM_SENT.of(&name), Some(value), None)).await?;
        }
        Ok(())
    }

    async fn stored_claim(&self, key: &SettingKey) -> Result<Option<String>, Reply> {
        view::setting(&self.rows(GroupId::DIRECTORY).await?, key).map_err(|error| unread(&error))
    }

    /// Carries no audit record: that belongs to the entry that sends the message.
    async fn swap_claim(&self, swap: Swap) -> Result<bool, Reply> {
        let command = Command::Directory(DirectoryCommand::SwapSettings { swaps: vec![swap] });
        let reply = self.cluster.propose(GroupId::DIRECTORY, ids::operation(self.clock.now()), command).await;
        Ok(reply.map_err(|_| unavailable())? == Applied::Done)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_claim_bars_other_ways_until_it_is_abandoned_and_a_sent_copy_bars_them_for_good() {
        let [first, second] = [1, 2].map(|byte| Way::Rescue(MessageId::new(0, [byte; 10])));
        let meaning = |way, is_sent, wanted, now| Row { way, at: 0, is_sent }.meaning_for(wanted, now);
        for (way, wanted) in [(first, Way::Release), (Way::Release, second)] {
            assert_eq!(meaning(way, false, wanted, 1), Earlier::Pending);
            assert_eq!(meaning(way, false, wanted, CLAIM_MS), Earlier::Abandoned);
            assert_eq!(meaning(way, true, wanted, CLAIM_KEPT_MS), Earlier::Sent);
        }
        assert_eq!(meaning(first, false, second, CLAIM_MS), Earlier::Shared);
        assert_eq!(meaning(first, true, second, CLAIM_KEPT_MS), Earlier::Sent);
        assert_eq!(meaning(Way::Release, true, Way::Release, 1), Earlier::Shared);
    }
}
