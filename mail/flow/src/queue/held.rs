//! The queue's part in holding an account's outgoing mail. [`mail_junk::spam::outgoing`] decides.

use super::worker::{Job, Worker};
use crate::delivery::commit::announce_hold;
use crate::recipients::is_archive_copy;
use futures::FutureExt as _;
use mail_core::hold_reason::HoldReason;
use mail_core::ids;
use mail_junk::spam::SpamFilter;
use model::queue::row::Progress;
use model::queue::{Attempt, HELD, QueueCommand};
use model::{AccountId, Command, Reply, UnixMillis};

impl Worker {
    fn screened(&self, job: &Job) -> Option<(&SpamFilter, AccountId)> {
        let screened = self.delivery.spam().zip(job.submitter).filter(|_| job.is_outgoing)?;
        // An archive copy alone does not make mail outgoing.
        job.row.recipients.iter().any(|to| !is_archive_copy(to)).then_some(screened)
    }

    /// When a message is given up. Its lifetime starts again when its account is released.
    pub(super) fn expires_at(&self, job: &Job) -> UnixMillis {
        let expiry = self.expiry.get();
        let usual = expiry.of(job.row.accepted_at, job.row.expires_at);
        let released_at = self.screened(job).map(|(spam, account)| spam.holds.released_at(account));
        let released_at = released_at.filter(|at| *at >= job.row.accepted_at);
        released_at.map_or(usual, |at| usual.max(at.saturating_add(expiry.lifetime_ms)))
    }

    /// Whether a message must be put on hold instead of being sent.
    pub(super) async fn must_hold(&self, job: &Job) -> bool {
        let Some((spam, account)) = self.screened(job) else { return false };
        spam.holds.screen_outgoing(account, job.message, &job.row, self.open(job)).await
    }

    /// Counts the recipients that other servers have accepted and rejected in one attempt.
    pub(super) async fn count_for_submitter(&self, job: &Job, relayed: u32, mut bounced: Vec<usize>) {
        if let Some((spam, account)) = self.screened(job) {
            bounced.retain(|at| job.row.recipients.get(*at).is_some_and(|to| !is_archive_copy(to)));
            spam.holds.count_results(account, job.message, &job.row, (relayed, &bounced)).await;
            if !bounced.is_empty() {
                announce_hold(&self.delivery.shards, spam, account).boxed().await;
            }
        }
    }

    /// Ends the claim and leaves the message on hold, where it neither expires nor causes notices.
    pub(super) async fn hold_for(&self, job: &Job, reason: HoldReason<'static>) {
        let message = job.message;
        let first = (0..).zip(&job.row.recipients).find(|(_, to)| to.progress.is_pending());
        let text = reason.last_text();
        let attempt = first.map(|(recipient, _)| Attempt { recipient, progress: Progress::Pending, text });
        let report = QueueCommand::Report {
            message,
            holder: self.cluster.node(),
            attempts: Vec::from_iter(attempt),
            next_attempt_at: HELD,
            delay_told: false,
            notices: Vec::new(),
        };
        self.change_hold(job, report).await;
    }

    /// Holds a message with the other outgoing mail of its account.
    pub(super) async fn hold(&self, job: &Job) {
        let message = job.message;
        self.hold_for(job, HoldReason::Account).await;
        tracing::info!(id = %message, "message held with its account's outgoing mail");
        // A concurrent release may have read this shard before the report.
        let Some((spam, account)) = self.screened(job) else { return };
        if spam.holds.is_released(account).await {
            self.change_hold(job, QueueCommand::Retry { message }).await;
        } else {
            announce_hold(&self.delivery.shards, spam, account).boxed().await;
        }
    }

    async fn change_hold(&self, job: &Job, command: QueueCommand) {
        let outcome = self.keep(job.shard, ids::operation(self.clock.now()), Command::Queue(command)).await;
        if outcome != Ok(Reply::Done) {
            tracing::warn!(id = %job.message, ?outcome, "failed to change the hold of a queued message");
        }
    }
}
