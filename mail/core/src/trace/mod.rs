//! The log events from which `mailnode trace` builds a message's history, and their wording. The node stores them.

mod event;
mod sentence;
mod subject;

pub use event::TraceEvent;
pub use sentence::sentence;
pub use subject::Subject;

/// The target of the event with which a message begins to arrive. Its later events are stored with its outcome, so
/// that refused mail takes no room from accepted mail.
pub const RECEIVING: &str = "mail::trace::receiving";
/// The target of the event that says that a message was accepted.
pub const ACCEPTED: &str = "mail::trace::accepted";
/// The target of events about mail that was not accepted. They name the client's IP address in the field `peer`.
pub const REFUSED: &str = "mail::trace::refused";
