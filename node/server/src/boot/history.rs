//! Samples the figures for the console's charts, and keeps them on disk.

use crate::context::Services;
use crate::limits::STOP_TIMEOUT;
use crate::state_file;
use futures::FutureExt;
use mail_core::history::Recorder;
use mail_core::runner::{Outcome, Schedule, Scope};
use mail_operations::admin::Admin;
use mail_operations::limits::console::{SAMPLE_INTERVAL, SAMPLES_PER_SAVE};
use std::io;
use std::path::Path;
use std::sync::Arc;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

/// In the data directory.
const FILE: &str = "history";

/// Loads the file, then samples until the node stops. Also frees idle indexes.
pub async fn start(services: &Services, admin: Arc<Admin>) {
    let path = services.config.data.join(FILE);
    match spawn_blocking(move || load(&path)).await.unwrap_or_else(|error| Err(error.into())) {
        Ok(recorder) => *admin.console.history.lock() = recorder,
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => tracing::warn!(%error, "failed to read the history for charts; starting a new one"),
    }
    let state = (services.clone(), admin);
    let samples = Schedule::every(SAMPLE_INTERVAL);
    services.runner.repeat("history-samples", Scope::Node, samples, state.clone(), |(services, admin), _| {
        admin.sample_history(&services.metrics);
        async { Ok(()) }.boxed()
    });
    let saves = Schedule::every(SAMPLE_INTERVAL * SAMPLES_PER_SAVE as u32).and_at_stop();
    services
        .runner
        .repeat("history-file", Scope::Node, saves, state, |(services, admin), _| save(services, admin).boxed());
}

/// Adds what was counted after the job's last round: by closing sessions, and by the spam filter's backlog.
pub async fn finish(services: &Services, admin: &Admin) {
    if let Err(error) = timeout(STOP_TIMEOUT, save(services, admin)).await.unwrap_or_else(|late| Err(late.into())) {
        tracing::warn!(%error, "failed to save the history for charts");
    }
}

fn load(path: &Path) -> io::Result<Recorder> {
    Recorder::decode(&std::fs::read(path)?).ok_or_else(|| io::Error::other("the file is damaged"))
}

async fn save(services: &Services, admin: &Admin) -> Outcome {
    if services.stop.is_cancelled() {
        admin.sample_history(&services.metrics);
    }
    let (console, directory) = (admin.console.clone(), services.directory.clone());
    let path = services.config.data.join(FILE);
    let saved = spawn_blocking(move || {
        console.drop_idle_indexes();
        directory.drop_idle_index();
        let bytes = console.history.lock().encode();
        state_file::replace(path, &bytes)
    });
    Ok(saved.await??)
}
