//! Creates DKIM keys for local domains that have none: those added by an earlier release.

use crate::dkim::KeyManager;
use crate::limits::jobs::DKIM_LOOK_INTERVAL;
use model::GroupId;

/// Works while this node leads the directory. Never returns.
pub(super) async fn run(keys: KeyManager) {
    loop {
        if keys.cluster.leads(GroupId::DIRECTORY) {
            keys.fill().await;
        }
        cluster::runtime::sleep(DKIM_LOOK_INTERVAL).await;
    }
}
