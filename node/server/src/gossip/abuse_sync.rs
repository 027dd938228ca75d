//! What the sessions of this node learn reaches the other nodes: failed logins, known networks, which are also kept on
//! disk, hosts that were greylisted, and what users have sent.

use super::broadcast;
use crate::context::Services;
use mail::auth::logins::Logins;
use mail::limits::logins::{KNOWN_SAVE_INTERVAL, NEWS_INTERVAL};
use mail::peer_messages::Broadcast;
use std::path::Path;
use tokio::time::Instant;

/// The file of known networks in the data directory.
const FILE: &str = "known-networks";

/// Runs until the node stops; the file is written once more then.
pub async fn run(services: Services) {
    let (logins, path) = (services.passwords.logins().clone(), services.config.data.join(FILE));
    on_disk(&logins, &path, Logins::load).await;
    let mut saved = Instant::now();
    while services.stop.run_until_cancelled(tokio::time::sleep(NEWS_INTERVAL)).await.is_some() {
        tell(&services, &logins).await;
        if saved.elapsed() >= KNOWN_SAVE_INTERVAL {
            on_disk(&logins, &path, Logins::save).await;
            saved = Instant::now();
        }
    }
    on_disk(&logins, &path, Logins::save).await;
}

/// Nothing is sent again to a node that is unreachable: it counts the failures it sees itself.
async fn tell(services: &Services, logins: &Logins) {
    if let Some(notice) = services.greylist.take_news() {
        broadcast::tell(services, notice).await;
    }
    if let Some(notice) = services.sending.take_news() {
        broadcast::tell(services, notice).await;
    }
    if let Some(notice) = services.spam.tallies().take_news() {
        broadcast::tell(services, notice).await;
    }
    if let Some(news) = logins.take_news() {
        broadcast::tell(services, model::codec::encode_as(Broadcast::Logins.tag(), &news)).await;
    }
}

async fn on_disk(logins: &Logins, path: &Path, act: fn(&Logins, &Path)) {
    let (logins, path) = (logins.clone(), path.to_owned());
    // A panic there was logged by the runtime; logins go on without the file.
    let _ = tokio::task::spawn_blocking(move || act(&logins, &path)).await;
}
