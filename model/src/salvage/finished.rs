//! Whether the winner has had a queue row that it no longer has. Only a proof counts: without one the row returns.

use super::queue::id_in;
use super::{Comparison, differing};
use crate::mailbox::journal::{Kind, Logged};
use crate::mailbox::object::ObjectRow;
use crate::queue::submitter;
use crate::txn::scan_prefix;
use crate::{AccountId, MessageId, ModSeq, OperationId, ReadError, Reply, codec, key};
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
        if self.is_settled_by(&key::operation(message))?
            || self.is_settled_by(&key::operation(spare_operation(message)))?
        {
            return Ok(true);
        }
        if self.winner.get(&key::operation(split_mark(message)))?.is_some() {
            return Ok(false);
        }
        // One entry queues all rows of a message, under the id of the first. The ids differ in their last byte.
        let mut siblings = key::operation(message);
        siblings.pop();
        Ok(self.is_settled_by(&siblings)? || self.has_changed_submission(message)?)
    }

    /// Takes out the rows that the winner has tried, whichever entry queued them.
    pub(super) fn drop_claimed(&self, messages: &mut BTreeSet<MessageId>) -> Result<(), ReadError> {
        scan_prefix(self.winner, b"O", &mut |key, value| {
            if let Some(Reply::Claimed(claimed)) = reply_in(key, value) {
                for message in &claimed {
                    messages.remove(message);
                }
            }
            if messages.is_empty() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })?;
        Ok(())
    }

    /// Whether any of the winner's operations under this prefix [`settles_row`].
    fn is_settled_by(&self, prefix: &[u8]) -> Result<bool, ReadError> {
        let mut is_settled = false;
        scan_prefix(self.winner, prefix, &mut |key, value| {
            is_settled |= reply_in(key, value).is_some_and(|reply| settles_row(&reply));
            ControlFlow::Continue(())
        })?;
        Ok(is_settled)
    }

    /// Whether the winner has cancelled the row's JMAP submission, recorded a result in it, or destroyed it. That it has
    /// the submission proves nothing: a salvage returns it before its rows.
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

/// `None` for the other rows of the table: see [`key::resumed`].
fn reply_in(key: &[u8], value: &[u8]) -> Option<Reply> {
    id_in(key).and_then(|_| codec::decode(value).ok())
}
