//! Whom the mail of a command was for, which its message need not say.

use crate::mailbox::submission::Effect;
use crate::mailbox::{MailboxCommand, row};
use crate::queue::{NewQueued, QueueCommand};
use crate::{AccountId, Command, Read, ReadError};

/// The addresses that would get the messages of `command`, by the rows of its shard.
pub fn recipients(rows: &dyn Read, command: &Command) -> Result<Vec<String>, ReadError> {
    use QueueCommand::{Enqueue, EnqueueBy, EnqueueFrom, EnqueueSmall, HandOver, Note, Report};
    Ok(match command.inner() {
        Command::Mailbox(command) | Command::MailboxBy(_, command) | Command::Threaded(_, _, command) => {
            of_mailboxes(rows, command)?
        }
        Command::Queue(
            Enqueue(messages) | EnqueueSmall(messages) | EnqueueBy { messages, .. } | EnqueueFrom { messages, .. },
        ) => of_queued(messages).collect(),
        Command::Queue(HandOver { messages, .. }) => of_queued(messages).collect(),
        Command::Queue(Report { notices, .. } | Note { notices, .. }) => of_queued(notices).collect(),
        _ => Vec::new(),
    })
}

fn of_queued(messages: &[NewQueued]) -> impl Iterator<Item = String> {
    messages.iter().flat_map(|message| &message.row.recipients).map(|recipient| recipient.address.clone())
}

fn of_mailboxes(rows: &dyn Read, command: &MailboxCommand) -> Result<Vec<String>, ReadError> {
    use MailboxCommand::*;
    let address = |id: AccountId| -> Result<String, ReadError> {
        Ok(row::account(rows, id)?.map_or(format!("account {}", id.0), |row| row.address))
    };
    let accounts: Vec<AccountId> = match command {
        Deliver { recipients, .. } | DeliverUnfiltered { recipients, .. } => {
            recipients.iter().map(|recipient| recipient.account).collect()
        }
        File { recipients, .. } => recipients.iter().map(|recipient| recipient.account).collect(),
        Append { account, .. }
        | AppendAt { account, .. }
        | AppendByName { account, .. }
        | AppendPart { account, .. }
        | Emails { account, .. }
        | Salvage { account, .. }
        | Upload { account, .. }
        | UploadEvicting { account, .. } => vec![*account],
        Dav { account, transaction } => {
            return Ok([address(*account)?].into_iter().chain(of_queued(&transaction.messages)).collect());
        }
        Submissions { changes, .. } => {
            let queued = changes.changes.iter().filter_map(|change| match &change.effect {
                Effect::Send(messages) | Effect::SendFrom(messages) => Some(messages),
                _ => None,
            });
            return Ok(queued.flat_map(|messages| of_queued(messages)).collect());
        }
        _ => Vec::new(),
    };
    accounts.into_iter().map(address).collect()
}
