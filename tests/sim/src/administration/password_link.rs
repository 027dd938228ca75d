//! Several machines redeem one password link at once, and exactly one may succeed. They propose the directory's
//! commands themselves, because hashing a password takes as long as a second of simulation.

use super::on;
use crate::world::World;
use futures::future::join_all;
use mail_core::limits::ADMIN_PROPOSE_TIMEOUT;
use mail_core::replication::propose::propose_until;
use model::directory::DirectoryCommand;
use model::directory::password_link::PasswordLink;
use model::{Command, GroupId, Reply};

/// Leaves the account's password as it is.
pub async fn race(world: &World, address: &str) {
    let name = address.to_owned();
    let found = on(world, world.any_machine(), |node| async move { node.directory.account(&name).ok().flatten() });
    let Some((account, row)) = found.await.flatten() else { return };
    let link = PasswordLink { hash: [1; 32], expires_at: u64::MAX };
    if propose(world, DirectoryCommand::SetPasswordLink { account, link: Some(link) }).await != Some(Reply::Done) {
        return;
    }
    let redeem = DirectoryCommand::RedeemPasswordLink { account, hash: link.hash, credentials: row.credentials };
    let replies = join_all((0..3).map(|_| propose(world, redeem.clone()))).await;
    match replies.iter().filter(|reply| **reply == Some(Reply::Done)).count() {
        1 => world.happened("password link redeemed"),
        0 if replies.contains(&None) => {}
        count => world.violation(format!("admin: the password link of {address} worked {count} times")),
    }
}

/// `None` when the outcome is unknown.
async fn propose(world: &World, command: DirectoryCommand) -> Option<Reply> {
    let proposed = on(world, world.any_machine(), |node| async move {
        let (proposer, command) = (node.mailboxes.proposer(), Command::Directory(command));
        propose_until(&proposer.cluster, GroupId::DIRECTORY, proposer.operation(), command, ADMIN_PROPOSE_TIMEOUT).await
    });
    proposed.await?.ok()
}
