//! Whether an empty data directory may become a new cluster. It may at the first start of a machine. Later an empty
//! directory is a disk that is not mounted, or lost: a new cluster there would refuse mail for users that exist.
//!
//! The node cannot tell both by the directory itself. So it writes a marker outside of it, where the configuration
//! names a place: see `docs/decisions/cluster-marker.md`.

use super::BootError;
use crate::config::Config;
use cluster::Cluster;
use std::fs::File;
use std::io::{self, Write};
use std::path::Path;

/// Refuses an empty data directory when the marker exists, unless the operator has asked to join or to begin anew.
pub fn check(config: &Config) -> Result<(), BootError> {
    if exists(&config.data.join(crate::backup::restoring::MARKER))? {
        let data = config.data.display();
        return Err(BootError::Other(format!(
            "the restore into {data} has not finished; run `mailnode restore` again"
        )));
    }
    let has_data = has_identity(&config.data)?;
    if has_data && config.new_cluster {
        tracing::warn!("data directory already belongs to a cluster, ignoring --new-cluster");
    }
    let Some(marker) = &config.cluster_marker else { return Ok(()) };
    let is_asked = config.join.is_some() || config.new_cluster;
    if has_data || is_asked || !exists(marker)? {
        return Ok(());
    }
    let (data, marker, name) = (config.data.clone(), marker.clone(), config.name.clone());
    Err(BootError::DataMissing { data, marker, name })
}

/// Writes the marker once the data directory belongs to a cluster. The node serves without it too.
pub async fn note(config: &Config, cluster: &Cluster) {
    let Some(marker) = config.cluster_marker.clone() else { return };
    let status = cluster.status();
    let text = format!(
        "This machine is node {} of the cluster {}, with its data in {}.\n\
         While this file exists, an empty data directory does not become a new cluster.\n",
        config.name,
        status.ca_fingerprint,
        config.data.display()
    );
    // The cluster runs already: its workers do not wait for this disk.
    let noted = tokio::task::spawn_blocking(move || {
        if std::fs::read_to_string(&marker).is_ok_and(|there| there == text) {
            return;
        }
        if let Err(error) = write(&marker, &text) {
            tracing::error!(marker = %marker.display(), %error, "failed to write the cluster marker");
        }
    });
    if let Err(error) = noted.await {
        tracing::error!(%error, "failed to write the cluster marker");
    }
}

fn has_identity(data: &Path) -> Result<bool, BootError> {
    exists(&data.join(storage::IDENTITY_FILE))
}

fn exists(path: &Path) -> Result<bool, BootError> {
    path.try_exists().map_err(|error| BootError::File { path: path.to_owned(), error })
}

fn write(marker: &Path, text: &str) -> io::Result<()> {
    if let Some(parent) = marker.parent() {
        std::fs::create_dir_all(parent)?;
    }
    let mut file = File::create(marker)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Settings;

    #[test]
    fn an_empty_directory_is_refused_only_where_a_node_was_and_nobody_asked() {
        let directory = tempfile::tempdir().unwrap();
        let (data, marker) = (directory.path().join("data"), directory.path().join("known/marker"));
        let settings =
            || Settings { data: Some(data.clone()), cluster_marker: Some(marker.clone()), ..Settings::default() };
        let checked = |settings| check(&Config::settle(settings).unwrap());
        assert!(checked(settings()).is_ok(), "the first start");
        write(&marker, "known").unwrap();
        let refused = checked(settings()).unwrap_err().to_string();
        assert!(refused.contains("--new-cluster") && refused.contains("mailnode node remove"), "{refused}");
        assert!(checked(Settings { new_cluster: true, ..settings() }).is_ok());
        let (join, token) = ("192.0.2.1:7025".parse().ok(), Some(crate::config::Token("MN1.a.b.c".into())));
        assert!(checked(Settings { join, token, ..settings() }).is_ok());
        assert!(checked(Settings { cluster_marker: None, ..settings() }).is_ok());
        std::fs::create_dir(&data).unwrap();
        assert!(checked(settings()).is_err(), "a mount point without its disk");
        std::fs::write(data.join(storage::IDENTITY_FILE), "x").unwrap();
        assert!(checked(settings()).is_ok());
    }
}
