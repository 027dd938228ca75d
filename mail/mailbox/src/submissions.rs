//! Stores the queue's results in the JMAP submission of a message. [`delivery_status`] makes the command; this file
//! reads the rows and proposes. A failure here never affects the message.

use cluster::Cluster;
use cluster::runtime::{blocking, timeout};
use mail_core::ids;
use mail_core::limits::queue::SUBMISSION_RESULT_TIMEOUT;
use mail_core::replication::rules::by_latest_rules;
use model::mailbox::object::ObjectResult;
use model::queue::row::{Progress, QueueRecipient, QueueRow};
use model::queue::{Attempt, view};
use model::{AccountId, GroupId, MessageId, Reply, UnixMillis};
use protocols_jmap::delivery_status;
use std::sync::Arc;

type Failure = Box<dyn std::error::Error + Send + Sync>;

/// New results for recipients of one queued message.
pub struct SubmissionResults {
    shard: GroupId,
    account: AccountId,
    message: MessageId,
    recipients: Arc<[QueueRecipient]>,
    /// Whether they leave no recipient of the row pending.
    pub is_complete: bool,
}

impl SubmissionResults {
    /// Those that differ from the row; `None` without any.
    pub fn new(
        shard: GroupId,
        account: AccountId,
        (message, row): (MessageId, &QueueRow),
        attempts: &[Attempt],
    ) -> Option<Self> {
        let changed = |attempt: &Attempt| {
            let before = row.recipients.get(attempt.recipient as usize)?;
            let progress = before.progress.after(&attempt.progress);
            let after = QueueRecipient { progress, last_text: attempt.text.clone(), ..before.clone() };
            (after != *before).then_some(after)
        };
        let recipients: Arc<[QueueRecipient]> = attempts.iter().filter_map(changed).collect();
        let pending = |all: &[QueueRecipient]| all.iter().filter(|to| to.progress.is_pending()).count();
        let is_complete = recipients.len() - pending(&recipients) == pending(&row.recipients);
        (!recipients.is_empty()).then_some(SubmissionResults { shard, account, message, recipients, is_complete })
    }

    /// Those of a message that an operator is about to remove; `None` if it has no submission or cannot be read.
    pub async fn of_removal(cluster: &Cluster, shard: GroupId, message: MessageId) -> Option<Self> {
        let rows = cluster.read(shard).await.ok()?;
        let read =
            move || Some((delivery_status::account_of(&rows, message).ok()??, view::message(&rows, message).ok()??));
        let (account, row) = blocking(read).await.ok()??;
        let text = "554 5.0.0 removed from the queue by an administrator";
        let pending = (0..).zip(&row.recipients).filter(|(_, to)| to.progress.is_pending());
        let failed = pending.map(|(recipient, _)| Attempt { recipient, progress: Progress::Failed, text: text.into() });
        Self::new(shard, account, (message, &row), &Vec::from_iter(failed))
    }

    /// Whether they were stored within a moment. Storing them twice does no harm.
    pub async fn store(&self, cluster: &Cluster, now: UnixMillis) -> bool {
        let outcome = timeout(SUBMISSION_RESULT_TIMEOUT, Box::pin(self.propose(cluster, now))).await;
        let outcome = outcome.unwrap_or_else(|_| Err("timed out".into()));
        outcome
            .inspect_err(|error| tracing::debug!(id = %self.message, %error, "failed to update a submission"))
            .is_ok()
    }

    async fn propose(&self, cluster: &Cluster, now: UnixMillis) -> Result<(), Failure> {
        loop {
            let rows = cluster.read(self.shard).await?;
            let (account, message, recipients) = (self.account, self.message, self.recipients.clone());
            let command = blocking(move || delivery_status::record(&rows, account, message, &recipients)).await??;
            let Some(command) = command else { return Ok(()) };
            let command = by_latest_rules(cluster, command).await?;
            match cluster.propose(self.shard, ids::operation(now), command).await? {
                // Another message of the same submission was faster.
                Reply::Objects { results, .. } if results == [ObjectResult::Stale] => {}
                _ => return Ok(()),
            }
        }
    }
}
