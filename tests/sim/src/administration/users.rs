//! An administrator who changes accounts while mail clients use them. Aliases and quotas far above use leave all that
//! the clients expect as it is, and an attempt that is applied late changes nothing.

use super::accounts::{Repeat, expect_done, pause};
use super::{execute, on};
use crate::world::admin_node::Node;
use crate::world::administration::DOMAIN;
use crate::world::{LOOK, World};
use cluster::runtime::sleep;
use mail_api::admin::command;
use mail_core::accounts::Account;
use mail_core::limits::ADMIN_PROPOSE_TIMEOUT;
use mail_core::replication::propose::propose_until;
use model::directory::import::NewAccount;
use model::directory::quota::Quota;
use model::directory::row::Credentials;
use model::directory::view::Target;
use model::directory::{DirectoryCommand, view};
use model::{Command, GroupId, Imported, Read, ReadError, Reply};
use std::sync::Arc;

const QUOTA: Quota = Quota { bytes: Some(1 << 40), messages: Some(1 << 20) };
/// A cluster that has just formed may not have raised its format yet.
const ATTEMPTS_MAX: u32 = 100;

/// Adds the clients' accounts to the directory before the faults begin: the jobs delete mailboxes that it lacks.
pub async fn register(world: &World, accounts: &[Account]) {
    for account in accounts {
        let mut attempts = 0;
        while on(world, 1, |node| add(node, account.clone())).await != Some(true) {
            attempts += 1;
            if attempts == ATTEMPTS_MAX {
                return world.violation(format!("admin: {} cannot be added to the directory", account.address));
            }
            sleep(4 * LOOK).await;
        }
    }
}

/// Clients have fixed ids, and only a salvaged account can choose its id.
async fn add(node: Arc<Node>, Account { id, shard, address }: Account) -> bool {
    let account = NewAccount {
        address: address.clone(),
        name: String::new(),
        shard,
        credentials: Credentials::foreign(String::new()),
        admin: false,
        aliases: Vec::new(),
    };
    let command = Command::Directory(DirectoryCommand::SalvageAccount { id, address, account, enabled: true });
    let proposer = node.mailboxes.proposer();
    let operation = proposer.operation();
    let reply = propose_until(&proposer.cluster, GroupId::DIRECTORY, operation, command, ADMIN_PROPOSE_TIMEOUT).await;
    reply.is_ok_and(|reply| reply == Reply::Imported(vec![Imported::Made(id)]))
}

/// Changes one of `accounts` in each step.
pub async fn run(world: Arc<World>, accounts: Vec<Account>, steps: u64) {
    let mut random = world.random.lock().fork();
    for step in 0..steps {
        pause(&mut random).await;
        let Some(account) = random.pick(&accounts) else { return };
        let address = &account.address;
        let alias = format!("also{step}@{DOMAIN}");
        let command = command::AliasAdd { address: alias.clone(), targets: vec![address.clone()] };
        expect_done(&world, &format!("adding {alias}"), &execute(&world, command).await, Repeat::Succeeds);
        let limit = command::QuotaSet { of: address.clone(), bytes: QUOTA.bytes, messages: QUOTA.messages };
        let limited = execute(&world, limit).await;
        expect_done(&world, &format!("setting the quota of {address}"), &limited, Repeat::Succeeds);
        if on(&world, world.any_machine(), |node| differs(node, account.clone(), alias)).await == Some(true) {
            return world.violation(format!("admin: a node's directory lacks the alias or the quota of {address}"));
        }
        world.happened("account of a client changed");
    }
}

async fn differs(node: Arc<Node>, account: Account, alias: String) -> bool {
    node.directory.catch_up().await
        && matches!(node.directory.with_rows(|rows| holds(rows, &account, &alias)), Ok(false))
}

fn holds(rows: &dyn Read, Account { id, address, .. }: &Account, alias: &str) -> Result<bool, ReadError> {
    let mailbox = Target::Account { account: *id, address: address.clone(), folder: None };
    Ok(view::resolve(rows, alias)? == Ok(vec![mailbox]) && Quota::of(rows, *id, address)? == QUOTA)
}
