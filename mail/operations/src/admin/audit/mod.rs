//! Executes a change with its audit record, and at most once for an idempotency key.

mod log;
mod record;

pub(super) use log::{list, openings};
pub(super) use record::is_audited;

pub(super) use record::shortened;

use super::Admin;
use super::errors::NO_LEADER;
use cluster::runtime::{spawn, timeout};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail::ids;
use mail::limits::admin::{AUDIT_RETRY_PERIOD, AUDIT_WAIT};
use mail::replication::audit::AuditScope;
use mail::replication::format::supports_if_known;
use mail::replication::propose::propose_through;
use mail_api::admin::{AdminCommand, AdminError, AdminReply, BackupCommand, Caller, Interface, SetupCommand};
use model::audit::Record;
use model::{Command, Feature, GroupId};
use record::Shape;
use std::sync::Arc;

type Outcome = Result<AdminReply, AdminError>;

/// `domain` is the only one that the command concerns.
pub(super) async fn execute(admin: &Admin, caller: &Caller, command: AdminCommand, domain: Option<String>) -> Outcome {
    if !supports_if_known(&admin.services.cluster, Feature::Audit).await {
        // A rolling upgrade needs these two. The node's log has them.
        let is_upgrade = matches!(command, AdminCommand::NodeDrain { .. } | AdminCommand::NodeUndrain { .. });
        if caller.interface == Interface::CommandLine || is_upgrade {
            return admin.run(caller, command).await;
        }
        admin.needs_format(Feature::Audit, "making changes over HTTP").await?;
    }
    let record = record::new(admin, caller, &command, domain)?;
    let key = record.idempotency_key;
    let first = match (key, &command) {
        // Each attempt picks a shard anew, and only that of the first would refuse it.
        (Some(key), AdminCommand::Setup(SetupCommand::TestMessage { .. })) => log::with_key(admin, key, true).await?,
        _ => log::with_key_in_directory(admin, key)?,
    };
    if let Some(first) = first {
        return repeat(admin, caller, command, first).await;
    }
    let scope = AuditScope::new(record);
    let outcome = attempt(admin, caller, command.clone(), &scope).await;
    let is_refused = outcome.as_ref().is_err_and(AdminError::is_refusal) || scope.is_duplicate();
    // The first attempt may have been in flight, or have changed a shard.
    if let Some(key) = key.filter(|_| is_refused)
        && let Some(first) = log::with_key(admin, key, record::changes_shard(&command)).await?
        && first.id != scope.record.id
    {
        return repeat(admin, caller, command, first).await;
    }
    outcome
}

/// Answers a request that has been seen before.
async fn repeat(admin: &Admin, caller: &Caller, command: AdminCommand, first: Record) -> Outcome {
    let shape = Shape::of(&command);
    if !first.is_unfinished && shape != Shape::Batch {
        return Ok(AdminReply::Replayed);
    }
    let scope = AuditScope::new(first);
    match attempt(admin, caller, command, &scope).await {
        Err(AdminError::Exists(_) | AdminError::NotFound(_)) if shape == Shape::Steps => {
            store(admin, &scope.record, false).await;
            Ok(AdminReply::Replayed)
        }
        outcome => outcome,
    }
}

async fn attempt(admin: &Admin, caller: &Caller, command: AdminCommand, scope: &Arc<AuditScope>) -> Outcome {
    if let AdminCommand::Backup(command) = command {
        return backup(admin, command, scope.clone()).await;
    }
    let reply = scope.run(admin.run(caller, command)).await?;
    let is_stored = !lacks_record(scope) || store(admin, &scope.record, false).await;
    // A user of the admin socket can read the disk anyway, and may need the mail while there is no quorum.
    if !is_stored && scope.record.opened.is_some() && caller.interface != Interface::CommandLine {
        return Err(AdminError::Unavailable(NO_LEADER.to_owned()));
    }
    Ok(reply)
}

/// These commands outlast their request, so their task takes the scope along.
async fn backup(admin: &Admin, command: BackupCommand, scope: Arc<AuditScope>) -> Outcome {
    let services = &admin.services;
    // A restore proposes from threads of its own.
    if matches!(command, BackupCommand::RestoreAccount { .. }) && !store(admin, &scope.record, true).await {
        return Err(AdminError::Unavailable(NO_LEADER.to_owned()));
    }
    let finish = store(admin, &scope.record, false);
    let reply = services.backup.execute_within(command, &services.mailboxes, move |task| {
        Box::pin(async move {
            let reply = scope.run(task).await?;
            if lacks_record(&scope) {
                finish.await;
            }
            Ok(reply)
        })
    });
    Ok(AdminReply::Backup(reply.await?))
}

fn lacks_record(scope: &AuditScope) -> bool {
    !scope.is_duplicate() && (scope.record.is_unfinished || !scope.is_recorded())
}

/// Proposes a record in an entry of its own. After `false` it goes on trying in the background.
fn store(admin: &Admin, record: &Record, is_unfinished: bool) -> BoxFuture<'static, bool> {
    let services = &admin.services;
    let (cluster, stop) = (services.cluster.clone(), services.stop.clone());
    let operation = ids::operation(services.clock.now());
    let command = Command::Audited(Record { is_unfinished, ..record.clone() }.into(), None);
    let propose = async move {
        let stored = propose_through(&cluster, GroupId::DIRECTORY, operation, command, AUDIT_RETRY_PERIOD).await;
        stored.inspect_err(|error| tracing::warn!(%error, "failed to store an audit record")).is_ok()
    };
    async { matches!(timeout(AUDIT_WAIT, spawn(stop.run_until_cancelled_owned(propose))).await, Ok(Ok(Some(true)))) }
        .boxed()
}
