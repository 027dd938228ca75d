//! Tells when a replica's vote, role or members have changed. openraft's own watch also fires at every message of the
//! leader, which on a busy follower would wake each forwarded request at each append.

use crate::raft::types::TypeConfig;
use crate::runtime::spawn;
use openraft::alias::WatchReceiverOf;
use openraft::async_runtime::WatchReceiver;
use openraft::metrics::RaftServerMetrics;
use tokio::sync::watch;

/// Closes when the replica has stopped.
pub fn watch(mut server: WatchReceiverOf<TypeConfig, RaftServerMetrics<TypeConfig>>) -> watch::Receiver<()> {
    let (changes, receiver) = watch::channel(());
    spawn(async move {
        let mut seen = None;
        loop {
            let role = {
                let now = server.borrow_and_update();
                (now.vote, now.state, now.current_leader, *now.membership_config.log_id())
            };
            if seen.replace(role) != Some(role) {
                changes.send_replace(());
            }
            if server.changed().await.is_err() {
                return;
            }
        }
    });
    receiver
}
