//! Creates DKIM keys for local domains that have none: those added by an earlier release. Also corrects keys
//! that a wrong clock keeps from signing.

use crate::dkim::KeyManager;
use model::GroupId;
use std::time::Duration;

/// Works while this node leads the directory. Never returns.
pub(super) async fn run(keys: KeyManager, interval: Duration) {
    loop {
        if keys.cluster.leads(GroupId::DIRECTORY) {
            keys.fill().await;
            keys.correct_times().await;
        }
        cluster::runtime::sleep(interval).await;
    }
}
