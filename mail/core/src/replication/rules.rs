//! By which rules a mailbox command is carried out: the latest that every node knows, as the active format says
//! (docs/internals/formats.md).

use super::format::active_format;
use crate::threads;
use cluster::{Cluster, ProposeError};
use model::directory::undelete::retention_seconds;
use model::mailbox::{MailboxCommand, Rules};
use model::queue::QueueCommand;
use model::{Command, Feature, GroupId, MessageId};

/// The command as it is proposed now. New messages get the keys of their threads.
///
/// # Errors
/// `Unavailable` when the active format or the body of a new message cannot be read, or while a node has a release that
/// does not know the command.
pub async fn by_latest_rules(cluster: &Cluster, command: MailboxCommand) -> Result<Command, ProposeError> {
    let command = match command {
        MailboxCommand::Objects { account, changes } if changes.has_large_scripts() => {
            MailboxCommand::LargeScripts { account, changes }
        }
        other => other,
    };
    let needed = command.feature().map_or(1, Feature::since);
    let rules = match &command {
        MailboxCommand::Undelete { .. } => Feature::SickNodes,
        MailboxCommand::Objects { changes, .. } if changes.destroys_content() => Feature::Dav,
        _ => Rules::REQUIRED_FEATURE,
    };
    let format = active_format(cluster, needed.max(rules.since())).await?;
    if format < needed {
        return Err(ProposeError::Unavailable);
    }
    let keys = if Feature::AccountIndex.is_in(format) {
        threads::keys_of(&cluster.bodies(), &command).await.map_err(|error| {
            tracing::warn!(%error, "failed to read the header of a new message");
            ProposeError::Unavailable
        })?
    } else {
        Vec::new()
    };
    if command.deletes() && retains(cluster, format) {
        return Ok(Command::Threaded(Rules::of_format(format).retaining(), keys, command));
    }
    Ok(Command::mailbox(format, keys, command))
}

/// The command that removes a queue message now. It needs the directory's quorum only when a mailbox command does.
///
/// # Errors
/// `Unavailable` when the active format cannot be read.
pub async fn queue_removal(cluster: &Cluster, message: MessageId) -> Result<QueueCommand, ProposeError> {
    let format = active_format(cluster, Rules::REQUIRED_FEATURE.since()).await?;
    Ok(if Feature::SickNodes.is_in(format) {
        QueueCommand::Discard { message }
    } else {
        QueueCommand::Remove { message }
    })
}

/// Whether deleted mail is retained at the active `format`. It is when the setting cannot be read: that loses nothing.
pub fn retains(cluster: &Cluster, format: u32) -> bool {
    let is_off = || cluster.read_stale(GroupId::DIRECTORY).is_ok_and(|rows| matches!(retention_seconds(&rows), Ok(0)));
    Feature::Undelete.is_in(format) && !is_off()
}
