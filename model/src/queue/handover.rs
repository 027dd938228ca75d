//! What the copies that wait for withheld addresses know of the rest of their message. Format 19.
//!
//! Apply derives it from the entries that queue the message and its later copies, so it takes no room there, and lasts
//! as long as a copy waits. A row has it once, with its first waiting copy.

use super::row::{Progress, QueueRow};
use super::{NewQueued, deliver_by, enqueue, fits, submitter, view};
use crate::ids::{AccountId, MessageId};
use crate::limits::HANDOVER_ROW_BYTES_MAX;
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::{codec, key};
use serde::{Deserialize, Serialize};

/// The recipients of a message that have copies of their own, and must not get a waiting one too (I7).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Others {
    /// The mailboxes. A salvage, which may change an account's id, follows it by the address.
    pub accounts: Vec<(AccountId, String)>,
    /// The outside addresses, as they were queued.
    pub addresses: Vec<String>,
}

impl Others {
    /// It grows with every change.
    pub fn count(&self) -> u64 {
        (self.accounts.len() + self.addresses.len()) as u64
    }

    fn add(&mut self, row: &QueueRow) {
        for to in row.recipients.iter().filter(|to| !to.progress.is_waiting()) {
            match to.progress.account() {
                Some(account) => self.accounts.push((account, to.address.clone())),
                None => self.addresses.push(to.address.clone()),
            }
        }
    }
}

/// `None` if no copy of the row waits.
pub fn others(row: &QueueRow) -> Option<&Others> {
    row.recipients.iter().find_map(|recipient| match &recipient.progress {
        Progress::PendingHandover(others) => others.as_deref(),
        _ => None,
    })
}

/// Completes the row of `message`, which is among the `new` ones of an entry. A salvaged row is complete.
pub(super) fn complete(row: &mut QueueRow, message: MessageId, new: &[NewQueued]) {
    let Some(slot) = slot(row).filter(|slot| slot.is_none()) else { return };
    let mut others = Others::default();
    // The rows of one message differ in the last byte of their ids.
    for part in new.iter().filter(|part| part.message.0[..15] == message.0[..15]) {
        others.add(&part.row);
    }
    *slot = Some(Box::new(others));
}

/// Applies [`super::QueueCommand::HandOver`].
pub(super) fn apply(
    txn: &mut dyn Txn,
    message: MessageId,
    known: u64,
    new: &[NewQueued],
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let own = view::message(txn, message)?;
    match own.as_ref().and_then(others).map(Others::count) {
        None => return Ok(Reply::Refused(Refusal::NotFound)),
        Some(count) if count != known => return Ok(Reply::Refused(Refusal::Stale)),
        Some(_) => {}
    }
    let (mut sibling, mut changed) = (message, Vec::new());
    for last in 0..=u8::MAX {
        sibling.0[15] = last;
        let Some(mut row) = view::message(txn, sibling)? else { continue };
        let Some(Some(served)) = slot(&mut row) else { continue };
        for part in new {
            served.add(&part.row);
        }
        changed.push((sibling, codec::encode(&row)));
    }
    if !fits(new) || changed.iter().any(|(_, value)| value.len() > HANDOVER_ROW_BYTES_MAX) {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    for (id, value) in changed {
        txn.put(&key::queued(id), &value);
    }
    if let Some(account) = submitter::of(txn, message)? {
        submitter::put(txn, account, new);
    }
    if let Some(by) = deliver_by::of(txn, message)? {
        new.iter().for_each(|part| deliver_by::put(txn, part.message, &by));
    }
    enqueue(txn, new, outcome);
    Ok(Reply::Done)
}

/// Changes a row, and passes the [`Others`] on to the first copy that still waits.
pub(super) fn keeping<T>(row: &mut QueueRow, change: impl FnOnce(&mut QueueRow) -> T) -> T {
    let others = slot(row).and_then(Option::take);
    let result = change(row);
    if let Some(slot) = slot(row) {
        *slot = others;
    }
    result
}

fn slot(row: &mut QueueRow) -> Option<&mut Option<Box<Others>>> {
    row.recipients.iter_mut().find_map(|recipient| match &mut recipient.progress {
        Progress::PendingHandover(others) => Some(others),
        _ => None,
    })
}
