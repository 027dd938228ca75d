//! The entrance to the rules: one committed entry in, rows changed, and what the edge must do about it out.

use crate::command::{Command, Entry};
use crate::ids::GroupId;
use crate::mailbox::Rules;
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::{audit, dedupe, directory, mailbox, queue, resume};
use faults::Fault;

/// Carries out one entry. `index` is its place in the group's log.
///
/// Errors only when a row cannot be read; then nothing of the transaction may be kept.
pub fn apply(txn: &mut dyn Txn, group: GroupId, index: u64, entry: &Entry) -> Result<Outcome, ReadError> {
    let mut outcome = Outcome::default();
    if let Some(reply) = dedupe::recall(txn, entry)? {
        outcome.reply = reply;
        return Ok(outcome);
    }
    let record = entry.command.record();
    let is_duplicate = record.map_or(Ok(false), |(record, _)| audit::is_duplicate(txn, record))?;
    let (rules, keys) = match entry.command.inner() {
        Command::MailboxBy(rules, _) => (*rules, [].as_slice()),
        Command::Threaded(rules, keys, _) => (*rules, keys.as_slice()),
        _ => (Rules::First, [].as_slice()),
    };
    outcome.reply = match entry.command.inner() {
        _ if is_duplicate => Reply::Refused(Refusal::Used),
        Command::Audited(_, None) | Command::AuditedAbout(.., None) => Reply::Done,
        Command::Directory(command) if group.is_directory() => {
            directory::apply(txn, entry.proposed_at, command, &mut outcome)?
        }
        Command::Mailbox(command) | Command::MailboxBy(_, command) | Command::Threaded(_, _, command)
            if !group.is_directory() =>
        {
            let local = faults::planted(Fault::ApplyReadsClock);
            let now = if local { u64::from(faults::local_counter()) * 1_000 } else { entry.proposed_at };
            mailbox::apply(txn, mailbox::Place { group, index, now, rules }, keys, command, &mut outcome)?
        }
        Command::Queue(command) if !group.is_directory() => {
            queue::apply(txn, entry.proposed_at, command, &mut outcome)?
        }
        Command::Resume(command) if !group.is_directory() => resume::apply(txn, entry.proposed_at, command)?,
        Command::Checksum | Command::Noop => return Ok(Outcome { reply: Reply::Done, ..outcome }),
        _ => Reply::Refused(Refusal::WrongGroup),
    };
    if let Some((record, subjects)) = record.filter(|_| !matches!(outcome.reply, Reply::Refused(_))) {
        audit::write(txn, entry.proposed_at, record, subjects)?;
    }
    dedupe::remember(txn, entry, &outcome.reply)?;
    Ok(outcome)
}
