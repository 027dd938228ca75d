//! The queued messages that only the loser has, and that the winner has not [`super::finished`].

use super::{Comparison, Lost, Owner, Sink, differing};
use crate::limits::PROPOSAL_DELAY_MS_MAX;
use crate::mailbox::journal::Kind;
use crate::mailbox::object::ObjectRow;
use crate::mailbox::row;
use crate::queue::row::QueueRow;
use crate::queue::{NewQueued, deliver_by, small_body, submitter, view};
use crate::txn::first_in;
use crate::{BodyRef, MessageId, OperationId, Read, ReadError, UnixMillis, codec, key};
use std::collections::BTreeSet;

impl Comparison<'_> {
    /// The time of the earliest operation that only the loser has applied.
    pub(super) fn first_lost_operation(&self) -> Result<Option<UnixMillis>, ReadError> {
        let remembered = first_in(self.winner, b"O".as_slice()..b"P".as_slice(), 1)?.pop();
        let mut recent = None;
        let mut forgotten = None;
        differing(self.loser, self.winner, b"O", |key, _| {
            let is_recent = remembered.as_ref().is_none_or(|(oldest, _)| key >= oldest.as_slice());
            let first = if is_recent { &mut recent } else { &mut forgotten };
            *first = first.or(id_in(key).map(|id| id.millis()));
            Ok(())
        })?;
        Ok(recent.or(self.fork.and(forgotten)))
    }

    pub(super) fn lost_queue(&self, since: UnixMillis, sink: &mut Sink<'_>) -> Result<(), ReadError> {
        // The loser may have cancelled these.
        differing(self.winner, self.loser, b"Q", |key, value| {
            let is_held = codec::decode::<QueueRow>(value).is_ok_and(|row| row.was_held());
            match id_in(key) {
                Some(id) if is_held && self.loser.get(key)?.is_none() => self.submission(self.winner, id, sink),
                _ => Ok(()),
            }
        })?;
        let mut lost = BTreeSet::new();
        differing(self.loser, self.winner, b"Q", |key, value| {
            let Some((id, row)) = id_in(key).zip(codec::decode::<QueueRow>(value).ok()) else { return Ok(()) };
            // Bounces and JMAP submissions are queued under another id than their own, so their time counts too.
            let operation = key::operation(id);
            let may_be_new = self.loser.get(&operation)?.is_some()
                || row.accepted_at.max(id.millis()).saturating_add(PROPOSAL_DELAY_MS_MAX) >= since;
            if may_be_new && self.winner.get(key)?.is_none() && !self.has_queued(id)? {
                lost.insert(id);
            }
            Ok(())
        })?;
        self.drop_finished(&mut lost)?;
        lost.into_iter().try_for_each(|id| {
            let Some(row) = view::message(self.loser, id)? else { return Ok(()) };
            if row.was_held() {
                self.submission(self.loser, id, sink)?;
            }
            let inline = small_body::of(self.loser, id)?.map(Into::into);
            sink(Lost::Queued {
                shard: self.group,
                is_doubtful: self.is_doubtful(id, &row)?,
                message: NewQueued { message: id, body: BodyRef { hash: row.hash, size: row.size, inline }, row },
                by: deliver_by::of(self.loser, id)?,
                submitter: submitter::of(self.loser, id)?,
            })
        })
    }

    /// The loser's submission of a message in the `queue` of either side. It names its messages by their ids.
    fn submission(&self, queue: &dyn Read, message: MessageId, sink: &mut Sink<'_>) -> Result<(), ReadError> {
        let Some(account) = submitter::of(queue, message)? else { return Ok(()) };
        let Ok(Some(row)) = row::account(self.loser, account) else { return Ok(()) };
        let owner = Owner { shard: self.group, id: account, address: row.address };
        let (prefix, name) = (key::object(account, Kind::SUBMISSION, &[]), message.to_hex());
        differing(self.loser, self.winner, &prefix, |key, value| {
            match key.strip_prefix(prefix.as_slice()).zip(codec::decode::<ObjectRow>(value).ok()) {
                Some((id, row)) if row.value.windows(name.len()).any(|part| part == name.as_bytes()) => {
                    sink(Lost::Submission(owner.clone(), id.to_vec(), row.value))
                }
                _ => Ok(()),
            }
        })
    }
}

pub(super) fn id_in(key: &[u8]) -> Option<OperationId> {
    key.get(1..)?.try_into().ok().map(OperationId)
}
