//! The mail queue of one shard: accepted messages on their way elsewhere, with the state of every recipient.
//!
//! The proposer (the shard's leader) decides when and how to try; these rules keep what it decided.

pub mod deliver_by;
pub mod handover;
pub mod row;
pub mod small_body;
pub mod submitter;
pub mod view;

use crate::body::BodyRef;
use crate::codec;
use crate::format::Feature;
use crate::ids::{AccountId, MessageId, NodeId, UnixMillis};
use crate::key;
use crate::limits::{RECIPIENTS_MAX, REPLY_TEXT_BYTES_MAX};
use crate::outcome::{Change, Outcome, Touch};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use deliver_by::DeliverBy;
use row::{Lease, Progress, QueueRecipient, QueueRow};
use serde::{Deserialize, Serialize};

/// One accepted message to queue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NewQueued {
    /// Its id.
    pub message: MessageId,
    /// Its bytes.
    pub body: BodyRef,
    /// Its envelope and recipients, all pending.
    pub row: QueueRow,
}

/// What one attempt found for one recipient.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Attempt {
    /// Place in [`QueueRow::recipients`].
    pub recipient: u32,
    /// How it stands now.
    pub progress: Progress,
    /// The last thing a server said, or what went wrong on the way; cut to a bound.
    pub text: String,
}

/// A decision about queue messages.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum QueueCommand {
    /// Accepts messages: all or none.
    Enqueue(Vec<NewQueued>),
    /// Before a delivery worker connects: nobody else tries these until the lease ends or a report comes.
    Claim {
        /// Which; those gone or leased elsewhere are passed over.
        messages: Vec<MessageId>,
        /// Who, and until when.
        lease: Lease,
    },
    /// After an attempt.
    Report {
        /// Which.
        message: MessageId,
        /// The claim under which it was tried; a report under a lost claim changes nothing.
        holder: NodeId,
        /// What happened, per recipient tried.
        attempts: Vec<Attempt>,
        /// When to try the pending ones again.
        next_attempt_at: UnixMillis,
        /// Whether the notices tell the sender of a delay, so that no later attempt does again.
        delay_told: bool,
        /// Reports to senders that this attempt gave rise to.
        notices: Vec<NewQueued>,
    },
    /// An operator's word: try now.
    Retry {
        /// Which.
        message: MessageId,
    },
    /// An operator's word: forget it, tell nobody.
    Remove {
        /// Which.
        message: MessageId,
    },
    /// What is known while the attempt goes on, so that a node that stops, or a destination that hangs, loses no result.
    /// Format 4.
    Note {
        /// Which.
        message: MessageId,
        /// The claim under which it is tried; a note under a lost claim changes nothing.
        holder: NodeId,
        /// What happened, per recipient tried. The claim, the count of attempts and the next attempt stay as they are.
        attempts: Vec<Attempt>,
        /// Reports to senders that these results gave rise to.
        notices: Vec<NewQueued>,
    },
    /// An operator's word: try at this time, [`HELD`] for not before another word. Format 7.
    Schedule {
        /// Which.
        message: MessageId,
        /// When.
        at: UnixMillis,
    },
    /// An operator's word: a pending recipient is another. Format 7.
    Redirect {
        /// Which.
        message: MessageId,
        /// The recipient's address in the row.
        from: String,
        /// The address from now on.
        to: String,
    },
    /// As `Enqueue`, for messages that are to be delivered until a time. Format 8.
    EnqueueBy {
        /// The time.
        by: DeliverBy,
        /// All or none.
        messages: Vec<NewQueued>,
    },
    /// As `Enqueue`, for messages whose bodies become rows: see [`small_body`]. Format 9.
    EnqueueSmall(Vec<NewQueued>),
    /// As `Enqueue`, and records the [`submitter`]. Format 17.
    EnqueueFrom {
        /// The account that had logged in.
        account: AccountId,
        /// Whether the bodies become rows, as with `EnqueueSmall`.
        small: bool,
        /// All or none.
        messages: Vec<NewQueued>,
    },
    /// As `Redirect`, to the mailbox of this account. Format 19.
    RedirectTo { message: MessageId, from: String, to: String, account: AccountId },
    /// As `Retry`, for withheld spam: see [`QueueRow::send_once`]. It is tried until `expires_at` at least. Format 19.
    Release { message: MessageId, content: [u8; 32], expires_at: UnixMillis },
    /// As `Discard`, but only while the message is on hold and has never been released. Format 19.
    Expire { message: MessageId },
    /// Queues `messages` for the targets of waiting copies of `message`, with its submitter and deadline, and adds them
    /// to the [`handover::Others`] of all its rows. `Stale` unless `known` is their count. Format 19.
    HandOver { message: MessageId, known: u64, messages: Vec<NewQueued> },
    /// As `Remove`, and leaves a [`key::tombstone`]. Format 19.
    Discard { message: MessageId },
}

