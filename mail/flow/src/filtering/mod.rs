//! The interface of content filters, and what follows from their answers. The node connects milters to it. Mail by
//! SMTP and `sendmail` passes a [`ContentFilter`], and mail by JMAP and CalDAV a [`SubmissionFilter`] (I24).

mod content;
mod envelope;

pub use content::{Content, NewBody};

use futures::future::BoxFuture;
use mail_core::TRACE;
use mail_core::trace::TraceEvent;
use model::MessageId;
use protocols_smtp::Reply;
use protocols_smtp::milter::{Change, EnvelopeChange};

/// What all filters found in a message that they let pass.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Findings {
    /// Changes of the header section.
    pub changes: Vec<Change>,
    /// Changes of the envelope, in order.
    pub envelope: Vec<EnvelopeChange>,
    /// The [`Content`] has another body now.
    pub has_new_body: bool,
    /// It belongs in Junk.
    pub is_junk: bool,
    /// Why it waits for an operator.
    pub quarantine: Option<String>,
    /// It is accepted and thrown away.
    pub is_discarded: bool,
}

/// The content filters of one session. An error is the reply that refuses the recipient or the message.
pub trait ContentFilter {
    /// Whether no filter is configured.
    fn is_empty(&self) -> bool;

    /// A recipient, without angle brackets.
    fn recipient(&mut self, recipient: &str) -> impl Future<Output = Result<(), Reply>> + Send;

    /// A message with this id is about to come.
    fn begin(&mut self, message: String) -> impl Future<Output = Result<(), Reply>> + Send;

    /// The message is complete.
    fn end(&mut self, content: Content<'_>) -> impl Future<Output = Result<Findings, Reply>> + Send;
}

/// The envelope of a message that a user sends without SMTP. Addresses have no angle brackets.
pub struct Submission {
    pub id: MessageId,
    /// The address of the user's account.
    pub login: String,
    pub sender: String,
    pub recipients: Vec<String>,
}

/// The content filters for mail that comes without a session.
pub trait SubmissionFilter: Send + Sync {
    /// Whether no filter is configured now.
    fn is_empty(&self) -> bool;

    /// One transaction. An error is the reply that refuses the message; a refused recipient does that too.
    fn inspect<'a>(&'a self, envelope: Submission, content: Content<'a>) -> BoxFuture<'a, Result<Findings, Reply>>;
}

impl Findings {
    /// Records in the trace of the message `id` that its body or envelope is no longer the client's.
    pub(crate) fn trace_changes(&self, id: MessageId) {
        let reason = match (self.has_new_body, !self.envelope.is_empty()) {
            (true, true) => "body and envelope",
            (true, false) => "body",
            (false, true) => "envelope",
            (false, false) => return,
        };
        tracing::debug!(target: TRACE, %id, reason, "{}", TraceEvent::ChangedByMilter);
    }
}
