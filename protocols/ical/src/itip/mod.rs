//! Scheduling (RFC 5546, RFC 6638): the messages that a change sends, and what a received message changes.
//! It knows addresses but no accounts, storage or mail. The caller authenticates senders.

mod answers;
mod attendee;
mod change;
mod compare;
mod history;
mod incoming;
pub mod members;
mod message;
mod organizer;
mod party;
mod reason;
mod series;
mod update;

pub use answers::{Answer, merge, pass_on};
pub use change::{change, is_past, removal};
pub use compare::{has_answers_of, has_content_of, latest, occurrence_at, sole_occurrence};
pub use history::{History, Version};
pub use incoming::Incoming;
pub use message::{Author, Message, Method, Refusal, add_zones, calendar};
pub use party::{Role, acting_as, address, attendees, invited_as, mark_forbidden, organizer, organizer_names, role};
pub use reason::Reason;
pub use series::{is_cancelled, version};
pub use update::Update;
