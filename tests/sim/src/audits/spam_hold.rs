//! An account sends spam, is held and is released, during the faults and after them. `checks/outside.rs` requires that
//! all of its mail arrives in the end.

use crate::administration::accounts::{import, pause};
use crate::administration::{execute, on};
use crate::client::Client;
use crate::world::administration::DOMAIN;
use crate::world::application::accounts;
use crate::world::{SHARDS, World};
use cluster::runtime::sleep;
use mail_junk::spam::outgoing::HeldMail;
use model::{AccountId, GroupId};
use std::sync::Arc;
use std::time::Duration;

const SPAM: &[u8] = b"Subject: offer\r\n\r\nXJS*C4JDBQADN1.NSBN3*2IDNEN*GTUBE-STANDARD-ANTI-UBE-TEST-EMAIL*C.34X\r\n";
/// Enough for two holds, or for one when restarts lose counts.
const MESSAGES: u32 = 14;
/// Above the numbers of all other clients.
const CLIENT: u64 = 900;
/// Most messages that are not held arrive within this time.
const SENDING_TIMEOUT: Duration = Duration::from_secs(5);

/// Only for seeds with an administrator.
pub async fn run(world: Arc<World>) {
    let mut client = Client::new(&world, CLIENT);
    execute(&world, import(address())).await;
    let account = loop {
        match spammer(&world).await {
            Some(account) => break account,
            None => pause(client.random()).await,
        }
    };
    for number in 0..MESSAGES {
        client.send_out(GroupId(1 + number % SHARDS), Some(account), SPAM.to_vec()).await;
        if client.random().chance(25) {
            release(&world).await;
        }
        pause(client.random()).await;
    }
}

/// No message leaves during a hold. Checked after the faults, because a node that lags does not know of the hold yet.
pub async fn check(world: &Arc<World>) {
    if world.administration.get().is_none() {
        return;
    }
    let Some(account) = spammer(world).await else { return };
    let mut client = Client::new(world, CLIENT + 1);
    for number in 0..MESSAGES {
        let was_held = is_held_everywhere(world, account).await;
        let message = client.send_out(GroupId(1 + number % SHARDS), Some(account), SPAM.to_vec()).await;
        let has_left = || world.elsewhere.lock().arrived.keys().any(|(arrived, _)| *arrived == message);
        match (was_held, world.until(SENDING_TIMEOUT, has_left).await) {
            (true, true) => return world.violation(format!("{message} was sent while its account was held")),
            (true, false) => return world.happened("mail stayed on hold"),
            (false, _) => {}
        }
    }
}

async fn is_held_everywhere(world: &World, account: AccountId) -> bool {
    let mut answers = Vec::new();
    for machine in world.full_machines() {
        let is_held = on(world, machine, move |node| async move {
            node.spam.is_on()
                && node.spam.holds.held_accounts().is_ok_and(|all| all.iter().any(|it| it.account == account))
        });
        answers.extend(is_held.await);
    }
    !answers.is_empty() && !answers.contains(&false)
}

/// Runs while the queues drain: a message that has not been tried yet can cause another hold.
pub async fn keep_releasing(world: &World) -> ! {
    let has_jmap = world.book.lock().has_jmap;
    while world.administration.get().is_some() {
        release(world).await;
        // The model is trained on random labels, so it may take the JMAP clients' mail for spam.
        if has_jmap {
            release_account(world, accounts()[0]).await;
        }
        sleep(Duration::from_secs(2)).await;
    }
    std::future::pending().await
}

async fn release(world: &World) {
    if let Some(account) = spammer(world).await {
        release_account(world, account).await;
    }
}

async fn release_account(world: &World, account: AccountId) {
    let released =
        on(world, world.any_machine(), |node| async move { node.spam.holds.release(account, HeldMail::Send).await });
    if matches!(released.await, Some(Ok(Some(1..)))) {
        world.happened("held mail released");
    }
}

async fn spammer(world: &World) -> Option<AccountId> {
    let found = on(world, world.any_machine(), |node| async move {
        let (account, _) = node.directory.account(&address()).ok()??;
        Some(account)
    });
    found.await?
}

fn address() -> String {
    format!("spammer@{DOMAIN}")
}
