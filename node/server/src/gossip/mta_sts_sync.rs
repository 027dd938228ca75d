//! The MTA-STS policies of other domains reach the other nodes and the disk, so that each is known wherever mail leaves.

use super::broadcast;
use crate::context::Services;
use crate::limits::{POLICIES_NEWS_INTERVAL, POLICIES_RENEW_INTERVAL, POLICIES_SAVE_INTERVAL};
use crate::outbound::queue::sts::Policies;
use crate::state_file;
use futures::FutureExt;
use mail_core::runner::{Outcome, Schedule, Scope};
use std::io;
use std::path::PathBuf;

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
pub fn start(services: &Services, policies: Policies) {
    let runner = &services.runner;
    let news = Schedule::every(POLICIES_NEWS_INTERVAL);
    let state = (services.clone(), policies.clone());
    runner.repeat("mta-sts-gossip", Scope::Node, news, state, |(services, all), _| tell(services, all).boxed());
    let renewals = Schedule::every(POLICIES_RENEW_INTERVAL);
    runner.repeat("mta-sts-renewal", Scope::Node, renewals, policies.clone(), |all, _| all.renew().map(Ok).boxed());
    let saves = Schedule::every(POLICIES_SAVE_INTERVAL).and_at_stop();
    runner.repeat("mta-sts-file", Scope::Node, saves, (policies, services.config.data.join(FILE)), |(all, path), _| {
        save(all, path.clone()).boxed()
    });
}

async fn tell(services: &Services, policies: &Policies) -> Outcome {
    if let Some(news) = policies.take_news() {
        broadcast::tell(services, news).await;
    }
    Ok(())
}

async fn save(policies: &Policies, path: PathBuf) -> Outcome {
    let Some(bytes) = policies.changes() else { return Ok(()) };
    let written = tokio::task::spawn_blocking(move || state_file::replace(path, &bytes)).await?;
    Ok(written.inspect_err(|error| tracing::warn!(%error, "failed to save the MTA-STS policy cache"))?)
}
