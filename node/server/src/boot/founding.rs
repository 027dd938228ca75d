//! Whether an empty data directory may become a new cluster. It may at the first start of a machine. Later an empty
//! directory is a disk that is not mounted, or lost: a new cluster there would refuse mail for users that exist.
//!
//! The node cannot tell both by the directory itself. So it writes a marker outside of it, where the configuration
//! names a place: see `docs/decisions/cluster-marker.md`.

use super::BootError;
use crate::config::Config;
use cluster::{Cluster, StartError};
use std::fs::File;
use std::io::{self, Write};
use std::path::Path;

/// Refuses an empty data directory when the marker exists, unless the operator has asked to begin anew, or to join
/// with a new token.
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
    if has_data || config.new_cluster || !exists(marker)? {
        return Ok(());
    }

    // A token that has stayed in the settings since this machine joined asks for nothing.
    let refusal = match token_line(config) {
        None => "refusing to create a new one",
        Some(line) if std::fs::read_to_string(marker).is_ok_and(|text| text.contains(&line)) => {
            "its join token was used for that"
        }
        Some(_) => return Ok(()),
    };
    Err(data_missing(config, marker, refusal.to_owned()))
}

/// The error of a join that the cluster has refused. Where a node was, the empty directory is the likelier fault.
pub fn explain_refusal(config: &Config, error: StartError) -> BootError {
    match config.cluster_marker.as_ref().filter(|marker| marker.exists()) {
        Some(marker) => data_missing(config, marker, error.to_string()),
        None => BootError::Cluster(error),
    }
}

fn data_missing(config: &Config, marker: &Path, refusal: String) -> BootError {
    BootError::DataMissing { data: config.data.clone(), marker: marker.to_owned(), name: config.name.clone(), refusal }
}

/// The marker's line about the configured token. It names the token's id, which is no secret.
fn token_line(config: &Config) -> Option<String> {
    let id = config.join.as_ref()?.token.0.split('.').nth(2).unwrap_or_default();
    Some(format!("It was last started with the join token {id}.\n"))
}

/// Writes the marker once the data directory belongs to a cluster. The node serves without it too.
pub async fn note(config: &Config, cluster: &Cluster) {
    let Some(marker) = config.cluster_marker.clone() else { return };
    let status = cluster.status();
    let text = format!(
        "This machine is node {} of the cluster {}, with its data in {}.\n\
         While this file exists, an empty data directory does not become a new cluster.\n{}",
        config.name,
        status.ca_fingerprint,
        config.data.display(),
        token_line(config).unwrap_or_default()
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
        assert!(refused.contains("--new-cluster") && refused.contains("mailnode node replace"), "{refused}");
        assert!(checked(Settings { new_cluster: true, ..settings() }).is_ok());
        let (join, token) = ("192.0.2.1:7025".parse().ok(), Some(crate::config::Token("MN1.a.b.c".into())));
        let joining = || Settings { join: join.clone(), token: token.clone(), ..settings() };
        assert!(checked(joining()).is_ok());
        write(&marker, &token_line(&Config::settle(joining()).unwrap()).unwrap()).unwrap();
        assert!(checked(joining()).unwrap_err().to_string().starts_with("a disk may not be mounted"));
        assert!(checked(Settings { cluster_marker: None, ..settings() }).is_ok());
        std::fs::create_dir(&data).unwrap();
        assert!(checked(settings()).is_err(), "a mount point without its disk");
        std::fs::write(data.join(storage::IDENTITY_FILE), "x").unwrap();
        assert!(checked(settings()).is_ok());
    }
}
