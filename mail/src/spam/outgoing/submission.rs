//! Makes the commands that queue a user's message record the account. With holds off they stay as they are.

use crate::spam::SpamFilter;
use model::queue::QueueCommand;
use model::{AccountId, Feature};

impl SpamFilter {
    /// For SMTP submission.
    pub(crate) async fn with_submitter(&self, account: AccountId, command: QueueCommand) -> QueueCommand {
        if !self.records_submitters().await {
            return command;
        }
        match command {
            QueueCommand::Enqueue(messages) => QueueCommand::EnqueueFrom { account, small: false, messages },
            QueueCommand::EnqueueSmall(messages) => QueueCommand::EnqueueFrom { account, small: true, messages },
            other => other,
        }
    }

    async fn records_submitters(&self) -> bool {
        self.holds_outgoing() && self.cluster.supports(Feature::SpamFilter).await
    }
}
