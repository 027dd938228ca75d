//! Creates DKIM keys for local domains that have none: those added by an earlier release.

use crate::dkim::KeyManager;
use model::GroupId;
use std::time::Duration;

/// Works while this node leads the directory. Never returns.
pub(super) async fn run(keys: KeyManager, interval: Duration) {
    loop {
        if keys.cluster.leads(GroupId::DIRECTORY) {
            keys.fill().await;
        }
        cluster::runtime::sleep(interval).await;
    }
}
