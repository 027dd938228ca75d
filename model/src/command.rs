//! What can be proposed. Commands are decisions: everything an outcome depends on is in them or in the rows.
//!
//! Variants are only ever added at the end of an enum: their position is their code in logs already written.

use crate::audit;
use crate::body::{BodyHash, BodyRef};
use crate::directory::DirectoryCommand;
use crate::format::Feature;
use crate::ids::{OperationId, UnixMillis};
use crate::mailbox::thread::ThreadKeys;
use crate::mailbox::{MailboxCommand, Rules};
use crate::queue::QueueCommand;
use crate::resume::Resume;
use serde::{Deserialize, Serialize};
use std::fmt;

/// One proposal, as it stands in a group's log.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    /// Makes a retry recognisable (I8).
    pub operation: OperationId,
    /// The proposer's clock when it decided. The only time apply knows (I3).
    pub proposed_at: UnixMillis,
    /// The decision.
    pub command: Command,
}

/// A decision.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Command {
    /// For group 0.
    Directory(DirectoryCommand),
    /// For the shard of an account.
    Mailbox(MailboxCommand),
    /// For the shard that holds a queue message.
    Queue(QueueCommand),
    /// As `Mailbox`, by later rules than those of the first release (format 4).
    MailboxBy(Rules, MailboxCommand),
    /// As `MailboxBy`, with the thread keys of the new messages: one list for `Deliver`, one per message for `Append`
    /// (format 5).
    Threaded(Rules, Vec<ThreadKeys>, MailboxCommand),
    /// For any group. Changes no row: it marks the index at which the replicas compare their rows (format 13).
    Checksum,
    /// For any group: a command with its audit record, which is stored unless the command is refused. Without a command
    /// it records a change that is not replicated (format 15).
    Audited(Box<audit::Record>, Option<Box<Command>>),
    /// For the shard that an earlier attempt of a message's sender was proposed to (format 19).
    Resume(Resume),
    /// For any group. Changes no row (format 19).
    Noop,
    /// For any group: a command whose entry's time may be far ahead, so that it forgets no operations (format 19).
    ClockInDoubt(Box<Command>),
    /// As `Audited`, with what the change is about (format 19).
    AuditedAbout(Box<audit::Record>, audit::Subjects, Option<Box<Command>>),
}

impl Command {
    /// A mailbox command by the latest rules that `format` has. `keys` are the thread keys of its new messages; formats
    /// without [`Feature::AccountIndex`] ignore them.
    pub fn mailbox(format: u32, keys: Vec<ThreadKeys>, command: MailboxCommand) -> Command {
        match Rules::of_format(format) {
            Rules::First => Command::Mailbox(command),
            Rules::Format4 if !command.depends_on_rules() => Command::Mailbox(command),
            rules if keys.is_empty() || rules < Rules::Format5 => Command::MailboxBy(rules, command),
            rules => Command::Threaded(rules, keys, command),
        }
    }

    /// The command that stores an audit row, with `command` or alone.
    pub fn audited(row: audit::Row, command: Option<Command>) -> Command {
        match row.subjects {
            Some(subjects) => Command::AuditedAbout(row.record.into(), subjects, command.map(Box::new)),
            None => Command::Audited(row.record.into(), command.map(Box::new)),
        }
    }

    /// The command without its audit record and the doubt about its time.
    pub fn inner(&self) -> &Command {
        match self {
            Command::Audited(_, Some(command))
            | Command::AuditedAbout(.., Some(command))
            | Command::ClockInDoubt(command) => command.inner(),
            _ => self,
        }
    }

    /// Its audit record.
    pub fn record(&self) -> Option<(&audit::Record, Option<&audit::Subjects>)> {
        match self {
            Command::Audited(record, _) => Some((record, None)),
            Command::AuditedAbout(record, subjects, _) => Some((record, Some(subjects))),
            Command::ClockInDoubt(command) => command.record(),
            _ => None,
        }
    }

    /// The feature that introduced the command inside; `None` for the commands of format 1.
    pub fn feature(&self) -> Option<Feature> {
        match self {
            Command::Directory(command) => command.feature(),
            Command::Mailbox(command) | Command::MailboxBy(_, command) | Command::Threaded(_, _, command) => {
                command.feature()
            }
            Command::Queue(command) => command.feature(),
            Command::Checksum => Some(Feature::Scrub),
            Command::Audited(..) => Some(Feature::Audit),
            Command::AuditedAbout(..) => Some(Feature::AuditSubjects),
            Command::Resume(_) | Command::Noop | Command::ClockInDoubt(_) => Some(Feature::SickNodes),
        }
    }

    /// The bodies this command names: each must be durable here before the entry counts as stored (I1).
    pub fn bodies(&self) -> Vec<&BodyRef> {
        match self.inner() {
            Command::Directory(_)
            | Command::Checksum
            | Command::Audited(..)
            | Command::AuditedAbout(..)
            | Command::Resume(_)
            | Command::Noop
            | Command::ClockInDoubt(_) => Vec::new(),
            Command::Mailbox(command) | Command::MailboxBy(_, command) | Command::Threaded(_, _, command) => {
                command.bodies()
            }
            Command::Queue(command) => command.bodies(),
        }
    }

    /// As [`Self::bodies`], with those that are kept in rows.
    pub fn all_bodies(&self) -> Vec<&BodyRef> {
        match self.inner() {
            Command::Queue(QueueCommand::EnqueueSmall(messages) | QueueCommand::EnqueueFrom { messages, .. }) => {
                messages.iter().map(|new| &new.body).collect()
            }
            Command::Mailbox(MailboxCommand::Dav { transaction, .. })
            | Command::MailboxBy(_, MailboxCommand::Dav { transaction, .. })
            | Command::Threaded(_, _, MailboxCommand::Dav { transaction, .. }) => transaction.all_bodies(),
            command => command.bodies(),
        }
    }

    /// Whether it only adds mail, and its proposer does not go on to read local rows without a barrier.
    pub fn only_adds_mail(&self) -> bool {
        match self {
            Command::Mailbox(command) | Command::MailboxBy(_, command) | Command::Threaded(_, _, command) => {
                use MailboxCommand::{AppendByName, Deliver, DeliverUnfiltered};
                matches!(command, Deliver { .. } | DeliverUnfiltered { .. } | AppendByName { .. })
            }
            Command::Directory(_)
            | Command::Queue(_)
            | Command::Checksum
            | Command::Audited(..)
            | Command::AuditedAbout(..)
            | Command::Resume(_)
            | Command::Noop => false,
            Command::ClockInDoubt(command) => command.only_adds_mail(),
        }
    }

    /// See [`DirectoryCommand::creates_accounts`].
    pub fn creates_accounts(&self) -> bool {
        matches!(self.inner(), Command::Directory(command) if command.creates_accounts())
    }

    /// Those of its bodies that are not inside it.
    pub fn staged_bodies(&self) -> Vec<BodyHash> {
        self.bodies().into_iter().filter(|body| body.inline.is_none()).map(|body| body.hash).collect()
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = match self.command.inner() {
            Command::Directory(_) => "directory",
            Command::Mailbox(_) | Command::MailboxBy(..) | Command::Threaded(..) => "mailbox",
            Command::Queue(_) => "queue",
            Command::Checksum => "checksum",
            Command::Audited(..) | Command::AuditedAbout(..) => "audit",
            Command::Resume(_) => "resume",
            Command::Noop | Command::ClockInDoubt(_) => "no-op",
        };
        write!(out, "{kind} {}", self.operation)
    }
}
