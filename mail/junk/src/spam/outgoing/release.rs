//! Ends a hold, and sends or discards the account's mail in the queues of all shards.

use crate::limits::spam::outgoing::{PROPOSE_TIMEOUT, RELEASE_BATCH};
use crate::spam::Holds;
use cluster::runtime::blocking;
use futures::future::join_all;
use mail_api::admin::AdminError;
use mail_core::directory::Resolution;
use mail_core::hold_reason::HoldReason;
use mail_core::ids;
use mail_core::replication::propose::propose_until;
use mail_core::replication::reading::read_until;
use mail_mailbox::submissions::SubmissionResults;
use model::directory::view::NoTarget;
use model::queue::row::QueueRow;
use model::queue::{HELD, QueueCommand, submitter, view};
use model::{AccountId, Command, GroupId, MessageId, Read, ReadError, Reply};
use std::fmt::Display;

/// What a release does with the account's mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HeldMail {
    /// Sends it.
    Send,
    /// Removes it without a bounce, and also its deferred and scheduled mail to other servers.
    Discard,
}

/// Which of an account's queue messages are meant. Those that a milter or an operator put on hold never are.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Selection {
    Held,
    /// Also those that would be held when they are due.
    Outgoing,
}

impl Holds {
    /// Returns how many messages were sent on or discarded; `None` when neither the account nor its mail is held.
    ///
    /// # Errors
    /// When a group is unavailable. A repeated call finishes the work.
    pub async fn release(&self, account: AccountId, mail: HeldMail) -> Result<Option<u64>, AdminError> {
        let mut row = self.hold_row(account).map_err(incomplete)?;
        let (was_held, mut count) = (row.hold.take().is_some(), 0);
        if was_held {
            if mail == HeldMail::Discard {
                // While the hold lasts, so that none of it is sent meanwhile.
                count += self.change_queues(account, Selection::Outgoing, mail).await?;
            }
            row.released_at = self.node.clock.now().max(row.released_at + 1);
            if !self.store_hold_row(account, row).await.map_err(incomplete)? {
                return Err(incomplete("the hold was changed concurrently"));
            }
        }
        count += self.change_queues(account, Selection::Held, mail).await?;
        Ok((was_held || count > 0).then_some(count))
    }

    async fn change_queues(&self, account: AccountId, selection: Selection, mail: HeldMail) -> Result<u64, AdminError> {
        let mut count = 0;
        for shard in self.node.cluster.shards().collect::<Vec<_>>() {
            let rows = read_until(&self.node.cluster, shard, PROPOSE_TIMEOUT).await.map_err(incomplete)?;
            let holds = self.clone();
            let selected = blocking(move || holds.select_queued(&rows, account, selection)).await;
            let selected = selected.map_err(incomplete)?.map_err(incomplete)?;
            for batch in selected.chunks(RELEASE_BATCH) {
                for reply in join_all(batch.iter().map(|message| self.change_queued(shard, *message, mail))).await {
                    count += u64::from(reply? == Reply::Done);
                }
            }
        }
        Ok(count)
    }

    async fn change_queued(&self, shard: GroupId, message: MessageId, mail: HeldMail) -> Result<Reply, AdminError> {
        let (command, removal) = match mail {
            HeldMail::Send => (QueueCommand::Retry { message }, None),
            HeldMail::Discard => {
                let command = QueueCommand::Discard { message };
                (command, SubmissionResults::of_removal(&self.node.cluster, shard, message).await)
            }
        };
        let (operation, command) = (ids::operation(self.node.clock.now()), Command::Queue(command));
        let reply =
            propose_until(&self.node.cluster, shard, operation, command, PROPOSE_TIMEOUT).await.map_err(incomplete)?;
        if let Some(removal) = removal.filter(|_| reply == Reply::Done) {
            removal.store(&self.node.cluster, self.node.clock.now()).await;
        }
        Ok(reply)
    }

    fn select_queued(
        &self,
        rows: &dyn Read,
        account: AccountId,
        selection: Selection,
    ) -> Result<Vec<MessageId>, ReadError> {
        let is_selected = |row: &QueueRow| match row.next_attempt_at {
            HELD => HoldReason::of(row) == Some(HoldReason::Account),
            _ => selection == Selection::Outgoing && self.leads_only_outside(row),
        };
        let (mut selected, mut after) = (Vec::new(), None);
        loop {
            let page = view::list(rows, after, RELEASE_BATCH)?;
            for (message, row) in &page {
                if submitter::of(rows, *message)? == Some(account) && is_selected(row) {
                    selected.push(*message);
                }
            }
            let Some((last, _)) = page.last() else { return Ok(selected) };
            after = Some(*last);
        }
    }

    fn leads_only_outside(&self, row: &QueueRow) -> bool {
        let mut pending = row.recipients.iter().filter(|to| to.progress.is_pending());
        pending.all(|to| {
            matches!(self.node.directory.resolve(&to.address), Ok(Resolution::Nowhere(NoTarget::NotLocal)))
                || (to.progress.account().is_none()
                    && matches!(self.node.directory.downstream(&to.address), Ok(Some(_))))
        })
    }
}

fn incomplete(error: impl Display) -> AdminError {
    AdminError::unavailable(format!("the release is incomplete, repeat the command: {error}"))
}
