//! Scheduling (RFC 6638). Every message, also one to a local attendee, is an iMIP mail (RFC 6047) in the plan of the
//! change that causes it. Delivery hands it to [`receive`]. The rules are those of `protocols_ical::itip`.

mod answer;
mod arrival;
mod copies;
mod free_busy;
mod imip;
mod operation;
mod own_reply;
mod proposal;
mod published;
mod standing;
#[cfg(test)]
mod tests;

pub use answer::{Answered, Choice, answer};
pub use arrival::{Arrival, Received, StatusUpdate, pass_on, receive};
pub use free_busy::{Availability, FreeBusyRequest, busy, post};
pub use imip::reminder_words;
pub use operation::{Scheduled, delete, put};
pub use own_reply::own_reply;
pub use protocols_ical::itip::Reason;
pub use standing::{Applied, Counterpart, Inspection, Missing, Standing, Wishes, apply, inspect};

fn seconds(now: model::UnixMillis) -> i64 {
    i64::try_from(now / 1000).unwrap_or_default()
}
