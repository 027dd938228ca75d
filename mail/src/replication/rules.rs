//! By which rules a mailbox command is carried out: the latest that every node knows, as the active format says
//! (docs/internals/formats.md).

use super::reading::read_until;
use crate::limits::READ_PATIENCE;
use crate::threads;
use cluster::runtime::blocking;
use cluster::{Cluster, ProposeError};
use faults::Fault;
use model::directory::undelete::retention_seconds;
use model::directory::view;
use model::mailbox::{MailboxCommand, Rules};
use model::{Command, Feature, GroupId};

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
    let format = confirmed_format(cluster, Rules::LATEST_FEATURE).await?;
    if command.feature().is_some_and(|feature| !feature.is_in(format)) {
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

/// The active format, for a caller that would silently do without `feature`. The local directory may lag or be
/// rebuilding, so a format that lacks the feature is confirmed by a linearizable read.
///
/// # Errors
/// `Unavailable` when that read fails.
pub async fn confirmed_format(cluster: &Cluster, feature: Feature) -> Result<u32, ProposeError> {
    let local = cluster.active_format().await;
    if feature.is_in(local) || faults::planted(Fault::FormatReadsStale) {
        return Ok(local);
    }
    let rows = Box::pin(read_until(cluster, GroupId::DIRECTORY, READ_PATIENCE)).await;
    let rows = rows.map_err(|_| ProposeError::Unavailable)?;
    blocking(move || view::active_format(&rows)).await.ok().and_then(Result::ok).ok_or(ProposeError::Unavailable)
}

/// Whether deleted mail is retained at the active `format`. It is when the setting cannot be read: that loses nothing.
pub fn retains(cluster: &Cluster, format: u32) -> bool {
    let is_off = || cluster.read_stale(GroupId::DIRECTORY).is_ok_and(|rows| matches!(retention_seconds(&rows), Ok(0)));
    Feature::Undelete.is_in(format) && !is_off()
}
