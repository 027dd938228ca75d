//! The directory's leader synchronises each source: at once, then by interval, and sooner after a failure.

use super::SyncOptions;
use crate::limits::sync::{DEFAULT_INTERVAL, POLL_INTERVAL, RETRY_WAIT_MAX, RETRY_WAIT_MIN};
use crate::sources::Sources;
use cluster::runtime::Doubling;
use cluster::runtime::{Instant, beat, sleep};
use mail_api::admin::{Source, SyncState};
use mail_core::runner::JobHandle;
use std::time::Duration;
use tokio_util::sync::DropGuard;

impl Sources {
    /// Never ends. Each source has its own task, so that one that hangs delays no other.
    pub async fn run_sync_job(self, job: JobHandle) {
        let mut running: Vec<(Source, DropGuard)> = Vec::new();
        loop {
            let sources = self.all().unwrap_or_default();
            running.retain(|(source, _)| sources.contains(source));
            for source in sources.iter() {
                let is_scheduled = source.has_passwords() && source.sync_interval_seconds != Some(0);
                if is_scheduled && running.iter().all(|(known, _)| known != source) {
                    let this = self.clone();
                    let synced = source.clone();
                    let task = job.spawn(move |job| this.clone().keep_in_sync(synced.clone(), job));
                    running.push((source.clone(), task));
                }
            }
            beat(POLL_INTERVAL).await;
        }
    }

    async fn keep_in_sync(self, source: Source, job: JobHandle) {
        let interval = source.sync_interval_seconds.map_or(DEFAULT_INTERVAL, Duration::from_secs);
        let first_waits = Doubling::new(RETRY_WAIT_MIN, RETRY_WAIT_MAX);
        let mut waits = first_waits;
        loop {
            let synced = self.sync(&source, SyncOptions::default()).await.map(drop);
            job.note(&synced);
            if synced.is_ok() {
                waits = first_waits;
                self.wait_until_due(&source.name, interval).await;
            } else {
                sleep(waits.step().min(interval)).await;
            }
        }
    }

    /// Ends early when a run on request has failed, since recipients are deferred from then on.
    async fn wait_until_due(&self, name: &str, interval: Duration) {
        let began = Instant::now();
        while began.elapsed() < interval {
            beat(POLL_INTERVAL).await;
            if self
                .sync_status(name)
                .is_ok_and(|status| matches!(status.state, SyncState::Never | SyncState::Unavailable))
            {
                return;
            }
        }
    }
}
