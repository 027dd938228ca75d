//! What a scheduling mail has done to one account's calendar, in the words of the trace and of the metric.

use model::mailbox::journal::Kind;
use protocols_dav::Plan;
use protocols_dav::schedule::Reason;
use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Added,
    Updated,
    Ignored(Reason),
    Junk,
    /// Discarded, rejected, only redirected, or an archive's copy.
    NotKept,
    /// The user may have changed or deleted the event since.
    DeliveredBefore,
    Failed,
}

impl Outcome {
    /// Of committing this plan.
    pub(super) fn of(plan: &Plan) -> Outcome {
        match plan.transaction.resources.iter().find(|change| change.kind == Kind::EVENT) {
            Some(change) if change.unchanged_since.is_none() => Outcome::Added,
            Some(_) => Outcome::Updated,
            None => Outcome::Ignored(Reason::Unchanged),
        }
    }

    pub fn is_change(self) -> bool {
        matches!(self, Outcome::Added | Outcome::Updated)
    }

    /// Its label on `/metrics`.
    pub fn name(self) -> &'static str {
        match self {
            Outcome::Added => "added",
            Outcome::Updated => "updated",
            Outcome::Ignored(Reason::Unchanged | Reason::Outdated) | Outcome::DeliveredBefore => "unchanged",
            Outcome::Ignored(Reason::NotAuthenticated) => "unauthenticated",
            Outcome::Ignored(Reason::Stranger) => "stranger",
            Outcome::Ignored(_) | Outcome::NotKept => "ignored",
            Outcome::Junk => "junk",
            Outcome::Failed => "failed",
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Outcome::Added => "the event was added",
            Outcome::Updated => "the event was updated",
            Outcome::Ignored(reason) => return write!(out, "{reason}"),
            Outcome::Junk => "the message is junk, or was filed in Junk or Trash",
            Outcome::NotKept => "the account keeps no copy of its own",
            Outcome::DeliveredBefore => "the message was delivered before",
            Outcome::Failed => "an internal error occurred",
        })
    }
}
