//! Whether the winner has had a queue row that it no longer has. Only a proof counts: without one the row returns,
//! on hold if a proof may be missing.

use super::queue::id_in;
use super::{Comparison, differing};
use crate::limits::{OPERATION_MEMORY_MS, PROPOSAL_DELAY_MS_MAX, RESUMABLE_FOR_MS};
use crate::mailbox::journal::{Kind, Logged};
use crate::mailbox::object::ObjectRow;
use crate::queue::row::QueueRow;
use crate::queue::submitter;
use crate::txn::{first_in, scan_prefix};
use crate::{AccountId, MessageId, ModSeq, OperationId, Read, ReadError, Reply, UnixMillis, codec, key};
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// The operation that a salvage applies before it returns a row. It returns the rows of a message one by one, so from
/// then on none of them proves anything of the others.
pub fn split_mark(mut message: MessageId) -> OperationId {
    message.0[14] ^= 0x80;
    message.0[15] = 0;
    message
}

/// The operation that returns a row whose own id is used up without [`settles_row`].
pub fn spare_operation(mut message: MessageId) -> OperationId {
    message.0[13] ^= 0x80;
    message
}

/// Whether an operation with the id of a row has queued it, or has ruled it out so that it is queued under another id.
/// A direct delivery has that id too, and a later entry queues the recipients that it has left.
pub fn settles_row(reply: &Reply) -> bool {
    matches!(reply, Reply::Done | Reply::Claimed(_))
}

impl Comparison<'_> {
    /// Whether the winner has applied the entry that queued the row.
    pub(super) fn has_queued(&self, message: MessageId) -> Result<bool, ReadError> {
        if is_settled_by(self.winner, &key::operation(message))?
            || is_settled_by(self.winner, &key::operation(spare_operation(message)))?
        {
            return Ok(true);
        }
        if self.winner.get(&key::operation(split_mark(message)))?.is_some() {
            return Ok(false);
        }
        Ok(is_settled_by(self.winner, &siblings(message))? || self.has_changed_submission(message)?)
    }

    /// Whether the winner may have had a row of which it has no proof: proofs expire, and a removal below format 19
    /// leaves none.
    pub(super) fn is_doubtful(&self, message: MessageId, row: &QueueRow) -> Result<bool, ReadError> {
        if is_settled_by(self.loser, &siblings(message))? {
            return self.may_have_forgotten(message.millis());
        }
        // It was queued under another id. That of a report may be of any earlier time, so nothing rules it out.
        if row.sender.is_empty() {
            return Ok(true);
        }
        // Any operation of its time that both sides have may be the one.
        let at = row.accepted_at.max(message.millis());
        let (start, end) = (operations_from(at), operations_from(at.saturating_add(PROPOSAL_DELAY_MS_MAX)));
        for (key, _) in first_in(self.loser, start.as_slice()..end.as_slice(), usize::MAX)? {
            if self.winner.get(&key)?.is_some() {
                return Ok(true);
            }
        }
        self.may_have_forgotten(at)
    }

    /// Whether the winner may have forgotten the operations of this time. See [`Self::has_lost_operation`].
    fn may_have_forgotten(&self, at: UnixMillis) -> Result<bool, ReadError> {
        let has = |start: &[u8], end: &[u8]| first_in(self.winner, start..end, 1).map(|rows| !rows.is_empty());
        let has_later = |by: u64| has(&operations_from(at.saturating_add(by)), b"P");
        Ok(has_later(OPERATION_MEMORY_MS)?
            || (has_later(OPERATION_MEMORY_MS - RESUMABLE_FOR_MS)? && !has(b"O", &operations_from(at))?))
    }

    /// Takes out the rows that the winner has tried or removed, whichever entry queued them.
    pub(super) fn drop_finished(&self, messages: &mut BTreeSet<MessageId>) -> Result<(), ReadError> {
        let mut tombstones = Vec::new();
        scan_prefix(self.winner, b"O", &mut |key, value| {
            if let Some(message) = key::message_of_tombstone(key) {
                tombstones.extend(messages.contains(&message).then(|| (key.to_vec(), message)));
            } else if let Some(Reply::Claimed(claimed)) = reply_in(key, value) {
                for message in &claimed {
                    messages.remove(message);
                }
            }
            if messages.is_empty() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })?;
        for (key, message) in tombstones {
            // If the loser has it too, the row was queued again since.
            if self.loser.get(&key)?.is_none() {
                messages.remove(&message);
            }
        }
        Ok(())
    }

    /// Whether the winner has cancelled the row's JMAP submission, recorded a result in it, or destroyed it. That it has
    /// the submission proves nothing: a salvage returns it before its rows. Below format 19 a cancellation leaves no
    /// tombstone, so nothing else shows it.
    fn has_changed_submission(&self, message: MessageId) -> Result<bool, ReadError> {
        let Some(account) = submitter::of(self.loser, message)? else { return Ok(false) };
        let (name, mut is_changed) = (message.to_hex(), false);
        let naming = |value: &[u8]| {
            let row = codec::decode::<ObjectRow>(value).ok();
            row.filter(|row| row.value.windows(name.len()).any(|part| part == name.as_bytes()))
        };
        let prefix = key::object(account, Kind::SUBMISSION, &[]);
        differing(self.winner, self.loser, &prefix, |_, value| {
            is_changed |= naming(value).is_some_and(|row| row.changed != row.created);
            Ok(())
        })?;
        differing(self.loser, self.winner, &prefix, |key, value| {
            if let Some((id, row)) = key.strip_prefix(prefix.as_slice()).zip(naming(value)) {
                is_changed |= self.has_destroyed(account, id, row.created)?;
            }
            Ok(())
        })?;
        Ok(is_changed)
    }

    /// A submission that a salvage has returned was `created` at another MODSEQ.
    fn has_destroyed(&self, account: AccountId, submission: &[u8], created: ModSeq) -> Result<bool, ReadError> {
        let (destroyed, mut is_found) = (codec::encode(&Logged { created, is_destroyed: true }), false);
        scan_prefix(self.winner, &key::history_of(account, Kind::SUBMISSION), &mut |key, value| {
            is_found |= key.ends_with(submission) && *value == *destroyed;
            ControlFlow::Continue(())
        })?;
        Ok(is_found)
    }
}

/// Whether any operation under this prefix [`settles_row`].
fn is_settled_by(rows: &dyn Read, prefix: &[u8]) -> Result<bool, ReadError> {
    let mut is_settled = false;
    scan_prefix(rows, prefix, &mut |key, value| {
        is_settled |= reply_in(key, value).is_some_and(|reply| settles_row(&reply));
        ControlFlow::Continue(())
    })?;
    Ok(is_settled)
}

/// One entry queues all rows of a message, under the id of the first. The ids differ in their last byte.
fn siblings(message: MessageId) -> Vec<u8> {
    let mut prefix = key::operation(message);
    prefix.pop();
    prefix
}

fn operations_from(at: UnixMillis) -> Vec<u8> {
    key::operation(OperationId::new(at, [0; 10]))
}

/// `None` for the other rows of the table: see [`key::resumed`] and [`key::tombstone`].
fn reply_in(key: &[u8], value: &[u8]) -> Option<Reply> {
    id_in(key).and_then(|_| codec::decode(value).ok())
}
