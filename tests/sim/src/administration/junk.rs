//! A user rescues mail from Junk, and from a folder with a retention, at about the time when it expires. What was
//! rescued stays, without `\Deleted`, and the rest is removed, whichever nodes lead the directory and the shard.

use super::accounts::{import, pause};
use super::{execute, on};
use crate::world::admin_node::Node;
use crate::world::administration::DOMAIN;
use crate::world::{LOOK, World};
use cluster::runtime::{Instant, sleep};
use mail_core::accounts::Account;
use model::mailbox::view::{self, FolderView};
use model::mailbox::{MailboxCommand, StoreMode, row};
use model::{Flags, Read, ReadError, Reply, UidSet};
use std::sync::Arc;
use std::time::Duration;

/// Its name is in `folder-retention`.
const EXPIRING: &str = "Expiring";

/// Runs for about `length`, and then until Junk has expired.
pub async fn run(world: Arc<World>, length: Duration) {
    let (world, end) = (&*world, Instant::now() + length);
    let mut random = world.random.lock().fork();
    while execute(world, import(address())).await.result.is_err() {
        pause(&mut random).await;
    }
    while on(world, world.any_machine(), create_expiring).await.flatten().is_none() {
        pause(&mut random).await;
    }
    let (mut rescued, mut name) = (0, EXPIRING);
    while Instant::now() < end {
        name = if name == EXPIRING { "Junk" } else { EXPIRING };
        on(world, world.any_machine(), |node| super::accounts::deliver(node, address())).await;
        on(world, world.any_machine(), move |node| move_newest(node, "INBOX", name)).await;
        sleep(Duration::from_millis(random.range(1_000, 5_000))).await;
        let moved = on(world, world.any_machine(), move |node| move_newest(node, name, "Archive")).await;
        rescued += moved.flatten().unwrap_or(0);
    }
    let (kept, deleted) = loop {
        match on(world, world.any_machine(), archive_after_expiry).await.flatten() {
            Some(counts) => break counts,
            None => sleep(4 * LOOK).await,
        }
    };
    if kept < rescued || deleted > 0 {
        world.violation(format!("junk: of {rescued} rescued messages {kept} are left, {deleted} with \\Deleted"));
    }
}

fn address() -> String {
    format!("rescuer@{DOMAIN}")
}

fn owner(node: &Node) -> Option<Account> {
    let (id, row) = node.directory.account(&address()).ok()??;
    Some(Account { id, shard: row.shard, address: row.address })
}

async fn folder(node: &Node, name: &'static str) -> Option<FolderView> {
    let Account { id, shard, .. } = owner(node)?;
    node.mailboxes.read(shard, move |from| view::folder_by_name(from, id, name)).await.ok()?
}

async fn create_expiring(node: Arc<Node>) -> Option<()> {
    let owner = owner(&node)?;
    let command = MailboxCommand::CreateFolder { account: owner.id, name: EXPIRING.into(), special_use: None };
    let is_created = node.mailboxes.change(&owner, command).await.is_ok();
    (is_created || folder(&node, EXPIRING).await.is_some()).then_some(())
}

/// Returns how many messages are known to have moved.
async fn move_newest(node: Arc<Node>, from: &'static str, to: &'static str) -> Option<u64> {
    let (owner, source, destination) = (owner(&node)?, folder(&node, from).await?, folder(&node, to).await?.id);
    let uids = UidSet::from_iter([(source.row.uidnext - 1).max(1)]);
    let command = MailboxCommand::Copy { account: owner.id, source: source.id, destination, uids, remove: true };
    match node.mailboxes.change(&owner, command).await {
        Ok(Reply::Copied { to, .. }) => Some(to.len()),
        _ => None,
    }
}

/// The messages of Archive, and those with `\Deleted`, once only mail that is dated in the future could expire.
async fn archive_after_expiry(node: Arc<Node>) -> Option<(u64, u64)> {
    let (owner, proposer) = (owner(&node)?, node.mailboxes.proposer());
    proposer.create_account(&owner).await.ok()?;
    let (account, junk, now) = (owner.id, folder(&node, "Junk").await?.id, row::seconds(proposer.clock.now()));
    let expiring = folder(&node, EXPIRING).await?.id;
    // A message whose body a leader could not read is doubtful, and would wait a day for its digest.
    let (uids, mode, flags, keywords) = (UidSet::range(1, u32::MAX), StoreMode::Add, Flags::SEEN, Vec::new());
    let read = MailboxCommand::Store { account, folder: junk, uids, mode, flags, keywords, unchanged_since: None };
    node.mailboxes.change(&owner, read).await.ok()?;
    let has_expired = move |from: &dyn Read| -> Result<bool, ReadError> {
        let mut has_expired = true;
        for folder in [junk, expiring] {
            view::messages_of(from, account, folder, &UidSet::range(1, u32::MAX), &mut |_, message| {
                has_expired &= message.saved_at > now;
                Ok(())
            })?;
        }
        Ok(has_expired)
    };
    let has_expired = node.mailboxes.read(owner.shard, has_expired).await.ok()?;
    let archive = folder(&node, "Archive").await?.row;
    has_expired.then_some((archive.messages, archive.deleted))
}
