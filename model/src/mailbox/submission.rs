//! Submissions of Emails (RFC 8621 section 7): an object of the account and the queued messages that carry it, created and
//! cancelled together. The queue is that of the account's shard.

use super::journal::Kind;
use super::object::{Changing, ObjectChange, ObjectResult};
use super::{Place, Rules};
use crate::ids::{AccountId, MessageId, ModSeq};
use crate::limits::OBJECTS_PER_ENTRY_MAX;
use crate::outcome::{Change, Outcome};
use crate::queue::{self, NewQueued};
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use serde::{Deserialize, Serialize};

/// Changes of submissions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SubmissionChanges {
    /// `ifInState`: nothing is changed when the state of submissions is another.
    pub if_in_state: Option<ModSeq>,
    /// Applied in order; each succeeds or fails on its own.
    pub changes: Vec<SubmissionChange>,
}

/// A change of one submission.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SubmissionChange {
    /// What happens to the object.
    pub object: ObjectChange,
    /// What happens in the queue when the object changes.
    pub effect: Effect,
}

/// What happens in the queue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Effect {
    /// Nothing.
    Nothing,
    /// These messages are queued.
    Send(Vec<NewQueued>),
    /// These are taken back, all or none: not once the first attempt may have begun.
    Cancel(Vec<MessageId>),
    /// As `Send`, and records the account as their [`queue::submitter`]. Format 17.
    SendFrom(Vec<NewQueued>),
}

impl SubmissionChanges {
    pub(super) fn record_submitter(&self) -> bool {
        self.changes.iter().any(|change| matches!(change.effect, Effect::SendFrom(_)))
    }
}

/// Carries out changes of submissions.
pub fn change(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    batch: &SubmissionChanges,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if batch.changes.len() > OBJECTS_PER_ENTRY_MAX {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    let Some(mut changing) = Changing::open(txn, place, account, Kind::SUBMISSION)? else {
        return Ok(Reply::Refused(Refusal::NoAccount));
    };
    if batch.if_in_state.is_some_and(|state| state != changing.state()) {
        return Ok(Reply::Refused(Refusal::Stale));
    }
    for SubmissionChange { object, effect } in &batch.changes {
        let is_late = match effect {
            Effect::Cancel(messages) => !queue::may_be_cancelled(txn, place.now, messages)?,
            Effect::Send(new) | Effect::SendFrom(new) => !queue::fits(new),
            Effect::Nothing => false,
        };
        if is_late {
            changing.results.push(ObjectResult::TooLate);
            continue;
        }
        changing.change(txn, object)?;
        match effect {
            _ if changing.results.last() != Some(&ObjectResult::Done) => {}
            Effect::Send(new) => queue::enqueue(txn, new, outcome),
            Effect::SendFrom(new) => {
                queue::submitter::put(txn, account, new);
                queue::enqueue(txn, new, outcome);
            }
            Effect::Cancel(messages) => {
                for message in messages {
                    if place.rules >= Rules::Format19 {
                        queue::discard(txn, place.now, *message, outcome)?;
                    } else {
                        queue::remove(txn, *message, outcome)?;
                    }
                }
            }
            Effect::Nothing => {}
        }
    }
    let (reply, is_changed) = changing.finish(txn)?;
    if is_changed {
        outcome.changes.push(Change::Objects(account, Kind::SUBMISSION));
    }
    Ok(reply)
}
