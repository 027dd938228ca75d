//! An account whose creation was acknowledged takes mail on every node, and has its alias and quota. A removed one is gone
//! with its alias, and no shard keeps a row of an account that the directory does not have.

use crate::administration::accounts::{QUOTA_MESSAGES, deliver};
use crate::administration::on;
use crate::book::History;
use crate::world::admin_node::Node;
use crate::world::administration::Administration;
use crate::world::{World, groups};
use cluster::runtime::sleep;
use model::directory::quota::Quota;
use model::directory::view;
use model::txn::scan_prefix;
use model::{AccountId, GroupId, Read, ReadError, key};
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

/// Two scans for orphaned mailboxes.
const PATIENCE: Duration = Duration::from_secs(25);
/// The tables of a shard whose keys begin with an account.
const ACCOUNT_TABLES: &[u8] = b"ANFBMUCXGPKELTJWVSHYI";

/// To be called after the faults.
pub async fn check(world: &Arc<World>, administration: &Administration) {
    let histories = administration.accounts.lock().clone();
    for history in histories {
        for machine in world.full_machines() {
            let compared = on(world, machine, |node| compare(node, history.clone())).await;
            if let Err(difference) = compared.unwrap_or_else(|| Err("the node does not run".to_owned())) {
                world.violation(format!("admin: {} on machine {machine}: {difference}", history.address));
            }
        }
    }
    for _ in 0..PATIENCE.as_secs() {
        if orphans(world).is_ok_and(|orphans| orphans.is_empty()) {
            return;
        }
        sleep(Duration::from_secs(1)).await;
    }
    world.violation(format!("admin: removed accounts leave rows (account, table): {:?}", orphans(world)));
}

async fn compare(node: Arc<Node>, history: History) -> Result<(), String> {
    let History { address, alias, is_removed, removed_id, may_reappear } = history;
    if !node.directory.catch_up().await {
        return Err("the directory does not catch up".to_owned());
    }
    let found = node.directory.with_rows(|rows| {
        let account = view::account_id(rows, &address)?;
        let quota = account.map(|account| Quota::of(rows, account, &address)).transpose()?;
        Ok((account, view::alias(rows, &alias)?.map(|row| row.targets), quota.and_then(|quota| quota.messages)))
    });
    let (account, targets, quota) = found.map_err(|error| error.to_string())?;
    if is_removed {
        let is_back = account.is_some_and(|account| Some(account.0) == removed_id);
        let is_left = !may_reappear && (account.is_some() || targets.is_some());
        return if is_back || is_left {
            Err(format!("it was removed, but {account:?} and alias {targets:?} exist"))
        } else {
            Ok(())
        };
    }
    if targets != Some(vec![address.clone()]) || quota != Some(QUOTA_MESSAGES) {
        return Err(format!("{account:?} has alias {targets:?} and quota {quota:?}"));
    }
    deliver(node, address).await.map_err(|reason| format!("it takes no mail: {reason}"))
}

/// The accounts that some replica of a shard has rows of and the directory does not know, with the tables.
fn orphans(world: &World) -> Result<BTreeSet<(u64, char)>, ReadError> {
    let replicas = |group| {
        let stores = world.stores_with(group).into_iter();
        stores.filter_map(move |(_, store)| store.state(group).ok()?.read().ok())
    };
    let directory = replicas(GroupId::DIRECTORY).next().ok_or_else(|| ReadError("no directory".to_owned()))?;
    let mut found = BTreeSet::new();
    for rows in groups().filter(|group| !group.is_directory()).flat_map(replicas) {
        add_accounts(&rows, &mut found)?;
    }
    found.retain(|(account, _)| !matches!(view::account(&directory, AccountId(*account)), Ok(Some(_))));
    Ok(found)
}

fn add_accounts(rows: &dyn Read, found: &mut BTreeSet<(u64, char)>) -> Result<(), ReadError> {
    ACCOUNT_TABLES.iter().try_for_each(|table| {
        scan_prefix(rows, &[*table], &mut |row, _| {
            found.extend(key::number_at(row, 1).map(|account| (account, char::from(*table))));
            ControlFlow::Continue(())
        })
    })
}
