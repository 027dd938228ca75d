//! The MTA-STS policies of other domains reach the other nodes and the disk, so that each is known wherever mail leaves.

use super::broadcast;
use crate::context::Services;
use crate::limits::{POLICIES_NEWS_INTERVAL, POLICIES_RENEW_INTERVAL, POLICIES_SAVE_INTERVAL};
use crate::outbound::queue::sts::Policies;
use crate::state_file;
use std::io;
use std::path::Path;
use tokio::time::Instant;

/// The file of policies in the data directory.
const FILE: &str = "mta-sts-policies";

/// Reads the policies that were saved by the last run.
pub async fn load(services: &Services, policies: &Policies) {
    let (path, heard) = (services.config.data.join(FILE), policies.clone());
    let load = move || match std::fs::read(&path) {
        Ok(bytes) => heard.hear(&bytes).unwrap_or_else(|error| {
            tracing::warn!(?path, %error, "MTA-STS policy cache is corrupt; policies will be fetched again");
        }),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => tracing::warn!(?path, %error, "failed to read the MTA-STS policy cache"),
    };
    // A panic there was logged by the runtime; the policies are fetched again.
    let _ = tokio::task::spawn_blocking(load).await;
}

/// Runs until the node stops; the file is written once more then.
pub async fn run(services: Services, policies: Policies) {
    let path = services.config.data.join(FILE);
    let (mut saved, mut renewed) = (Instant::now(), Instant::now());
    while services.stop.run_until_cancelled(tokio::time::sleep(POLICIES_NEWS_INTERVAL)).await.is_some() {
        if let Some(news) = policies.take_news() {
            broadcast::tell(&services, news).await;
        }
        if saved.elapsed() >= POLICIES_SAVE_INTERVAL {
            save(&policies, &path).await;
            saved = Instant::now();
        }
        if renewed.elapsed() >= POLICIES_RENEW_INTERVAL {
            services.stop.run_until_cancelled(policies.renew()).await;
            renewed = Instant::now();
        }
    }
    save(&policies, &path).await;
}

async fn save(policies: &Policies, path: &Path) {
    let Some(bytes) = policies.changes() else { return };
    let path = path.to_owned();
    let written = tokio::task::spawn_blocking(move || state_file::replace(path, &bytes)).await;
    if let Ok(Err(error)) = written {
        tracing::warn!(%error, "failed to save the MTA-STS policy cache");
    }
}