/// The next attempt of a message that is on hold.
pub const HELD: UnixMillis = UnixMillis::MAX;

impl QueueCommand {
    /// The feature that introduced this command; `None` for the commands of format 1.
    pub fn feature(&self) -> Option<Feature> {
        use QueueCommand::*;
        match self {
            Enqueue(_) | Claim { .. } | Report { .. } | Retry { .. } | Remove { .. } => None,
            Note { .. } => Some(Feature::PartialResults),
            Schedule { .. } | Redirect { .. } => Some(Feature::QueueHolds),
            EnqueueBy { .. } => Some(Feature::DeliverBy),
            EnqueueSmall(_) => Some(Feature::SmallQueueBodies),
            EnqueueFrom { .. } => Some(Feature::SpamFilter),
            RedirectTo { .. } | HandOver { .. } | Discard { .. } => Some(Feature::SickNodes),
            Release { .. } | Expire { .. } => Some(Feature::JunkDigest),
        }
    }

    /// The bodies that this command needs as files.
    pub fn bodies(&self) -> Vec<&BodyRef> {
        match self {
            QueueCommand::Enqueue(new)
            | QueueCommand::EnqueueBy { messages: new, .. }
            | QueueCommand::HandOver { messages: new, .. }
            | QueueCommand::EnqueueFrom { small: false, messages: new, .. } => {
                new.iter().map(|new| &new.body).collect()
            }
            QueueCommand::Report { notices, .. } | QueueCommand::Note { notices, .. } => {
                notices.iter().map(|new| &new.body).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// Carries out one queue command.
pub fn apply(
    txn: &mut dyn Txn,
    now: UnixMillis,
    command: &QueueCommand,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    match command {
        QueueCommand::Enqueue(new) => Ok(enqueue_all(txn, new, outcome)),
        QueueCommand::Claim { messages, lease } => claim(txn, now, messages, lease),
        QueueCommand::Report { message, holder, attempts, next_attempt_at, delay_told, notices } => {
            let mut row = match claimed_by(txn, *message, *holder)? {
                Ok(row) => row,
                Err(refusal) => return Ok(Reply::Refused(refusal)),
            };
            row.delay_told |= *delay_told;
            txn.delete(&key::due(row.due_at(), *message));
            row.lease = None;
            row.attempts += 1;
            row.next_attempt_at = *next_attempt_at;
            keep_results(txn, *message, row, attempts, outcome);
            Ok(enqueue_all(txn, notices, outcome))
        }
        QueueCommand::Note { message, holder, attempts, notices } => {
            let row = match claimed_by(txn, *message, *holder)? {
                Ok(row) => row,
                Err(refusal) => return Ok(Reply::Refused(refusal)),
            };
            txn.delete(&key::due(row.due_at(), *message));
            keep_results(txn, *message, row, attempts, outcome);
            Ok(enqueue_all(txn, notices, outcome))
        }
        QueueCommand::Retry { message } => amend(txn, now, *message, outcome, |row| {
            row.next_attempt_at = now;
            true
        }),
        QueueCommand::Release { message, content, expires_at } => amend(txn, now, *message, outcome, |row| {
            row.next_attempt_at = now;
            row.expires_at = row.expires_at.max(*expires_at);
            row.send_once(*content);
            // The reason of the hold: under a later one it must not count as withheld spam, which expires.
            row.recipients.iter_mut().for_each(|to| to.last_text.clear());
            true
        }),
        QueueCommand::Remove { message } => remove(txn, *message, outcome),
        QueueCommand::Discard { message } => discard(txn, now, *message, outcome),
        QueueCommand::Expire { message } => match view::message(txn, *message)? {
            Some(row) if !may_expire(&row) => Ok(Reply::Refused(Refusal::Cannot)),
            _ => discard(txn, now, *message, outcome),
        },
        QueueCommand::Schedule { message, at } => amend(txn, now, *message, outcome, |row| {
            row.next_attempt_at = *at;
            true
        }),
        QueueCommand::Redirect { message, from, to } => {
            amend(txn, now, *message, outcome, |row| redirect(row, from, to, None))
        }
        QueueCommand::RedirectTo { message, from, to, account } => {
            amend(txn, now, *message, outcome, |row| redirect(row, from, to, Some(*account)))
        }
        QueueCommand::EnqueueBy { by, messages } => {
            let reply = enqueue_all(txn, messages, outcome);
            if reply == Reply::Done {
                messages.iter().for_each(|new| deliver_by::put(txn, new.message, by));
            }
            Ok(reply)
        }
        QueueCommand::EnqueueSmall(new) if fits(new) && small_body::fit(new) => {
            small_body::put(txn, new);
            Ok(enqueue_all(txn, new, outcome))
        }
        QueueCommand::EnqueueSmall(_) => Ok(Reply::Refused(Refusal::Limit)),
        QueueCommand::EnqueueFrom { account, small, messages } => {
            Ok(enqueue_from(txn, *account, *small, messages, outcome))
        }
        QueueCommand::HandOver { message, known, messages } => {
            handover::apply(txn, *message, *known, messages, outcome)
        }
    }
}

fn enqueue_from(txn: &mut dyn Txn, account: AccountId, small: bool, new: &[NewQueued], outcome: &mut Outcome) -> Reply {
    if !fits(new) || (small && !small_body::fit(new)) {
        return Reply::Refused(Refusal::Limit);
    }
    if small {
        small_body::put(txn, new);
    }
    submitter::put(txn, account, new);
    enqueue_all(txn, new, outcome)
}

fn enqueue_all(txn: &mut dyn Txn, new: &[NewQueued], outcome: &mut Outcome) -> Reply {
    if !fits(new) {
        return Reply::Refused(Refusal::Limit);
    }
    enqueue(txn, new, outcome);
    Reply::Done
}

/// Whether the messages can be queued.
pub fn fits(new: &[NewQueued]) -> bool {
    new.iter().all(|new| (1..=RECIPIENTS_MAX).contains(&new.row.recipients.len()))
}

/// Queues messages that fit.
pub fn enqueue(txn: &mut dyn Txn, new: &[NewQueued], outcome: &mut Outcome) {
    let mut earliest = UnixMillis::MAX;
    for NewQueued { message, body, row } in new {
        let mut row = QueueRow { hash: body.hash, size: body.size, lease: None, ..row.clone() };
        handover::complete(&mut row, *message, new);
        put(txn, *message, &row);
        earliest = earliest.min(row.due_at());
        outcome.touched.push(Touch::Queue(*message));
    }
    if !new.is_empty() {
        outcome.changes.push(Change::Queue(earliest));
    }
}

/// Whether all of these messages are there and nobody can have tried them: their first attempt is to come after `now`.
pub fn may_be_cancelled(from: &dyn Read, now: UnixMillis, messages: &[MessageId]) -> Result<bool, ReadError> {
    for message in messages {
        let row = view::message(from, *message)?;
        if !row.is_some_and(|row| row.attempts == 0 && row.lease.is_none() && row.next_attempt_at > now) {
            return Ok(false);
        }
    }
    Ok(!messages.is_empty())
}

fn claim(txn: &mut dyn Txn, now: UnixMillis, messages: &[MessageId], lease: &Lease) -> Result<Reply, ReadError> {
    let mut claimed = Vec::new();
    for message in messages {
        let Some(mut row) = view::message(txn, *message)? else { continue };
        let elsewhere = row.lease.as_ref().is_some_and(|held| held.holder != lease.holder && held.until > now);
        if elsewhere {
            continue;
        }
        txn.delete(&key::due(row.due_at(), *message));
        row.lease = Some(lease.clone());
        put(txn, *message, &row);
        claimed.push(*message);
    }
    Ok(Reply::Claimed(claimed))
}

/// The row of a message that `holder` has claimed.
fn claimed_by(from: &dyn Read, message: MessageId, holder: NodeId) -> Result<Result<QueueRow, Refusal>, ReadError> {
    let Some(row) = view::message(from, message)? else {
        return Ok(Err(Refusal::NotFound));
    };
    let claimed = row.lease.as_ref().is_some_and(|lease| lease.holder == holder);
    Ok(if claimed { Ok(row) } else { Err(Refusal::Cannot) })
}

/// Writes results into a row whose entry among the due ones is deleted; without a pending recipient the message is done.
fn keep_results(txn: &mut dyn Txn, message: MessageId, mut row: QueueRow, attempts: &[Attempt], outcome: &mut Outcome) {
    handover::keeping(&mut row, |row| {
        for attempt in attempts {
            if let Some(recipient) = row.recipients.get_mut(attempt.recipient as usize) {
                note_attempt(recipient, attempt);
            }
        }
    });
    if row.recipients.iter().any(|recipient| recipient.progress.is_pending()) {
        put(txn, message, &row);
        outcome.changes.push(Change::Queue(row.due_at()));
    } else {
        forget(txn, message, outcome);
    }
}

fn note_attempt(recipient: &mut QueueRecipient, attempt: &Attempt) {
    recipient.progress = recipient.progress.after(&attempt.progress);
    let mut text = attempt.text.clone();
    let mut end = REPLY_TEXT_BYTES_MAX.min(text.len());
    while !text.is_char_boundary(end) {
        end -= 1;
    }
    text.truncate(end);
    recipient.last_text = text;
}

/// Changes a row that nobody is trying; `change` says whether it did.
fn amend(
    txn: &mut dyn Txn,
    now: UnixMillis,
    message: MessageId,
    outcome: &mut Outcome,
    change: impl FnOnce(&mut QueueRow) -> bool,
) -> Result<Reply, ReadError> {
    let Some(mut row) = view::message(txn, message)? else {
        return Ok(Reply::Refused(Refusal::NotFound));
    };
    if row.lease.as_ref().is_some_and(|lease| lease.until > now) {
        return Ok(Reply::Refused(Refusal::Cannot));
    }
    let was_due = row.due_at();
    if !handover::keeping(&mut row, change) {
        return Ok(Reply::Refused(Refusal::NotFound));
    }
    txn.delete(&key::due(was_due, message));
    row.lease = None;
    put(txn, message, &row);
    outcome.changes.push(Change::Queue(row.due_at()));
    Ok(Reply::Done)
}

fn may_expire(row: &QueueRow) -> bool {
    let was_released = row.recipients.iter().any(|to| matches!(to.progress, Progress::PendingOnce { .. }));
    row.next_attempt_at == HELD && !was_released
}

fn redirect(row: &mut QueueRow, from: &str, to: &str, account: Option<AccountId>) -> bool {
    let is_meant = |recipient: &&mut QueueRecipient| recipient.progress.is_pending() && recipient.address == from;
    let mut is_changed = false;
    for recipient in row.recipients.iter_mut().filter(is_meant) {
        // Reports name the address that the sender knows (RFC 3461 section 5.2.7.1).
        let kind = if from.is_ascii() { "rfc822" } else { "utf-8" };
        recipient.original.get_or_insert_with(|| format!("{kind};{from}"));
        recipient.address = to.to_owned();
        recipient.progress = recipient.progress.redirected(account);
        is_changed = true;
    }
    is_changed
}

/// Forgets a message.
pub fn remove(txn: &mut dyn Txn, message: MessageId, outcome: &mut Outcome) -> Result<Reply, ReadError> {
    let Some(row) = view::message(txn, message)? else {
        return Ok(Reply::Refused(Refusal::NotFound));
    };
    txn.delete(&key::due(row.due_at(), message));
    forget(txn, message, outcome);
    Ok(Reply::Done)
}

/// As [`remove`], and leaves a tombstone, so that no salvage returns the message.
pub fn discard(
    txn: &mut dyn Txn,
    now: UnixMillis,
    message: MessageId,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let reply = remove(txn, message, outcome)?;
    if reply == Reply::Done {
        txn.put(&key::tombstone(now, message), &[]);
    }
    Ok(reply)
}

fn forget(txn: &mut dyn Txn, message: MessageId, outcome: &mut Outcome) {
    txn.delete(&key::queued(message));
    txn.delete(&key::deliver_by(message));
    txn.delete(&key::small_body(message));
    txn.delete(&key::submitter(message));
    outcome.touched.push(Touch::Queue(message));
}

fn put(txn: &mut dyn Txn, message: MessageId, row: &QueueRow) {
    txn.put(&key::queued(message), &codec::encode(row));
    txn.put(&key::due(row.due_at(), message), &[]);
}
