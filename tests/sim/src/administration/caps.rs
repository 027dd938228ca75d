//! Administrators on different nodes who add accounts to a capped domain at the same time. Together they fill the cap,
//! and never pass it.

use super::accounts::{import, pause};
use super::execute;
use crate::world::World;
use futures::future::join_all;
use mail_api::admin::command;
use std::sync::Arc;

/// It exists before the faults begin, and has no other accounts.
const CAPPED: &str = super::dkim::OLD_DOMAINS[1];
const ACCOUNTS_MAX: u64 = 2;

/// Sets the cap, and asks for twice as many accounts.
pub async fn run(world: Arc<World>) {
    let mut random = world.random.lock().fork();
    let cap = command::DomainCap { domain: CAPPED.to_owned(), accounts: Some(ACCOUNTS_MAX), bytes: None };
    while execute(&world, cap.clone()).await.result.is_err() {
        pause(&mut random).await;
    }
    join_all((0..2 * ACCOUNTS_MAX).map(|number| execute(&world, import(format!("c{number}@{CAPPED}"))))).await;
    // A change replies from a current directory.
    let accounts = execute(&world, cap).await.reply::<command::DomainCap>().map(|tenancy| tenancy.accounts);
    if accounts.is_some_and(|accounts| accounts != ACCOUNTS_MAX) {
        world.violation(format!("caps: {CAPPED} has {accounts:?} accounts, and a cap of {ACCOUNTS_MAX}"));
    }
}
