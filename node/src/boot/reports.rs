//! Keeps the counts for reports on disk, and starts what sends reports.

use super::BootError;
use super::protocols::resolver;
use super::push::foreign;
use crate::context::Services;
use crate::limits::REPORTS_SAVE_INTERVAL;
use crate::reports::{Counts, Reporter};
use crate::state_file;
use mail::delivery::Delivery;
use std::io;
use std::path::{Path, PathBuf};

/// The file of counts in the data directory.
const FILE: &str = "report-counts";

/// Counts go on where they were, and reports are sent when they are due.
pub fn start(services: &Services, delivery: Delivery) -> Result<(), BootError> {
    let reporter = Reporter {
        cluster: services.cluster.clone(),
        directory: services.directory.clone(),
        delivery,
        dns: resolver(&services.config)?,
        client: foreign(services)?,
        clock: services.clock.clone(),
        counts: services.reports.counts.clone(),
        hostname: services.config.hostname.clone(),
        domain: services.config.domain.clone(),
    };
    services.tasks.spawn(services.stop.clone().run_until_cancelled_owned(reporter.run()));
    services.tasks.spawn(keep(services.clone()));
    Ok(())
}

/// Runs until the node stops; the file is written once more then.
async fn keep(services: Services) {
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
