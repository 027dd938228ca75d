//! By which rules a mailbox command is carried out: the latest that every node knows, as the active format says
//! (docs/internals/formats.md).

use super::format::active_format;
use crate::threads;
use cluster::{Cluster, ProposeError};
use model::directory::undelete::retention_seconds;
use model::mailbox::{MailboxCommand, Rules};
use model::{Command, FLOOR, Feature, GroupId};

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
    let needed = command.feature().map_or(FLOOR, Feature::since);
    let format = active_format(cluster, needed).await?;
    if format < needed {
        return Err(ProposeError::Unavailable);
    }
    let keys = threads::keys_of(&cluster.bodies(), &command).await.map_err(|error| {
        tracing::warn!(%error, "failed to read the header of a new message");
        ProposeError::Unavailable
    })?;
    if command.deletes() && retains(cluster) {
        return Ok(Command::Threaded(Rules::of_format(format).retaining(), keys, command));
    }
    Ok(Command::mailbox(format, keys, command))
}

/// Whether deleted mail is retained. It is when the setting cannot be read: that loses nothing.
pub fn retains(cluster: &Cluster) -> bool {
    !cluster.read_stale(GroupId::DIRECTORY).is_ok_and(|rows| matches!(retention_seconds(&rows), Ok(0)))
}
