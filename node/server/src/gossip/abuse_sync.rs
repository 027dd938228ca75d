//! What the sessions of this node learn reaches the other nodes: failed logins, known networks, which are also kept on
//! disk, hosts that were greylisted, and what users have sent.

use super::broadcast;
use crate::context::Services;
use futures::FutureExt;
use mail_core::peer_messages::Broadcast;
use mail_core::runner::{Outcome, Schedule, Scope};
use mail_logins::auth::logins::Logins;
use mail_logins::limits::logins::{KNOWN_SAVE_INTERVAL, NEWS_INTERVAL};
use std::path::Path;

/// The file of known networks in the data directory.
const FILE: &str = "known-networks";

/// Loads the file, then runs until the node stops; the file is written once more then.
pub async fn start(services: &Services) {
    // A panic there was logged by the runtime; logins go on without the file.
    let _ = on_disk(services, Logins::load).await;
    let runner = &services.runner;
    let news = Schedule::every(NEWS_INTERVAL);
    runner.repeat("abuse-gossip", Scope::Node, news, services.clone(), |services, _| tell(services).map(Ok).boxed());
    let saves = Schedule::every(KNOWN_SAVE_INTERVAL).and_at_stop();
    runner.repeat("known-networks", Scope::Node, saves, services.clone(), |services, _| {
        on_disk(services, Logins::save).boxed()
    });
}

/// Nothing is sent again to a node that is unreachable: it counts the failures it sees itself.
async fn tell(services: &Services) {
    if let Some(notice) = services.greylist.take_news() {
        broadcast::tell(services, notice).await;
    }
    if let Some(notice) = services.sending.take_news() {
        broadcast::tell(services, notice).await;
    }
    if let Some(notice) = services.spam.holds.tallies().take_news() {
        broadcast::tell(services, notice).await;
    }
    if let Some(news) = services.passwords.logins().take_news() {
        broadcast::tell(services, model::codec::encode_as(Broadcast::Logins.tag(), &news)).await;
    }
}

async fn on_disk(services: &Services, act: fn(&Logins, &Path)) -> Outcome {
    let logins = services.passwords.logins().clone();
    let path = services.config.data.join(FILE);
    Ok(tokio::task::spawn_blocking(move || act(&logins, &path)).await?)
}
