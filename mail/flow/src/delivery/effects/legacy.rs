//! The ids by which nodes of format 18 and later ones each recognise what the others' scripts have sent (I7, I8).
//!
//! Such a node runs an account's scripts for its first recipient only, and derives the id of what they send from its
//! number. All nodes do so for a message that was accepted before format 19, whenever they deliver it.
//!
//! A number does not say what was sent. So an attempt first reserves the numbers for its list of messages, and then
//! looks for other reservations: of two different lists, at most one finds none.

use crate::delivery::commit::{Committer, Shards, is_done, try_blocking, unavailable};
use crate::delivery::plan::caused_by;
use crate::delivery::plan::entries::Entry;
use crate::delivery::plan::record::hashed_id;
use crate::limits::{NUMBERED_MARGIN_MS, NUMBERED_PLACES_MAX};
use crate::recipients::LocalTarget;
use crate::scripts::Copy;
use cluster::ReadView;
use model::directory::recovery::format_19_since;
use model::limits::OPERATION_MEMORY_MS;
use model::mailbox::deliver::delivered_to;
use model::queue::QueueCommand;
use model::{AccountId, Command, GroupId, MessageId, OperationId, Read, ReadError, UnixMillis, key};
use protocols_smtp::Reply;
use std::ops::ControlFlow;

/// The bytes that all reservations for a cause and an account share. The rest names the list.
const RESERVATION_PREFIX_BYTES: usize = 11;

/// The ids under which an attempt queues what an account's scripts send.
#[derive(Clone, Copy, PartialEq)]
pub enum Scheme {
    Own,
    /// Those of [`Places::id`] for the first recipient.
    Numbered,
    /// None: another attempt has begun to send, and may have had another script.
    Contested,
}

/// The numbers of the messages that an account's scripts send because of `cause`. One shard has all their operations.
#[derive(Clone, Copy)]
pub struct Places {
    pub cause: MessageId,
    pub account: AccountId,
}

impl Places {
    pub fn id(self, number: usize) -> MessageId {
        let name = [&self.cause.0[..], &self.account.0.to_be_bytes(), &(number as u64).to_be_bytes()].concat();
        hashed_id(self.cause.millis(), &name)
    }

    /// The operation that shows all of a reserved list to be queued, and its own ids to be used up.
    pub fn completion(self) -> OperationId {
        caused_by(self.cause, self.account, "numbers completed")
    }

    fn reservation(self, list: OperationId) -> OperationId {
        let mut id = caused_by(self.cause, self.account, "numbers reserved");
        id.0[RESERVATION_PREFIX_BYTES..].copy_from_slice(&list.0[RESERVATION_PREFIX_BYTES..]);
        id
    }

    /// `None` if the numbers are free.
    fn scheme(self, rows: &dyn Read, own: OperationId) -> Result<Option<Scheme>, ReadError> {
        if is_done(rows, self.completion())? {
            return Ok(Some(Scheme::Own));
        }
        let [first, end] = [0, u8::MAX].map(|byte| key::operation(self.reservation(OperationId([byte; 16]))));
        let mut reserved = Vec::new();
        rows.scan(first.as_slice()..end.as_slice(), &mut |row, _| {
            reserved.push(row.to_vec());
            if reserved.len() < 2 { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        if !reserved.is_empty() {
            return Ok(Some(if reserved == [key::operation(own)] { Scheme::Numbered } else { Scheme::Contested }));
        }
        for number in 0..NUMBERED_PLACES_MAX {
            if is_done(rows, self.id(number))? {
                return Ok(Some(Scheme::Contested));
            }
        }
        Ok(None)
    }
}

/// The id of the owner's notice of a failed vacation response, in every format.
pub fn id_of_vacation_notice(cause: MessageId, account: AccountId) -> MessageId {
    Places { cause, account }.id(usize::MAX - 1)
}

/// `list` has the own ids of what is to be sent, for each recipient in the account.
pub async fn choose_scheme(shards: &Shards, places: Places, list: &[Vec<MessageId>]) -> Result<Scheme, Reply> {
    if !is_numbered(shards, places.cause).await? {
        return Ok(Scheme::Own);
    }
    let own = places.reservation(caused_by(places.cause, places.account, list));
    if let Some(scheme) = read_scheme(shards, places, own).await? {
        return Ok(scheme);
    }
    mark(shards, own).await?;
    read_scheme(shards, places, own).await?.ok_or_else(unavailable)
}

async fn read_scheme(shards: &Shards, places: Places, own: OperationId) -> Result<Option<Scheme>, Reply> {
    shards.read(shards.shard_of_operation(own), move |rows| places.scheme(rows, own)).await
}

/// Whether a node of format 18 may have had the message, and shards still remember its numbers.
async fn is_numbered(shards: &Shards, cause: MessageId) -> Result<bool, Reply> {
    let mut since = match shards.cluster.read_stale(GroupId::DIRECTORY).ok() {
        Some(rows) => activation(rows).await?,
        None => None,
    };
    if since.is_none() {
        since = activation(shards.rows(GroupId::DIRECTORY).await?).await?;
    }
    let is_remembered = shards.clock.now().saturating_sub(cause.millis()) < OPERATION_MEMORY_MS;
    Ok(since.is_none_or(|since| since > 0 && is_remembered && cause.millis() < since + NUMBERED_MARGIN_MS))
}

/// Uses an operation id up, and queues nothing.
pub async fn mark(shards: &Shards, operation: OperationId) -> Result<(), Reply> {
    shards.queue_under(operation, Command::Queue(QueueCommand::Enqueue(Vec::new()))).await
}

async fn activation(directory: ReadView) -> Result<Option<UnixMillis>, Reply> {
    try_blocking(move || format_19_since(&directory)).await
}

/// Stores the message as addressed, unless some attempt has stored a copy in the account. For [`Scheme::Contested`].
pub async fn keep(committer: &mut Committer<'_>, target: &LocalTarget) -> Result<(), Reply> {
    let Committer { shards, shard, arrival, .. } = *committer;
    let account = target.account;
    let has_stored = |record: MessageId| {
        shards.read(shard, move |rows| Ok(delivered_to(rows, record, account)?.is_some_and(|(_, uid)| uid != 0)))
    };
    if has_stored(arrival.record()).await? {
        return Ok(());
    }

    let copies = [(arrival.at(target).body.clone(), Copy::as_addressed(target))];
    committer.commit_each(&[Entry::alone(arrival.id, target, &copies)]).await?;

    // A node of format 18 records the message before it sends, even without a copy.
    if !has_stored(arrival.id).await? {
        committer.commit_each(&[Entry::alone(caused_by(arrival.id, account, "kept"), target, &copies)]).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_vacation_notice_has_the_id_that_nodes_of_format_18_give_it() {
        let (cause, mut random) = (MessageId::new(9, [1; 10]), [0; 10]);
        let bytes = [&cause.0[..], &7_u64.to_be_bytes()[..], &(u64::MAX - 1).to_be_bytes()[..]].concat();
        blake3::Hasher::new().update(&bytes).finalize_xof().fill(&mut random);
        assert_eq!(id_of_vacation_notice(cause, AccountId(7)), MessageId::new(9, random));
    }
}
