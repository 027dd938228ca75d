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

/// Adds the remedy to an error that a damaged database can cause. `has_met_damage` is what the open store reports.
pub fn with_remedy(error: BootError, has_met_damage: bool, data: &Path) -> BootError {
    let may_be_damage = match &error {
        BootError::Store(OpenError::Rows(_)) | BootError::Cluster(StartError::ReplicaLost { .. }) => true,
        BootError::Store(OpenError::Io(error)) => error.kind() == std::io::ErrorKind::InvalidData,
        BootError::Cluster(StartError::Group { .. }) | BootError::FirstStart(_) | BootError::Other(_) => has_met_damage,
        _ => false,
    };
    match may_be_damage.then(|| Remedy::for_directory(data)) {
        Some(Ok(remedy)) => BootError::Other(format!("{error}\nIf files are damaged or lost: {remedy}")),
        _ => error,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::GroupId;

    #[test]
    fn the_remedy_follows_from_the_store_and_not_from_the_words_of_an_error() {
        let data = tempfile::tempdir().unwrap();
        let has_remedy = |error, has_met_damage| {
            with_remedy(error, has_met_damage, data.path()).to_string().contains("mailnode restore")
        };
        let group = |reason: &str| {
            BootError::Cluster(StartError::Group { group: GroupId::DIRECTORY, reason: reason.to_owned() })
        };
        assert!(has_remedy(group("any words"), true));
        assert!(!has_remedy(group("a peer says: the database is damaged"), false));
        assert!(has_remedy(OpenError::Rows(std::io::Error::other("any words")).into(), false));
        assert!(!has_remedy(BootError::Removed(data.path().to_owned()), true));
    }
}
