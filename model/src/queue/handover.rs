//! What the copies that wait for withheld addresses know of the rest of their message. Format 19.
//!
//! Apply derives it from the entries that queue the message and its later copies, so it takes no room there, and lasts
//! as long as a copy waits. A row has it once, with its first waiting copy.

use super::row::{Progress, QueueRow, Record};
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
    /// See [`QueueRow::record_as`].
    pub record: Option<Record>,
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
    let Some(slot) = slot(row) else { return };
    let mut others = match slot.as_deref() {
        None => Others::default(),
        // As proposed, it has only its record.
        Some(others) if others.record.is_some() && others.count() == 0 => others.clone(),
        Some(_) => return,
    };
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

/// Changes a row, and passes the [`Others`] on to the first copy that still waits. The row keeps its [`Record`].
pub(super) fn keeping<T>(row: &mut QueueRow, change: impl FnOnce(&mut QueueRow) -> T) -> T {
    let record = row.recorded_as();
    let others = slot(row).and_then(Option::take);
    let result = change(row);
    if let Some(slot) = slot(row) {
        *slot = others;
    }
    if let Some(record) = record {
        row.record_as(record);
    }
    result
}

pub(super) fn slot(row: &mut QueueRow) -> Option<&mut Option<Box<Others>>> {
    row.recipients.iter_mut().find_map(|recipient| match &mut recipient.progress {
        Progress::PendingHandover(others) => Some(others),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::BodyHash;
    use crate::queue::row::{Content, DsnEnvelope, Notify, QueueRecipient};

    #[test]
    fn a_row_keeps_its_record_until_its_last_recipient_is_done() {
        let record = Record { root: MessageId::new(1, [1; 10]), id: MessageId::new(1, [2; 10]) };
        let recipient = |progress| QueueRecipient {
            address: "a@example.org".into(),
            original: None,
            notify: Notify::default(),
            progress,
            last_text: String::new(),
        };
        let all =
            [Progress::PendingHandover(None), Progress::PendingFor(AccountId(1)), Progress::PendingFor(AccountId(2))];
        for order in [[0, 1, 2], [1, 2, 0], [0, 2, 1]] {
            let mut row = QueueRow {
                sender: String::new(),
                dsn: DsnEnvelope::default(),
                content: Content::default(),
                accepted_at: 0,
                expires_at: 0,
                next_attempt_at: 0,
                attempts: 0,
                delay_told: false,
                hash: BodyHash([0; 32]),
                size: 0,
                lease: None,
                recipients: all.iter().cloned().map(recipient).collect(),
            };
            row.record_as(record);
            complete(&mut row, record.id, &[]);
            for place in order {
                assert_eq!(row.recorded_as(), Some(record));
                assert_eq!(row.recipients[place].progress.account(), all[place].account());
                keeping(&mut row, |row| row.recipients[place].progress = Progress::Delivered);
            }
        }
    }
}
