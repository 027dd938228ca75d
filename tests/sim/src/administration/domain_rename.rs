//! An administrator who renames a domain. However often the command is cut short, the domain ends with all that it had
//! at its new name, and its list is still restricted.

use super::accounts::{Repeat, expect_done, import, pause};
use super::{execute, on};
use crate::world::World;
use crate::world::admin_node::Node;
use mail_api::admin::{AdminCommand, BrandChange, command};
use model::directory::{aliases, registry, undelete, view};
use model::{Read, ReadError};
use std::sync::Arc;

const OLD: &str = "former.example";
const NEW: &str = "latter.example";
/// A rename takes some twenty entries, and reads every shard.
const RENAME_PERCENT: u64 = 25;

/// Ends early where an attempt with an unknown outcome could still undo a later command, and in a cluster that is being
/// upgraded.
pub async fn run(world: Arc<World>) {
    let mut random = world.random.lock().fork();
    if !random.chance(RENAME_PERCENT) {
        return;
    }

    let rename = |dry_run| command::DomainRename { old: OLD.to_owned(), new: NEW.to_owned(), dry_run };
    let [ann, leaver, list] = ["ann", "leaver", "list"].map(|name| format!("{name}@{OLD}"));
    let brand = BrandChange { name: Some("Former".to_owned()), ..BrandChange::default() };
    let setup: [AdminCommand; 9] = [
        command::DomainAdd { name: OLD.to_owned() }.into(),
        rename(true).into(),
        command::BrandSet { domain: Some(OLD.to_owned()), change: brand }.into(),
        import(ann.clone()),
        import(leaver.clone()),
        command::AliasAdd { address: list.clone(), targets: vec![ann, leaver.clone()] }.into(),
        command::AliasSendAs { address: list.clone(), allowed: Some(false) }.into(),
        command::AliasSenders { address: list, senders: vec!["members".into()] }.into(),
        command::AccountRemove { address: leaver }.into(),
    ];
    for command in setup {
        let answer = execute(&world, command).await;
        if answer.was_retried || answer.result.is_err() {
            return;
        }
    }

    pause(&mut random).await;
    expect_done(&world, "renaming a domain", &execute(&world, rename(false)).await, Repeat::Succeeds);
    if on(&world, world.any_machine(), differs).await == Some(true) {
        return world.violation(format!("domain rename: {NEW} lacks something that {OLD} had"));
    }
    world.happened("domain renamed");
}

async fn differs(node: Arc<Node>) -> bool {
    node.directory.catch_up().await && matches!(node.directory.with_rows(has_moved), Ok(false))
}

fn has_moved(rows: &dyn Read) -> Result<bool, ReadError> {
    let (ann, list) = (format!("ann@{NEW}"), format!("list@{NEW}"));
    let reached = view::resolve(rows, &format!("list@{OLD}"))?.unwrap_or_default();
    Ok(reached.iter().map(view::Target::address).eq([ann.as_str()])
        && view::alias(rows, &list)?.is_some_and(|row| row.targets == [ann.as_str()])
        && aliases::senders(rows, &list)?.is_some()
        && !aliases::lends_address(rows, &list)?
        && undelete::retired(rows, &format!("leaver@{OLD}"))?.is_empty()
        && view::setting(rows, &registry::BRAND.of(NEW))?.is_some()
        && view::setting(rows, &registry::BRAND.of(OLD))?.is_none()
        && !view::domain_in_use(rows, OLD)?)
}
