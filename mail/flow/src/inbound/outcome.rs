//! The one log line for each outcome of incoming mail: accepted, refused, discarded or aborted.

use super::InboundSession;
use super::spool::Spool;
use crate::delivery::{Message, listed};
use crate::recipients::Resolved;
use mail_core::accounts::Account;
use mail_core::trace::{ACCEPTED, REFUSED, TraceEvent};
use mail_core::{TRACE, ids};
use protocols_smtp::Reply;
use protocols_smtp::server::{Abort, Refusal, Service, Stage};

impl<F> InboundSession<F> {
    /// Logs a refusal that the protocol machine reports. Before DATA there is no message, so it gets an id of its own.
    pub fn log_refusal(&mut self, helo: Option<&str>, user: Option<&Account>, refusal: &Refusal) {
        let Refusal { stage, sender: from, recipients, reply } = refusal;
        self.services.metrics.smtp_refusals.increment();
        let message = self.message.filter(|_| *stage == Stage::Message);
        self.is_refusal_logged |= message.is_some();
        let id = message.unwrap_or_else(|| ids::operation(self.services.clock.now()));
        let event = match stage {
            Stage::Connection => TraceEvent::ConnectionRefused,
            Stage::Sender => TraceEvent::SenderRefused,
            Stage::Recipient => TraceEvent::RecipientRefused,
            Stage::Message => TraceEvent::MessageRefused,
        };
        let service = match self.service {
            Service::Mx => "smtp",
            Service::Submission => "submission",
            Service::Lmtp => "lmtp",
        };
        let (session, peer, account) = (self.id, self.peer, user.map(|user| &user.address));
        let to = listed(recipients.iter());
        let (recipients, bytes) = (message.map(|_| recipients.len()), message.and(self.message_bytes));
        let (header_from, message_id) = message.map(|_| self.logged_names()).unwrap_or_default();
        tracing::info!(
            target: REFUSED,
            %id, %session, service, %peer, helo, account, uid = self.client.uid(), from, to, recipients, bytes,
            header_from, message_id, %reply,
            "{event}"
        );
    }

    /// Logs that the client gave up the message under way. Other aborts are followed by a refusal.
    pub fn log_abort(&self, abort: Abort) {
        let reason = match abort {
            Abort::Reset => "the client reset the transaction",
            Abort::SessionEnd => "the connection ended before the message was complete",
            _ => return,
        };
        if let Some(spool) = self.spool.as_ref().filter(|_| !self.is_refusal_logged) {
            self.log_dropped(spool, TraceEvent::Aborted, Some(reason));
        }
    }

    /// Logs a message that is dropped without a negative reply.
    pub(super) fn log_dropped(&self, spool: &Spool, event: TraceEvent, reason: Option<&str>) {
        let (id, session, peer, envelope) = (spool.id(), self.id, self.peer, spool.envelope());
        let (helo, from) = (&envelope.helo, envelope.mail.sender_text());
        let to = listed(envelope.recipients.iter().map(|to| to.address.to_string()));
        let (header_from, message_id) = self.logged_names();
        tracing::info!(
            target: REFUSED,
            %id, %session, %peer, helo, uid = self.client.uid(), from, to, header_from, message_id, reason,
            "{event}"
        );
    }

    /// `results` has one entry for all of the recipients that the client has `given`, or one for each.
    pub(super) fn log_accepted(
        &self,
        message: &Message,
        given: &[Resolved],
        helo: &str,
        results: &[Result<(), Reply>],
    ) {
        let (id, session, peer, from) = (message.id, self.id, self.peer, message.mail.sender_text());
        let taken = given.iter().zip(results.iter().cycle()).filter(|(_, result)| result.is_ok());
        let (recipients, bytes) = (taken.clone().count(), self.message_bytes);
        let to = listed(taken.map(|(to, _)| to.recipient.address.to_string()));
        let (header_from, message_id) = self.logged_names();
        tracing::info!(
            target: ACCEPTED,
            %id, %session, from, to, recipients, bytes, %peer, helo, uid = self.client.uid(), header_from, message_id,
            "{}", TraceEvent::Accepted
        );
        if let Some(reason) = &message.quarantine {
            tracing::debug!(target: TRACE, %id, reason, "{}", TraceEvent::Quarantined);
        }
    }

    fn logged_names(&self) -> (Option<&str>, Option<&str>) {
        (self.names.from.as_deref(), self.names.message_id.as_deref())
    }
}
