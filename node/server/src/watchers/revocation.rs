//! Follows the directory and has the logins on this node checked after each change, on whichever node it was made (I18).

use crate::context::Services;
use crate::limits::{DISMISSAL_GATHER, DISMISSAL_LOOK_INTERVAL};
use mail_core::replication::following::follow;
use mail_core::runner::JobHandle;
use model::GroupId;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout};

/// The pause after a sweep, in multiples of its duration: a node with few logins reacts at once, one with many is not kept busy.
const PAUSE_FACTOR: u32 = 10;

/// Never ends.
pub async fn watch(services: Services, job: JobHandle) {
    let changed = Notify::new();
    let sweep = async {
        loop {
            // Sessions and temporary passwords also expire without a change.
            let _ = timeout(DISMISSAL_LOOK_INTERVAL, changed.notified()).await;
            let (passwords, began) = (services.passwords.clone(), Instant::now());
            let swept = tokio::task::spawn_blocking(move || passwords.signal_revoked()).await;
            job.report(swept.map(drop).map_err(Into::into));
            sleep((began.elapsed() * PAUSE_FACTOR).min(DISMISSAL_GATHER)).await;
        }
    };
    tokio::select! {
        never = follow(&services.cluster, GroupId::DIRECTORY, |_| changed.notify_one()) => match never {},
        () = sweep => {}
    }
}
