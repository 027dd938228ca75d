//! Keeps the counts for reports on disk.

use crate::context::Services;
use crate::limits::REPORTS_SAVE_INTERVAL;
use crate::state_file;
use futures::FutureExt;
use mail_core::runner::{Outcome, Schedule, Scope};
use mail_flow::reports::Counts;
use std::io;
use std::path::PathBuf;

/// The file of counts in the data directory.
const FILE: &str = "report-counts";

/// Loads the file, then saves it until the node stops, and once more then.
pub async fn start(services: &Services) {
    let _ = on_disk(services, load).await;
    let saves = Schedule::every(REPORTS_SAVE_INTERVAL).and_at_stop();
    services
        .runner
        .repeat("report-counts", Scope::Node, saves, services.clone(), |services, _| on_disk(services, save).boxed());
}

async fn on_disk(services: &Services, act: fn(&Counts, PathBuf) -> io::Result<()>) -> Outcome {
    let counts = services.reports.counts.clone();
    let path = services.config.data.join(FILE);
    Ok(tokio::task::spawn_blocking(move || act(&counts, path)).await?.inspect_err(|error| {
        tracing::warn!(%error, "failed to read or save report counters; the next reports may be incomplete");
    })?)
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
