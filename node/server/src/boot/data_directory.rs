//! Makes a node's data directory, and opens the store in it.

use super::BootError;
use crate::config::Config;
use std::io;
use std::path::Path;
use std::sync::Arc;
use storage::Store;

pub(super) fn make(data: &Path) -> Result<(), BootError> {
    use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
    let failed = |path: &Path, error| BootError::File { path: path.to_owned(), error };
    std::fs::DirBuilder::new().recursive(true).mode(0o700).create(data).map_err(|error| failed(data, error))?;
    // Earlier releases left RocksDB's files readable by every user; closing their directory protects them.
    let rows = data.join("rows");
    match std::fs::set_permissions(&rows, std::fs::Permissions::from_mode(0o700)) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(failed(&rows, error)),
        _ => Ok(()),
    }
}

/// Opens the data directory of a node; fails when one runs there.
pub(super) async fn open_store(config: &Config) -> Result<Store, BootError> {
    let options = storage::Options {
        data: config.data.clone(),
        block_cache_bytes: config.block_cache_bytes,
        witness: config.witness,
        decode: Arc::new(|record: &[u8]| cluster::decode_record(record)),
        progress: Box::new(|done, of| match of {
            0 => {}
            _ if done == of => tracing::info!(groups = of, "groups opened"),
            _ => tracing::debug!(done, of, "groups opened"),
        }),
    };
    let opened = tokio::task::spawn_blocking(move || Store::open(options)).await;
    Ok(opened.map_err(|error| BootError::Other(error.to_string()))??)
}
