//! The entries that make clients resynchronise (I6). They follow a group's takeover in its log, so they are applied
//! before the node serves anything. Every recovery has them: even a single node's directory may be an old copy.

use model::directory::DirectoryCommand;
use model::limits::RESYNCED_PER_ENTRY;
use model::mailbox::MailboxCommand;
use model::txn::scan_prefix;
use model::{Command, Entry, GroupId, OperationId, UnixMillis};
use std::io;
use std::ops::ControlFlow;
use std::time::Duration;
use storage::Store;

/// The entries for a group that is taken over at log index `takeover`. Blocks.
pub fn entries(store: &Store, group: GroupId, takeover: u64, now: UnixMillis) -> io::Result<Vec<Entry>> {
    if group.is_directory() {
        return Ok(vec![entry(now, 0, Command::Directory(DirectoryCommand::SkipAccountIds))]);
    }
    let state = store.state(group)?;
    // Each entry that is not applied yet may create one.
    let mut accounts = takeover.saturating_sub(state.applied().map_or(0, |(index, _)| index + 1));
    let counted = scan_prefix(&state.read()?, b"A", &mut |_, _| {
        accounts += 1;
        ControlFlow::Continue(())
    });
    counted.map_err(io::Error::other)?;
    let last = u32::try_from(accounts / RESYNCED_PER_ENTRY as u64).map_err(io::Error::other)?;
    let part = |part| entry(now, part, Command::Mailbox(MailboxCommand::Resync { is_first: part == 0 }));
    Ok((0..=last).map(part).collect())
}

fn entry(now: UnixMillis, part: u32, command: Command) -> Entry {
    let mut reserved = *b"resync\0\0\0\0";
    reserved[6..].copy_from_slice(&part.to_be_bytes());
    Entry { operation: OperationId::new(now, reserved), proposed_at: now, command }
}

/// Blocks for the rest of the second of `now`. UIDVALIDITY counts seconds, so the next recovery needs another one.
#[expect(clippy::disallowed_methods, reason = "a command on a stopped node, outside any runtime")]
pub fn wait_for_next_second(now: UnixMillis) {
    std::thread::sleep(Duration::from_millis(1000 - now % 1000));
}
