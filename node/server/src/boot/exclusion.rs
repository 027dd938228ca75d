//! Keeps a rejected or salvaged copy and a removed node from starting again. Runs before and after the runtime, and
//! blocks.

use super::{BootError, PASSWORD_FILE};
use crate::spool::Spool;
use cluster::exclusion::{erase_secrets, is_removed, mark_rejected, rejection_marker, salvage_marker};
use std::path::Path;

/// The secrets outside the cluster's own files, and the indexes, which have the words of all mail.
const SECRETS: [&str; 5] = ["tls/self-signed.key", PASSWORD_FILE, "known-networks", "search", "search-documents"];

/// Whether the data directory may run as its node.
///
/// # Errors
/// Why an earlier run was excluded; pass it to [`record`], which finishes an interrupted erasure.
pub fn check(data: &Path) -> Result<(), BootError> {
    if is_removed(data) {
        return Err(BootError::Removed(data.to_owned()));
    }
    if salvage_marker(data).exists() {
        return Err(BootError::Salvaged(salvage_marker(data)));
    }
    let marker = rejection_marker(data);
    if marker.exists() { Err(BootError::Rejected(marker)) } else { Ok(()) }
}

/// Acts on the error that ended the node, and returns the one to show.
pub fn record(error: BootError, data: &Path) -> BootError {
    if matches!(error, BootError::Removed(_))
        && let Err(error) = Spool::close(data)
    {
        tracing::warn!(%error, "the spool was not closed, so sendmail still takes mail that nothing sends");
    }
    match &error {
        BootError::Displaced(reason) => {
            if let Err(error) = mark_rejected(data, reason) {
                tracing::error!(%error, "failed to mark this copy as rejected; do not start it again");
            }
        }
        BootError::Removed(_) => match erase_secrets(data, &SECRETS) {
            Ok(true) => return BootError::Retired(data.to_owned()),
            Ok(false) => {}
            Err(error) => tracing::warn!(%error, "the private keys were not erased"),
        },
        _ => {}
    }
    error
}
