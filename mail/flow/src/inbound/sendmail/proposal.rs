//! The one proposal of an attempt. It holds the message and the report on its failed recipients, so that they are
//! queued together or not at all.

use super::bounce::{Failed, Failures, Returned};
use crate::delivery::{Message, Unconfirmed, Withheld};
use crate::inbound::{ContentFilter, InboundSession};
use cluster::runtime::blocking;
use model::{MessageId, UnixMillis};
use protocols_smtp::{Mail, Reply};
use std::io;
use std::sync::Arc;

/// Records durably that the proposal is about to be made. It blocks.
pub type WriteAhead = Arc<dyn Fn() -> io::Result<()> + Send + Sync>;

/// What an attempt will propose.
pub struct Proposal {
    /// Of the operation and of the message.
    pub(super) id: MessageId,
    /// For a missing Date field.
    pub(in crate::inbound) written_at: UnixMillis,
    write_ahead: WriteAhead,
    failures: Option<Failures>,
    is_in_doubt: bool,
}

impl Proposal {
    /// For a message that a program wrote at `written_at`.
    pub fn new(id: MessageId, written_at: UnixMillis, write_ahead: WriteAhead) -> Proposal {
        Proposal { id, written_at, write_ahead, failures: None, is_in_doubt: false }
    }
}

impl<F: ContentFilter> InboundSession<F> {
    /// Adds recipients to the report for `mail`'s sender, which brings back what was `returned` last.
    pub fn fail_local(&mut self, mail: &Mail, more: Vec<Failed>, returned: Returned) {
        let Some(proposal) = &mut self.proposal else { return };
        let mut failed = proposal.failures.take().map(|failures| failures.failed).unwrap_or_default();
        failed.extend(more);
        proposal.failures = Some(Failures { mail: mail.clone(), failed, returned });
    }

    /// Ends an attempt that is neither deferred nor in doubt: queues the report, unless it went with the message.
    ///
    /// # Errors
    /// The reply when the report is not durable.
    pub async fn end_local(&mut self) -> Result<(), Reply> {
        self.propose_local(None, None).await
    }

    /// Whether the attempt has failed with a proposal that may take effect nevertheless.
    pub fn is_in_doubt(&self) -> bool {
        self.proposal.as_ref().is_some_and(|proposal| proposal.is_in_doubt)
    }

    pub(in crate::inbound) async fn propose_local(
        &mut self,
        message: Option<&Message>,
        withheld: Option<&Withheld>,
    ) -> Result<(), Reply> {
        let proposal = self.proposal.as_ref().ok_or_else(not_begun)?;
        let (id, write_ahead) = (proposal.id, Arc::clone(&proposal.write_ahead));
        let report = match &proposal.failures {
            Some(failures) => self.stage_report(failures, proposal.written_at).await?,
            None => None,
        };
        let messages: Vec<&Message> = message.into_iter().chain(report.as_ref()).collect();
        if !messages.is_empty() {
            let written = blocking(move || write_ahead()).await.unwrap_or_else(|error| Err(error.into()));
            written.map_err(|error| Reply::try_later(format!("The spool file cannot be renamed: {error}")))?;
            let queued = self.services.delivery.queue_once_withholding(id, &messages, withheld).await;
            if let Err(Unconfirmed { reply, is_in_doubt }) = queued {
                self.proposal.iter_mut().for_each(|proposal| proposal.is_in_doubt |= is_in_doubt);
                return Err(reply);
            }
        }
        if let Some(failures) = self.proposal.as_mut().and_then(|proposal| proposal.failures.take()) {
            self.log_failures(id, &failures);
        }
        Ok(())
    }
}

pub(super) fn not_begun() -> Reply {
    Reply::try_later("The message was not stored")
}
