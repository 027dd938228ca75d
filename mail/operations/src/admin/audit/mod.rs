//! Executes a change with its audit record, and at most once for an idempotency key.
//!
//! Also decides what the audit log says of each command.

mod log;
mod subjects;

pub(super) use log::{link_creator, openings};

use super::errors::no_leader;
use super::{Admin, arguments};
use crate::backup::Running;
use crate::limits::admin::{AUDIT_ACTION_CHARACTERS_MAX, AUDIT_RETRY_PERIOD, AUDIT_WAIT};
use cluster::runtime::{spawn, timeout};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::admin::{
    AdminCommand, AdminError, AdminReply, Caller, Command, Descriptor, ErrorKind, Interface, Place, Risk, Shape,
    command,
};
use mail_core::ids;
use mail_core::replication::audit::AuditScope;
use mail_core::replication::propose::propose_through;
use model::GroupId;
use model::audit::{IdempotencyKey, Record, Row};
use std::sync::Arc;

type Outcome = Result<AdminReply, AdminError>;

/// `domain` is the only one that the command concerns.
pub(super) async fn execute(admin: &Admin, caller: &Caller, command: AdminCommand, domain: Option<String>) -> Outcome {
    let effect = command.describe().effect;
    let record = new_record(admin, caller, &command, domain)?;
    let key = record.idempotency_key;
    let subjects = Some(subjects::of_command(&command));
    let first = match key {
        // Each attempt picks a shard anew, and only that of the first would refuse it.
        Some(key) if effect.is_in(Place::AnyShard) => log::with_key(admin, key, true).await?,
        _ => log::with_key_in_directory(admin, key)?,
    };
    if let Some(first) = first {
        return repeat(admin, caller, command, first).await;
    }
    let scope = AuditScope::new(Row { record, subjects });
    let outcome = attempt(admin, caller, command.clone(), &scope).await;
    let is_refused = outcome.as_ref().is_err_and(AdminError::is_refusal) || scope.is_duplicate();
    // The first attempt may have been in flight, or have changed a shard.
    if let Some(key) = key.filter(|_| is_refused)
        && let Some(first) = log::with_key(admin, key, effect.changes_shard()).await?
        && first.record.id != scope.row.record.id
    {
        return repeat(admin, caller, command, first).await;
    }
    outcome
}

/// Answers a request that has been seen before.
async fn repeat(admin: &Admin, caller: &Caller, command: AdminCommand, first: Row) -> Outcome {
    let shape = command.describe().effect.shape();
    if !first.record.is_unfinished && shape != Shape::Batch {
        return Ok(AdminReply::Replayed);
    }
    let scope = AuditScope::new(first);
    match attempt(admin, caller, command, &scope).await {
        Err(AdminError { kind: ErrorKind::Exists | ErrorKind::NotFound, .. }) if shape == Shape::Steps => {
            store(admin, &scope.row, false).await;
            Ok(AdminReply::Replayed)
        }
        outcome => outcome,
    }
}

async fn attempt(admin: &Admin, caller: &Caller, command: AdminCommand, scope: &Arc<AuditScope>) -> Outcome {
    let is_task = command.describe().effect.is_in(Place::Backup);
    let reply = scope.run(admin.run(caller, command)).await?;
    let is_stored = is_task || !lacks_record(scope) || store(admin, &scope.row, false).await;
    // A user of the admin socket can read the disk anyway, and may need the mail while there is no quorum.
    if !is_stored && scope.row.record.opened.is_some() && caller.interface != Interface::CommandLine {
        return Err(no_leader());
    }
    Ok(reply)
}

/// Encloses a task that outlasts its request in the request's scope, if that has one.
pub(super) async fn for_task(admin: &Admin) -> Result<impl FnOnce(Running) -> Running + use<>, AdminError> {
    let scope = AuditScope::current();
    // A restore, which has several steps, proposes from threads of its own.
    if let Some(scope) = &scope
        && scope.row.record.is_unfinished
        && !store(admin, &scope.row, true).await
    {
        return Err(no_leader());
    }
    let audited = scope.map(|scope| (store(admin, &scope.row, false), scope));
    Ok(move |task: Running| {
        let Some((finish, scope)) = audited else { return task };
        Box::pin(async move {
            let reply = scope.run(task).await?;
            if lacks_record(&scope) {
                finish.await;
            }
            Ok(reply)
        })
    })
}

