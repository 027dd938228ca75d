//! Keeps the counts for reports on disk.

use crate::context::Services;
use crate::limits::REPORTS_SAVE_INTERVAL;
use crate::state_file;
use mail::reports::Counts;
use std::io;
use std::path::{Path, PathBuf};

/// The file of counts in the data directory.
const FILE: &str = "report-counts";

/// Runs until the node stops; the file is written once more then.
pub async fn keep(services: Services) {
    let (counts, path) = (services.reports.counts.clone(), services.config.data.join(FILE));
    on_disk(&counts, &path, load).await;
    while services.stop.run_until_cancelled(tokio::time::sleep(REPORTS_SAVE_INTERVAL)).await.is_some() {
        on_disk(&counts, &path, save).await;
    }
    on_disk(&counts, &path, save).await;
}

async fn on_disk(counts: &Counts, path: &Path, act: fn(&Counts, PathBuf) -> io::Result<()>) {
    let (counts, path) = (counts.clone(), path.to_owned());
    if let Ok(Err(error)) = tokio::task::spawn_blocking(move || act(&counts, path)).await {
        tracing::warn!(%error, "failed to read or save report counters; the next reports may be incomplete");
    }
}

fn load(counts: &Counts, path: PathBuf) -> io::Result<()> {
    match std::fs::read(path) {
        Ok(bytes) => counts.load(&bytes).map_err(io::Error::other),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
    }
}

fn save(counts: &Counts, path: PathBuf) -> io::Result<()> {
    counts.changes().map_or(Ok(()), |bytes| state_file::replace(path, &bytes))
}
