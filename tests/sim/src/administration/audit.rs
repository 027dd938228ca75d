//! A client of the API that hangs up and retries on several machines at once. Each change happens once, no replica ever
//! has it without its audit record, and a revoked token changes nothing.

use super::accounts::pause;
use super::{execute, execute_as, on};
use crate::world::World;
use crate::world::admin_node::Node;
use crate::world::administration::DOMAIN;
use cluster::runtime::timeout;
use futures::future::join;
use mail_api::admin::{AdminCommand, AdminReply, AuditQuery, Caller, Credential, RoleName, command};
use mail_api::{AdminAccess, AdminService};
use model::directory::view;
use std::sync::Arc;
use std::time::Duration;

const ROUNDS: u64 = 4;
/// About two round trips and syncs, so that requests are abandoned at each of their steps.
const HANG_UP_MS_MAX: u64 = 60;

pub async fn run(world: Arc<World>) {
    let mut random = world.random.lock().fork();
    let (token, caller) = sign_in(&world).await;
    for round in 0..ROUNDS {
        let caller = Caller { idempotency_key: Some(round.to_string()), ..caller.clone() };
        let patience = Duration::from_millis(random.below(HANG_UP_MS_MAX));
        let first = caller.clone();
        on(
            &world,
            world.any_machine(),
            |node| async move { timeout(patience, node.admin.handle(first, add(round))).await },
        )
        .await;
        for machine in world.full_machines() {
            if on(&world, machine, |node| async move { lacks_record(&node, round) }).await == Some(true) {
                world.violation(format!("audit: machine {machine} has {} without its record", alias(round)));
            }
        }
        for command in [add(round), command::AliasRemove { address: alias(round) }.into(), add(round)] {
            let attempt = || execute_as(&world, &caller, command.clone());
            let (one, other) = join(attempt(), attempt()).await;
            if !matches!(
                (&one.result, &other.result),
                (Ok(AdminReply::Replayed), Ok(_)) | (Ok(_), Ok(AdminReply::Replayed))
            ) {
                world.violation(format!("audit: two attempts of {command:?} were answered {one:?} and {other:?}"));
            }
        }
        check_log(&world, round).await;
        pause(&mut random).await;
    }
    execute(&world, command::ApiTokenRevoke { name: token }).await;
    match execute_as(&world, &caller, add(ROUNDS)).await.result {
        Ok(_) => world.violation("audit: a revoked token has made a change".to_owned()),
        Err(_) => world.happened("revoked token refused"),
    }
}

/// Creates tokens until the secret of one arrives, which an upgrade or a lost reply prevents.
async fn sign_in(world: &World) -> (String, Caller) {
    let mut random = world.random.lock().fork();
    loop {
        let (name, role) = (format!("t{}", random.below(u64::MAX)), RoleName::Admin.into());
        let create = command::ApiTokenCreate { name: name.clone(), role, valid_seconds: 365 * 86_400 };
        if let Some([item]) = execute(world, create).await.reply::<command::ApiTokenCreate>()
            && let Some(secret) = item.secret
            && let Some(Ok(Some(caller))) =
                on(
                    world,
                    world.any_machine(),
                    |node| async move { node.admin.identify(Credential::Token(&secret)).await },
                )
                .await
        {
            return (name, caller);
        }
        pause(&mut random).await;
    }
}

fn alias(round: u64) -> String {
    format!("audited{round}@{DOMAIN}")
}

fn add(round: u64) -> AdminCommand {
    command::AliasAdd { address: alias(round), targets: vec!["far@remote.example".to_owned()] }.into()
}

fn lacks_record(node: &Node, round: u64) -> bool {
    let lacks = node.directory.with_rows(|rows| {
        let (has_alias, action) = (view::alias(rows, &alias(round))?.is_some(), add(round).describe().text);
        Ok(has_alias && model::audit::list(rows, None, usize::MAX)?.iter().all(|row| row.record.action != action))
    });
    lacks.unwrap_or(false)
}

async fn check_log(world: &World, round: u64) {
    let query = AuditQuery { search: Some(alias(round)), cursor: None, limit: 10 };
    match execute(world, command::Audit(query)).await.reply::<command::Audit>() {
        Some(page) if page.items.len() == 2 || !page.unavailable.is_empty() => {}
        // Records expire by the time of an entry, also if that is in doubt.
        Some(page) if page.items.len() < 2 && world.book.lock().faults.contains_key("clock jump") => {}
        other => {
            world.violation(format!("audit: {} was added and removed once, but the log has {other:?}", alias(round)))
        }
    }
}
