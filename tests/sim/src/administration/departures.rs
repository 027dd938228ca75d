//! An administrator who removes a member of two lists, and undeletes the account. However often the commands are cut
//! short, the lists do not name the address after the removal, and name it again after the undelete.

use super::accounts::{Repeat, expect_done, import, pause};
use super::{execute, on};
use crate::world::World;
use crate::world::admin_node::Node;
use crate::world::administration::DOMAIN;
use mail_api::admin::{AdminCommand, command};
use mail_api::undelete::{Selection, UndeleteAction};
use model::directory::view;
use std::sync::Arc;

const REMOTE: &str = "colleague@remote.example";
/// The password of an undeleted account costs as much as a second of simulation.
const UNDELETE_PERCENT: u64 = 30;

/// Ends early where an attempt with an unknown outcome could still undo a later command.
pub async fn run(world: Arc<World>) {
    let mut random = world.random.lock().fork();
    let [address, team, sole] = ["leaver", "team", "sole"].map(|name| format!("{name}@{DOMAIN}"));
    while execute(&world, command::AccountCheck { accounts: Vec::new() }).await.result.is_err() {
        pause(&mut random).await;
    }
    let setup: [AdminCommand; 4] = [
        import(address.clone()),
        command::AliasAdd { address: team.clone(), targets: vec![REMOTE.to_owned(), address.clone()] }.into(),
        command::AliasAdd { address: sole.clone(), targets: vec![address.clone()] }.into(),
        command::AliasSenders { address: sole.clone(), senders: vec!["members".into()] }.into(),
    ];
    for command in setup {
        let answer = execute(&world, command).await;
        if answer.was_retried || answer.result.is_err() {
            return;
        }
    }
    pause(&mut random).await;
    let removal = execute(&world, command::AccountRemove { address: address.clone() }).await;
    expect_done(&world, "removing a member", &removal, Repeat::IsRefused);
    expect(&world, &team, &[REMOTE]).await;
    expect(&world, &sole, &[&sole]).await;
    let Some(removed) = removal.reply::<command::AccountRemove>().map(|account| account.id) else { return };
    if removal.was_retried || !random.chance(UNDELETE_PERCENT) {
        return;
    }
    // Refused if an earlier attempt has created the account. The restore then brings back the rest.
    execute(&world, command::UndeleteAccount { address: address.clone(), removed, new_address: address.clone() }).await;
    let (selection, action) = (Selection::default(), UndeleteAction::Restore(address.clone()));
    let restore = command::Undelete { address: address.clone(), removed: Some(removed), selection, action };
    if execute(&world, restore).await.result.is_ok() {
        expect(&world, &team, &[REMOTE, &address]).await;
        expect(&world, &sole, &[&address]).await;
        world.happened("account undeleted");
    }
}

async fn expect(world: &World, list: &str, expected: &[&str]) {
    let found = on(world, world.any_machine(), |node| targets(node, list.to_owned())).await.flatten();
    if let Some(found) = found.filter(|found| found != expected) {
        world.violation(format!("departures: {list} has {found:?}, and not {expected:?}"));
    }
}

/// `None` if the node cannot tell.
async fn targets(node: Arc<Node>, list: String) -> Option<Vec<String>> {
    if !node.directory.catch_up().await {
        return None;
    }
    let row = node.directory.with_rows(|rows| view::alias(rows, &list)).ok()?;
    Some(row.map(|row| row.targets).unwrap_or_default())
}
