//! Keeps checks that read from the disk from holding up the report that the disk has hung.

use crate::limits::health::{CHECK_TIMEOUT, HUNG_POLL_INTERVAL};
use cluster::runtime::{sleep, timeout};
use cluster::{Cluster, DiskCondition};
use futures::future::{Either, select};
use mail_api::admin::AdminError;
use std::pin::pin;

/// Whether a read or a write on this node may never return.
pub fn is_disk_hung(cluster: &Cluster) -> bool {
    cluster.disk().condition == DiskCondition::Hung
}

/// Runs a check whose reads are on blocking threads. On a hung disk it is not started, so those threads do not pile up.
///
/// # Errors
/// That of the check, or `Unavailable` when it was given up.
pub async fn bounded<T>(
    cluster: &Cluster,
    check: impl Future<Output = Result<T, AdminError>>,
) -> Result<T, AdminError> {
    let hung = pin!(async {
        while !is_disk_hung(cluster) {
            sleep(HUNG_POLL_INTERVAL).await;
        }
    });
    let reason = match timeout(CHECK_TIMEOUT, select(hung, Box::pin(check))).await {
        Ok(Either::Right((result, _))) => return result,
        Ok(Either::Left(_)) => "the disk does not respond",
        Err(_) => "a read timed out",
    };
    Err(AdminError::unavailable(reason))
}
