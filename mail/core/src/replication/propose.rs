//! Proposing until the outcome is known (I8): the same operation id again and again, within a bound.
//! The reply to a bulk command is held back for a pause (`pause.rs`).

use super::audit::AuditScope;
use super::pause::BulkEntry;
use crate::limits::{ADMIN_PROPOSE_TIMEOUT, BODY_PATIENCE_MAX, PROPOSE_AGAIN_WAIT};
use cluster::runtime::{Instant, sleep, timeout_at};
use cluster::{Cluster, ProposeError};
use futures::future::BoxFuture;
use model::directory::DirectoryCommand;
use model::{Command, GroupId, OperationId, Reply};
use std::time::Duration;

/// Proposes, and proposes again under the same operation id while the outcome is unknown or no leader takes it. Ends early
/// when the group has no quorum: a client learns that within two seconds. `patience` begins anew while replicas take bytes of a
/// body that the command names.
///
/// # Errors
/// `Unknown` when the command may still be carried out; otherwise it certainly was not.
pub fn propose_until(
    cluster: &Cluster,
    group: GroupId,
    operation: OperationId,
    command: Command,
    patience: Duration,
) -> BoxFuture<'_, Result<Reply, ProposeError>> {
    Box::pin(async move {
        let (command, audit) = AuditScope::attach(command);
        let began = Instant::now();
        let bulk = BulkEntry::begin(cluster, group, &command);
        let (mut deadline, mut perhaps_applied) = (began + patience, false);
        loop {
            let left = deadline.saturating_duration_since(Instant::now());
            let error = match cluster.propose_within(group, operation, command.clone(), left).await {
                Ok(reply) => {
                    audit.inspect(|audit| audit.note(&reply));
                    if let Some(bulk) = bulk {
                        bulk.pause(cluster).await;
                    }
                    return Ok(reply);
                }
                Err(error) => error,
            };
            perhaps_applied |= error == ProposeError::Unknown;
            // An entry that may be in a blocked group's log is still worth waiting for.
            let is_rejected = !perhaps_applied && cluster.is_blocked(group);
            let again = may_succeed(&error) && !is_rejected && !cluster.has_lost_quorum(group);
            if cluster.is_fetched(&command) && began.elapsed() < BODY_PATIENCE_MAX {
                deadline = Instant::now() + patience;
            }
            if !again || Instant::now() + PROPOSE_AGAIN_WAIT >= deadline {
                return Err(if perhaps_applied { ProposeError::Unknown } else { error });
            }
            sleep(PROPOSE_AGAIN_WAIT).await;
        }
    })
}

/// As [`propose_until`], for what no client waits for: goes on when the group has lost its quorum and got it back.
///
/// # Errors
/// As [`propose_until`].
pub async fn propose_through(
    cluster: &Cluster,
    group: GroupId,
    operation: OperationId,
    command: Command,
    patience: Duration,
) -> Result<Reply, ProposeError> {
    let deadline = Instant::now() + patience;
    let mut perhaps_applied = false;
    loop {
        let left = deadline.saturating_duration_since(Instant::now());
        let error = match propose_until(cluster, group, operation, command.clone(), left).await {
            Ok(reply) => return Ok(reply),
            Err(error) => error,
        };
        perhaps_applied |= error == ProposeError::Unknown;
        let is_back = may_succeed(&error) && timeout_at(deadline, cluster.quorum_back(group)).await.is_ok();
        if !is_back || Instant::now() + PROPOSE_AGAIN_WAIT >= deadline {
            return Err(if perhaps_applied { ProposeError::Unknown } else { error });
        }
        sleep(PROPOSE_AGAIN_WAIT).await;
    }
}

fn may_succeed(error: &ProposeError) -> bool {
    matches!(error, ProposeError::Unknown | ProposeError::Unavailable | ProposeError::NotLeader { .. })
}

/// [`propose_until`] for a change of the directory, with the patience of an administrator's command.
pub fn propose_in_directory(
    cluster: &Cluster,
    operation: OperationId,
    command: DirectoryCommand,
) -> BoxFuture<'_, Result<Reply, ProposeError>> {
    propose_until(cluster, GroupId::DIRECTORY, operation, Command::Directory(command), ADMIN_PROPOSE_TIMEOUT)
}
