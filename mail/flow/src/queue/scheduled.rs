//! Before the first attempt at a held message: cancels it when it was scheduled and its sender has deleted it since.
//! [`protocols_jmap::scheduled`] decides; this file reads the rows and proposes. What is not cancelled is put on
//! hold if its account is disabled or removed.

use super::worker::{Job, Worker};
use mail_core::accounts::account_of;
use mail_core::directory::Resolution;
use mail_core::hold_reason::HoldReason;
use mail_core::ids;
use mail_core::replication::rules::by_latest_rules;
use model::directory::import::was_removed;
use model::mailbox::MailboxCommand;
use model::queue::QueueCommand;
use model::{AccountId, Command, ReadError, Reply};
use protocols_jmap::scheduled::{Due, due};
use std::time::Duration;

type Failure = Box<dyn std::error::Error + Send + Sync>;

impl Worker {
    /// Whether the message may be sent now. When that cannot be decided, it is tried again at the end of the claim.
    pub(super) async fn release(&self, job: &Job) -> bool {
        let is_wanted = self.decide(job).await.unwrap_or_else(|error| {
            tracing::warn!(id = %job.message, %error, "failed to release a held message, will retry");
            false
        });
        // The claim was not renewed meanwhile (I7).
        is_wanted && Duration::from_millis(job.lease_until.saturating_sub(self.clock.now())) > job.claims.margin
    }

    async fn decide(&self, job: &Job) -> Result<bool, Failure> {
        let mut next = self.read_due(job).await?;
        if let Due::Decide(command) = next {
            self.change_account(job, command).await?;
            next = self.read_due(job).await?;
        }
        match next {
            // The hold counts as an attempt, so an operator's release does not come here again.
            Due::Send if self.has_submitter_left(job)? => {
                self.hold_for(job, HoldReason::Leaver).await;
                tracing::info!(id = %job.message, "message held: its account is disabled or removed");
                Ok(false)
            }
            Due::Send => Ok(true),
            Due::Decide(_) => Err("the decision was not stored".into()),
            Due::Cancel(mark) => {
                if let Some(command) = mark {
                    self.change_account(job, command).await?;
                }
                let removal = QueueCommand::Discard { message: job.message };
                self.propose_in_shard(job, Command::Queue(removal)).await?;
                tracing::info!(id = %job.message, "scheduled message cancelled: deleted by its sender");
                Ok(false)
            }
        }
    }

    fn has_submitter_left(&self, job: &Job) -> Result<bool, ReadError> {
        let Some(account) = job.submitter else { return Ok(false) };
        match self.directory.account_by_id(account)? {
            Some(row) => Ok(!row.enabled),
            None => self.directory.with_rows(|rows| was_removed(rows, account)),
        }
    }

    async fn read_due(&self, job: &Job) -> Result<Due, Failure> {
        let accounts = self.senders(job).await?;
        let (rows, message) = (self.cluster.read(job.shard).await?, job.message);
        let directory = self.directory.clone();
        let due_in = move |account| {
            let is_removed = directory.with_rows(|directory| was_removed(directory, account))?;
            due(&rows, account, is_removed, message)
        };
        let found = move || accounts.into_iter().find_map(|account| due_in(account).transpose()).transpose();
        Ok(self.readers.run(found).await?.unwrap_or(Due::Send))
    }

    /// The accounts that may have scheduled it. Before format 17 no submitter was recorded.
    async fn senders(&self, job: &Job) -> Result<Vec<AccountId>, ReadError> {
        if let Some(account) = job.submitter {
            return Ok(vec![account]);
        }
        let Some(sender) = self.sender(job, self.clock.now()).await? else { return Ok(Vec::new()) };
        let Resolution::Targets(targets) = self.directory.resolve(&sender)? else { return Ok(Vec::new()) };
        Ok(targets.iter().filter_map(account_of).collect())
    }

    async fn change_account(&self, job: &Job, command: MailboxCommand) -> Result<Reply, Failure> {
        let command = by_latest_rules(&self.cluster, command).await?;
        self.propose_in_shard(job, command).await
    }

    async fn propose_in_shard(&self, job: &Job, command: Command) -> Result<Reply, Failure> {
        Ok(self.cluster.propose(job.shard, ids::operation(self.clock.now()), command).await?)
    }
}