fn lacks_record(scope: &AuditScope) -> bool {
    !scope.is_duplicate() && (scope.row.record.is_unfinished || !scope.is_recorded())
}

/// Proposes a record in an entry of its own. After `false` it goes on trying in the background.
fn store(admin: &Admin, row: &Row, is_unfinished: bool) -> BoxFuture<'static, bool> {
    let services = &admin.services;
    let (cluster, stop) = (services.cluster.clone(), services.stop.clone());
    let operation = ids::operation(services.clock.now());
    let mut row = row.clone();
    row.record.is_unfinished = is_unfinished;
    let command = model::Command::audited(row, None);
    let propose = async move {
        let stored = propose_through(&cluster, GroupId::DIRECTORY, operation, command, AUDIT_RETRY_PERIOD).await;
        stored.inspect_err(|error| tracing::warn!(%error, "failed to store an audit record")).is_ok()
    };
    async { matches!(timeout(AUDIT_WAIT, spawn(stop.run_until_cancelled_owned(propose))).await, Ok(Ok(Some(true)))) }
        .boxed()
}

pub fn new_record(
    admin: &Admin,
    caller: &Caller,
    command: &AdminCommand,
    domain: Option<String>,
) -> Result<Record, AdminError> {
    let services = &admin.services;
    let Descriptor { text, effect, risk, .. } = command.describe();
    let opened = if let Risk::Opens(address) = risk { arguments::account(admin, address)? } else { None };
    Ok(Record {
        id: ids::operation(services.clock.now()),
        actor: caller.name.clone(),
        interface: caller.interface.name().to_owned(),
        peer: caller.peer.map(|peer| peer.to_canonical().to_string()),
        node: services.cluster.status().node_name,
        action: action(text, command),
        domain,
        opened: opened.filter(|(_, row)| row.address != caller.name).map(|(account, _)| account),
        idempotency_key: idempotency_key(caller, command),
        is_unfinished: effect.shape() != Shape::Atomic,
    })
}

fn action(mut action: String, command: &AdminCommand) -> String {
    if let Some(command::AccountImport { accounts }) = Command::of(command) {
        // Administrators come first, so that the cut does not hide them.
        let (admins, users): (Vec<_>, Vec<_>) = accounts.iter().partition(|item| item.admin);
        action.extend(admins.iter().map(|item| format!(" {} --admin", item.address)));
        action.extend(users.iter().map(|item| format!(" {}", item.address)));
    }
    shortened(action)
}

/// Cuts the text of a command, which can name thousands of addresses.
pub fn shortened(action: String) -> String {
    match action.char_indices().nth(AUDIT_ACTION_CHARACTERS_MAX) {
        Some((end, _)) => format!("{}…", &action[..end]),
        None => action,
    }
}

/// One request can be several commands, so the command is part of the key. Passwords are not: the hash is a fast one.
fn idempotency_key(caller: &Caller, command: &AdminCommand) -> Option<IdempotencyKey> {
    let (key, mut command) = (caller.idempotency_key.as_ref()?, serde_json::to_value(command).ok()?);
    remove_passwords(&mut command);
    let request = serde_json::json!([caller.name, key, command]).to_string();
    blake3::hash(request.as_bytes()).as_bytes().first_chunk().copied()
}

fn remove_passwords(value: &mut serde_json::Value) {
    if let Some(fields) = value.as_object_mut() {
        for secret in ["password", "bind_password", "client_secret"] {
            fields.remove(secret);
        }
        fields.values_mut().for_each(remove_passwords);
    }
    value.as_array_mut().into_iter().flatten().for_each(remove_passwords);
}
