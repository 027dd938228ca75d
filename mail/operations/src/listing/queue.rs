//! The index of one shard's queue.

use super::TextIndex;
use crate::limits::admin::ADMIN_PAGE_ITEMS_MAX;
use crate::limits::console::ID_DIGITS_MIN;
use mail_api::admin::QueueState;
use mail_core::hold_reason::{HoldReason, RelayFault};
use mail_core::replication::index::Index;
use model::mailbox::MailboxCommand;
use model::mailbox::submission::Effect;
use model::queue::row::QueueRow;
use model::queue::{HELD, NewQueued, QueueCommand, view};
use model::{Command, MessageId, OperationId, Read, ReadError, UnixMillis};
use std::ops::RangeInclusive;

/// The class of a message is the number of its [`QueueState`], or [`WAITING_FOR_RELAY`].
pub type QueueIndex = TextIndex<MessageId>;

/// The class of messages that wait because of the relay's settings.
pub const WAITING_FOR_RELAY: u8 = 7;

/// Why a message is in the queue at `now`.
pub fn state(row: &QueueRow, now: UnixMillis) -> QueueState {
    match row.next_attempt_at {
        HELD if HoldReason::of(row).and_then(HoldReason::quarantine_text).is_some() => QueueState::Quarantined,
        HELD => QueueState::Held,
        at if row.attempts == 0 && row.lease.is_none() && at > now.max(row.accepted_at) => QueueState::Scheduled,
        _ => QueueState::Waiting,
    }
}

/// What a search looks at.
pub fn text(row: &QueueRow) -> String {
    row.recipients.iter().fold(row.sender.clone(), |text, recipient| text + "\n" + &recipient.address)
}

/// The ids that a search text stands for, if it can be the beginning of one.
pub fn ids_beginning(text: &str) -> Option<RangeInclusive<MessageId>> {
    let [first, last] =
        [format!("{text:0<32}"), format!("{text:f<32}")].map(|id| OperationId::from_hex(&id.to_lowercase()));
    (text.len() >= ID_DIGITS_MIN).then_some(first?..=last?)
}

fn value(row: &QueueRow, now: UnixMillis) -> (String, u8) {
    match state(row, now) {
        QueueState::Waiting if RelayFault::text_of(row).is_some() => (text(row), WAITING_FOR_RELAY),
        state => (text(row), state as u8),
    }
}

impl Index for QueueIndex {
    fn build(rows: &dyn Read, now: UnixMillis) -> Result<Self, ReadError> {
        let (mut index, mut page) = (QueueIndex::default(), view::list(rows, None, ADMIN_PAGE_ITEMS_MAX)?);
        while let Some(&(last, _)) = page.last() {
            for (message, row) in page {
                index.set(message, Some(value(&row, now)));
            }
            page = view::list(rows, Some(last), ADMIN_PAGE_ITEMS_MAX)?;
        }
        Ok(index)
    }

    fn refresh(&mut self, rows: &dyn Read, command: &Command, now: UnixMillis) -> Result<(), ReadError> {
        for message in named_by(command) {
            self.set(message, view::message(rows, message)?.map(|row| value(&row, now)));
        }
        Ok(())
    }

    fn size(&self) -> u64 {
        self.total()
    }
}

/// The queued messages that a command may change.
fn named_by(command: &Command) -> Vec<MessageId> {
    use QueueCommand::*;
    let ids = |new: &[NewQueued]| Vec::from_iter(new.iter().map(|new| new.message));
    match command {
        Command::Queue(command) => match command {
            Enqueue(new) | EnqueueSmall(new) | EnqueueBy { messages: new, .. } | EnqueueFrom { messages: new, .. } => {
                ids(new)
            }
            HandOver { messages, .. } => ids(messages),
            Claim { messages, .. } => messages.clone(),
            Report { message, notices, .. } | Note { message, notices, .. } => [vec![*message], ids(notices)].concat(),
            Retry { message }
            | Release { message, .. }
            | Remove { message }
            | Discard { message }
            | Expire { message }
            | Schedule { message, .. }
            | Redirect { message, .. }
            | RedirectTo { message, .. } => {
                vec![*message]
            }
        },
        Command::Mailbox(command) | Command::MailboxBy(_, command) | Command::Threaded(_, _, command) => {
            if let MailboxCommand::Dav { transaction, .. } = command {
                return ids(&transaction.messages);
            }
            let MailboxCommand::Submissions { changes, .. } = command else { return Vec::new() };
            let named = changes.changes.iter().flat_map(|change| match &change.effect {
                Effect::Send(new) | Effect::SendFrom(new) => ids(new),
                Effect::Cancel(messages) => messages.clone(),
                Effect::Nothing => Vec::new(),
            });
            named.collect()
        }
        Command::Directory(_)
        | Command::Checksum
        | Command::Audited(..)
        | Command::AuditedAbout(..)
        | Command::Resume(_)
        | Command::Noop
        | Command::ClockInDoubt(_) => Vec::new(),
    }
}
