//! The interface of content filters, which inspect a message while it arrives. The node connects milters to it.

use protocols::milter::Change;
use protocols::smtp::Reply;

/// What all filters found in a message that they let pass.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Findings {
    /// Changes of the header section.
    pub changes: Vec<Change>,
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

    /// The next bytes of the message. Those of its header section come again by [`Self::end_header`].
    fn take(&mut self, bytes: &[u8]) -> impl Future<Output = ()> + Send;

    /// The header section is complete, as it will be changed; `has_empty_line` says whether one follows.
    fn end_header(&mut self, section: &[u8], has_empty_line: bool) -> impl Future<Output = ()> + Send;

    /// The message is complete.
    fn end(&mut self) -> impl Future<Output = Result<Findings, Reply>> + Send;
}
