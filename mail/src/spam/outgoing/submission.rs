//! Makes the commands that queue a user's message record the account. With holds off they stay as they are.

use crate::spam::SpamFilter;
use model::mailbox::MailboxCommand;
use model::mailbox::submission::Effect;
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

    /// For JMAP, whose command names the account already.
    pub(crate) async fn record_submitter(&self, command: &mut MailboxCommand) {
        if let MailboxCommand::Submissions { changes, .. } = command
            && self.records_submitters().await
        {
            for change in &mut changes.changes {
                if let Effect::Send(new) = &mut change.effect {
                    change.effect = Effect::SendFrom(std::mem::take(new));
                }
            }
        }
    }

    async fn records_submitters(&self) -> bool {
        self.holds_outgoing() && self.cluster.supports(Feature::SpamFilter).await
    }
}
