//! Administrators who edit one list at the same time, and rename its members. No acknowledged change of one undoes
//! another's, and on every node each address that an account has had leads to it.

use super::accounts::{Repeat, deliver, expect_done, import, pause};
use super::{execute, on};
use crate::world::World;
use crate::world::admin_node::Node;
use crate::world::administration::DOMAIN;
use mail_api::admin::{Command, Forwarding, command};
use model::directory::view::{self, Target};
use model::{Read, ReadError};
use std::sync::Arc;

/// How many work on the list.
pub const ADMINISTRATORS: u64 = 2;
const RENAMES: usize = 3;

fn list() -> String {
    format!("list@{DOMAIN}")
}

/// Creates the list before the faults begin: a late repetition of `alias add` would replace its members.
pub async fn prepare(world: &World) {
    let added = execute(world, command::AliasAdd { address: list(), targets: vec![remote("first")] }).await;
    expect_done(world, "adding the list", &added, Repeat::Succeeds);
}

/// What one administrator has been acknowledged.
#[derive(Clone, Debug, Default)]
struct Expected {
    /// The alias of the account's group, and its own addresses, the current one last.
    addresses: Vec<String>,
    /// Remote addresses that the list's mail must reach, and must not.
    present: Vec<String>,
    absent: Vec<String>,
}

/// One administrator.
pub async fn run(world: Arc<World>, number: u64) {
    let mut random = world.random.lock().fork();
    let restrict = command::AliasSenders { address: list(), senders: vec!["members".into()] };
    while execute(&world, restrict.clone()).await.result.is_err() {
        pause(&mut random).await;
    }
    let name = |step| format!("r{number}-{step}@{DOMAIN}");
    expect_done(&world, "creating a member", &execute(&world, import(name(0))).await, Repeat::IsRefused);
    change(&world, members(name(0), true), Repeat::Succeeds).await;
    let group = command::Group {
        name: format!("g{number}"),
        members: vec![name(0)],
        add: true,
        reuse: false,
        with_effects: true,
    };
    expect_done(&world, "joining a group", &execute(&world, group).await, Repeat::Succeeds);
    let by_group = format!("g{number}@{DOMAIN}");
    let alias = command::AliasAdd { address: by_group.clone(), targets: vec![format!("group:g{number}")] };
    while execute(&world, alias.clone()).await.result.is_err() {
        pause(&mut random).await;
    }
    let present = vec![remote(&format!("forward{number}"))];
    let forward = Some(Forwarding { targets: present.clone(), keeps_copy: true });
    change(&world, command::AccountForward { address: name(0), forward }, Repeat::Succeeds).await;
    let mut expected = Expected { addresses: vec![by_group, name(0)], present, absent: Vec::new() };
    for step in 1..=RENAMES {
        on(&world, world.any_machine(), |node| deliver(node, name(step - 1))).await;
        change(
            &world,
            command::AccountRename { old: name(step - 1), new: name(step), end_archiving: false },
            Repeat::Succeeds,
        )
        .await;
        expected.addresses.push(name(step));
        let member = remote(&format!("m{number}-{step}"));
        // An attempt with an unknown outcome may be applied after a removal.
        let was_retried = change(&world, members(member.clone(), true), Repeat::Succeeds).await;
        if was_retried || random.chance(50) {
            expected.present.push(member);
        } else {
            change(&world, members(member.clone(), false), Repeat::IsRefused).await;
            expected.absent.push(member);
        }
        for _ in 0..4 {
            pause(&mut random).await;
            if on(&world, world.any_machine(), |node| differs(node, expected.clone())).await == Some(true) {
                return world.violation(format!("lists: a node's directory does not have {expected:?}"));
            }
        }
        world.happened("account renamed");
    }
}

fn remote(local: &str) -> String {
    format!("{local}@remote.example")
}

fn members(member: String, add: bool) -> command::AliasMembers {
    command::AliasMembers { address: list(), members: vec![member], add }
}

/// Returns whether the command was retried.
async fn change(world: &World, command: impl Command, repeat: Repeat) -> bool {
    let answer = execute(world, command.clone()).await;
    expect_done(world, &command.describe().text, &answer, repeat);
    answer.was_retried
}

async fn differs(node: Arc<Node>, expected: Expected) -> bool {
    node.directory.catch_up().await && matches!(node.directory.with_rows(|rows| holds(rows, &expected)), Ok(false))
}

fn holds(rows: &dyn Read, Expected { addresses, present, absent }: &Expected) -> Result<bool, ReadError> {
    let address = addresses.last().cloned().unwrap_or_default();
    let (Some(account), Ok(reached)) = (view::account_id(rows, &address)?, view::expand(rows, &list())?) else {
        return Ok(false);
    };
    let is_member = view::alias(rows, &list())?.is_some_and(|list| list.targets.contains(&address));
    let mailbox = Ok(vec![Target::Account { account, address, folder: None }]);
    for address in addresses {
        if view::resolve(rows, address)? != mailbox {
            return Ok(false);
        }
    }
    let reaches = |address: &String| reached.targets.contains(&Target::Outside(address.clone()));
    Ok(is_member && reached.restricted.contains(&list()) && present.iter().all(reaches) && !absent.iter().any(reaches))
}
