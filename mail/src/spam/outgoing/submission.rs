//! Makes the commands that queue a user's message record the account. With holds off they stay as they are.

use crate::replication::format::supports_if_known;
use crate::spam::SpamFilter;
use model::queue::QueueCommand;
use model::{AccountId, Feature};

impl SpamFilter {
    /// For SMTP submission.
    pub(crate) async fn with_submitter(&self, account: AccountId, command: QueueCommand) -> QueueCommand {
        if !self.holds_outgoing() || !supports_if_known(&self.cluster, Feature::SpamFilter).await {
            return command;
        }
        match command {
            QueueCommand::Enqueue(messages) => QueueCommand::EnqueueFrom { account, small: false, messages },
            QueueCommand::EnqueueSmall(messages) => QueueCommand::EnqueueFrom { account, small: true, messages },
            other => other,
        }
    }
}
