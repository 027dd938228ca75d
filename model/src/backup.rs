//! What backup and restore need to know about rows and entries. None of it is part of apply: a restore changes rows
//! before their group has a replica.

use crate::directory::registry::NOT_BACKED_UP;
use crate::directory::row::{NodeFacts, NodeRow, NodeState};
use crate::directory::{DirectoryCommand, row, view};
use crate::mailbox::email_set::EmailChange;
use crate::mailbox::{MailboxCommand, maildir};
use crate::queue::{self, HELD, QueueCommand};
use crate::{AccountId, BodyHash, BodyRef, Command, FolderId, MessageId, NodeId, OperationId, Outcome, Touch};
use crate::{FORMAT, Read, ReadError, Txn, UnixMillis, held_body, key};
use bytes::Bytes;

/// The tables of a shard whose rows have a name on disk, directories first.
pub const PROJECTED_TABLES: [u8; 7] = *b"AFMQuy=";

/// The keys of the directory's rows that backups omit.
pub fn omitted_rows() -> Vec<Vec<u8>> {
    NOT_BACKED_UP.iter().map(row::key::setting).collect()
}

/// Whether a command changes one of [`omitted_rows`].
pub fn is_omitted(command: &Command) -> bool {
    match command.inner() {
        Command::Directory(DirectoryCommand::SetSetting { name, .. }) => NOT_BACKED_UP.contains(name),
        Command::Directory(DirectoryCommand::SwapSettings { swaps }) => {
            swaps.iter().any(|swap| NOT_BACKED_UP.contains(&swap.name))
        }
        _ => false,
    }
}

/// What the row with this key has on disk.
pub fn touch_of(key: &[u8]) -> Option<Touch> {
    let (account, folder) = (key::number_at(key, 1).map(AccountId), key::number_at(key, 9).map(FolderId));
    match key.first()? {
        b'A' => Some(Touch::Account(account?)),
        b'F' => Some(Touch::Folder(account?, folder?)),
        b'M' => Some(Touch::Message(account?, folder?, key::trailing_uid(key)?)),
        b'Q' | b'u' | b'y' | b'=' => Some(Touch::Queue(OperationId(*key.last_chunk()?))),
        _ => None,
    }
}

/// The body that a name on disk links to, with its size.
pub fn body_of(rows: &dyn Read, touch: &Touch) -> Result<Option<(BodyHash, u64)>, ReadError> {
    match touch {
        Touch::Message(account, folder, uid) | Touch::Flags(account, folder, uid) => {
            Ok(maildir::message_file(rows, *account, *folder, *uid)?.map(|file| (file.hash, file.size)))
        }
        Touch::Queue(message) => held_body::body_of(rows, *message),
        Touch::Account(_) | Touch::Folder(..) => Ok(None),
    }
}

/// Returns every body that the command names, and removes the bytes of new messages from it. Apply reads only their
/// hashes and sizes, so the command keeps its effect on the rows.
pub fn detach_bodies(command: &mut Command) -> Vec<BodyRef> {
    if let Command::Audited(_, Some(command))
    | Command::AuditedAbout(.., Some(command))
    | Command::ClockInDoubt(command) = command
    {
        return detach_bodies(command);
    }
    let bodies = command.bodies().into_iter().cloned().collect();
    if let Command::Mailbox(command) | Command::MailboxBy(_, command) | Command::Threaded(_, _, command) = command {
        inline_messages(command).into_iter().for_each(|inline| *inline = None);
    }
    bodies
}

fn inline_messages(command: &mut MailboxCommand) -> Vec<&mut Option<Bytes>> {
    use MailboxCommand::*;
    match command {
        Deliver { body, .. } | DeliverUnfiltered { body, .. } => vec![&mut body.inline],
        File { bodies, .. } => bodies.iter_mut().map(|body| &mut body.inline).collect(),
        Append { messages, .. }
        | AppendAt { messages, .. }
        | AppendByName { messages, .. }
        | AppendPart { messages, .. } => messages.iter_mut().map(|message| &mut message.body.inline).collect(),
        Emails { changes, .. } => {
            let created = changes.changes.iter_mut().filter_map(|change| match change {
                EmailChange::Create { message, .. } => Some(&mut message.body.inline),
                _ => None,
            });
            created.collect()
        }
        _ => Vec::new(),
    }
}

/// Puts a queued message on hold, even if a node of the lost cluster had claimed it.
pub fn hold(shard: &mut dyn Txn, message: MessageId) -> Result<(), ReadError> {
    let (command, after_every_lease) = (QueueCommand::Schedule { message, at: HELD }, UnixMillis::MAX);
    queue::apply(shard, after_every_lease, &command, &mut Outcome::default()).map(drop)
}

/// Adds the node that continues the cluster. It announces its name and key at its first start.
pub fn add_node(directory: &mut dyn Txn) -> Result<NodeId, ReadError> {
    let node = NodeId(view::nodes(directory)?.keys().last().map_or(0, |last| last.0) + 1);
    let facts = NodeFacts { name: "restored".into(), format: FORMAT, ..NodeFacts::default() };
    directory.put(&row::key::node(node), &NodeRow { facts, state: NodeState::Active }.encode());
    Ok(node)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::directory::registry::{BACKUP, WEB_PUSH_KEY};
    use crate::directory::settings::Swap;

    #[test]
    fn backups_omit_their_own_key_however_it_is_written() {
        assert_eq!(omitted_rows(), [b"sbackup"]);
        for (name, expected) in [(BACKUP, true), (WEB_PUSH_KEY, false)] {
            let swap = DirectoryCommand::SwapSettings { swaps: vec![Swap::new(name.clone(), None, None)] };
            for command in [swap, DirectoryCommand::SetSetting { name, value: None }].map(Command::Directory) {
                assert_eq!(is_omitted(&command), expected);
                assert_eq!(is_omitted(&Command::ClockInDoubt(Box::new(command))), expected);
            }
        }
    }
}
