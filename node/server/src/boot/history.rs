//! Samples the figures for the console's charts, and keeps them on disk.

use crate::context::Services;
use crate::state_file;
use mail::history::Recorder;
use mail::limits::console::{SAMPLE_INTERVAL, SAMPLES_PER_SAVE};
use mail_operations::admin::Admin;
use std::io;
use std::path::Path;
use std::sync::Arc;
use tokio::task::spawn_blocking;

/// In the data directory.
const FILE: &str = "history";

/// Loads the file, then samples until the node stops. Also frees the console's idle indexes.
pub async fn start(services: &Services, admin: Arc<Admin>) {
    let path = services.config.data.join(FILE);
    match spawn_blocking(move || load(&path)).await.unwrap_or_else(|error| Err(error.into())) {
        Ok(recorder) => *admin.console.history.lock() = recorder,
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => tracing::warn!(%error, "failed to read the history for charts; starting a new one"),
    }
    services.tasks.spawn(sample(services.clone(), admin));
}

fn load(path: &Path) -> io::Result<Recorder> {
    Recorder::decode(&std::fs::read(path)?).ok_or_else(|| io::Error::other("the file is damaged"))
}

async fn sample(services: Services, admin: Arc<Admin>) {
    let mut is_failing = false;
    while !services.stop.is_cancelled() {
        for _ in (0..SAMPLES_PER_SAVE).take_while(|_| !services.stop.is_cancelled()) {
            services.stop.run_until_cancelled(tokio::time::sleep(SAMPLE_INTERVAL)).await;
            admin.sample_history(&services.metrics);
        }
        let (console, path) = (admin.console.clone(), services.config.data.join(FILE));
        let saved = spawn_blocking(move || {
            console.drop_idle_indexes();
            let bytes = console.history.lock().encode();
            state_file::replace(path, &bytes)
        });
        let error = saved.await.ok().and_then(Result::err);
        if let Some(error) = error.as_ref().filter(|_| !is_failing) {
            tracing::warn!(%error, "failed to save the history for charts, will retry");
        }
        is_failing = error.is_some();
    }
}
