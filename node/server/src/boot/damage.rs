//! The start of a node whose database is damaged.

use super::BootError;
use cluster::scrub::{Rebuild, RebuildError, Remedy};
use cluster::{Clock, StartError, SystemClock};
use std::path::Path;
use storage::OpenError;

/// Sets the data aside, if the node stopped for that.
pub async fn rebuild_if_scheduled(data: &Path) -> Result<(), BootError> {
    let data = data.to_owned();
    let rebuild = move || Rebuild::is_scheduled(&data).then(|| Rebuild::prepare(&data)?.set_aside(SystemClock.now()));
    match tokio::task::spawn_blocking(rebuild).await.map_err(|error| BootError::Other(error.to_string()))? {
        Some(Ok(path)) => tracing::warn!(old_data = %path.display(), "rebuilding this node from its peers"),
        // The node was made a cluster of one since.
        None | Some(Err(RebuildError::TooFewNodes(_))) => {}
        Some(Err(error)) => return Err(BootError::Other(format!("cannot set the damaged data aside: {error}"))),
    }
    Ok(())
}

/// Adds the remedy to an error that a damaged database can cause.
pub fn with_remedy(error: BootError, data: &Path) -> BootError {
    let may_be_damage = match &error {
        BootError::Store(OpenError::Rows(_)) | BootError::Cluster(StartError::ReplicaLost { .. }) => true,
        BootError::Store(OpenError::Io(error)) => error.kind() == std::io::ErrorKind::InvalidData,
        // Errors of rows reach here as text.
        other => other.to_string().contains(storage::rows::DAMAGED),
    };
    match may_be_damage.then(|| Remedy::for_directory(data)) {
        Some(Ok(remedy)) => BootError::Other(format!("{error}\nIf files are damaged or lost: {remedy}")),
        _ => error,
    }
}
