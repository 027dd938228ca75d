//! What is to become of a message, as data: the plan for each envelope recipient (I21), the entries for mailboxes and
//! the rows for the queue. Nothing here reads or changes a row or a body.

pub mod enqueue;
pub mod entries;
pub mod merge;
pub mod record;
mod top;

pub use record::caused_by;
pub use top::{Top, around_delivery_fields, leading_verdict};

use super::Message;
use crate::recipients::{JUNK, LocalTarget};
use crate::scripts::{Copy, Decision, Sorted, failures, is_spam};
use mail_core::TRACE;
use mail_core::trace::TraceEvent;
use model::queue::row::Record;
use model::{MessageId, UnixMillis};
use protocols_sieve::{Purpose, RunError};
use protocols_smtp::Reply;
use std::sync::Arc;

/// A recipient's place among the targets, and its plan or why it is refused.
pub type Planned<'a> = (usize, Result<Plan<'a>, Reply>);

/// A message that is ready to be queued.
pub struct Sent {
    pub message: Message,
    /// What mailboxes record it under, if it is a redirect or its cause has a record.
    pub record: Option<Record>,
    /// Whether the arrived message could vanish without it: a redirect, or the notice of a rejection.
    pub is_required: bool,
}

/// What is to become of a message for one envelope recipient in one account.
pub struct Plan<'a> {
    pub target: &'a LocalTarget,
    /// The decision, whose redirects have become `sent` or copies.
    pub sorted: Sorted,
    /// In the script's order, with their own ids. `None` is a redirect that has been made before.
    pub sent: Vec<(MessageId, Option<Arc<Sent>>)>,
    /// Records of the redirects in `sent`, so that a retry does not take its own redirect for a loop.
    pub intents: Vec<MessageId>,
    pub is_discarded: bool,
}

impl<'a> Plan<'a> {
    /// The plan for the message `id`, whose redirects are still in `sorted`.
    ///
    /// # Errors
    /// The script's refusal.
    pub fn new(id: MessageId, target: &'a LocalTarget, decision: Decision) -> Result<Plan<'a>, Reply> {
        let to = &target.address;
        let recipient = target.other_recipient();
        let trace_rejection = || tracing::debug!(target: TRACE, %id, to, recipient, "{}", TraceEvent::RejectedByScript);

        let sorted = match decision {
            Decision::Refused(reply) => {
                if reply.is_permanent() {
                    trace_rejection();
                }
                return Err(reply);
            }
            Decision::AsAddressed => Sorted { copies: vec![Copy::as_addressed(target)], ..Sorted::default() },
            Decision::Sorted(sorted) => *sorted,
        };

        let is_rejected = sorted.mails.iter().any(|(mail, _)| mail.purpose == Purpose::Rejection);
        if is_rejected {
            trace_rejection();
        }

        let is_discarded = sorted.copies.is_empty() && sorted.redirects.is_empty() && !is_rejected;
        Ok(Plan { target, sorted, sent: Vec::new(), intents: Vec::new(), is_discarded })
    }

    /// Whether its copies are Junk, which does not displace other Junk from a full mailbox.
    pub fn is_junk(&self) -> bool {
        is_spam(self.target) || self.target.is_junk || self.sorted.copies.iter().all(|copy| copy.folder == JUNK)
    }

    /// Whether it needs room in the mailbox.
    pub fn stores(&self) -> bool {
        !self.sorted.copies.is_empty() || self.sorted.mails.iter().any(|(_, copy)| copy.is_some())
    }

    /// Logs an action that has failed, and keeps the first such error for the script's owner.
    pub fn fail(&mut self, error: &RunError, (message, now): (MessageId, UnixMillis)) {
        failures::report(message, self.target.account, error);
        let Sorted { failure, script, .. } = &mut self.sorted;
        *failure = failure.take().or_else(|| script.as_ref()?.failure(error, (message, now)));
    }
}

pub fn accepted<'p, 'a>(plans: &'p [Planned<'a>]) -> impl Iterator<Item = &'p Plan<'a>> {
    plans.iter().filter_map(|(_, plan)| plan.as_ref().ok())
}

pub fn refuse<'a>(plans: &mut [Planned<'a>], reply: &Reply, is_affected: impl Fn(&Plan<'a>) -> bool) {
    for (_, plan) in plans.iter_mut().filter(|(_, plan)| plan.as_ref().is_ok_and(&is_affected)) {
        *plan = Err(reply.clone());
    }
}
