//! Reading through an election: asks again for a while when a group has no leader.

use crate::limits::{HURRIED_READ_TIMEOUT, READ_AGAIN_WAIT};
use cluster::runtime::{Instant, sleep, timeout};
use cluster::{Cluster, ReadError, ReadView};
use futures::future::BoxFuture;
use model::GroupId;
use std::time::Duration;

tokio::task_local! {
    static IS_HURRIED: bool;
}

/// Runs `work`. With `has_waited`, its patience was used up on another node: its reads try once, and briefly.
pub(crate) fn hurrying<F: Future>(has_waited: bool, work: F) -> impl Future<Output = F::Output> {
    IS_HURRIED.scope(has_waited, work)
}

/// Whether this task is [`hurrying`].
pub(crate) fn is_hurried() -> bool {
    IS_HURRIED.try_with(|is_hurried| *is_hurried).unwrap_or_default()
}

/// The rows of a group behind a read barrier, asked for again until `patience` ends while no leader answers. Ends early when
/// the group has no quorum.
///
/// # Errors
/// The last one.
pub fn read_until(cluster: &Cluster, group: GroupId, patience: Duration) -> BoxFuture<'_, Result<ReadView, ReadError>> {
    Box::pin(async move {
        if is_hurried() {
            return timeout(HURRIED_READ_TIMEOUT, cluster.read(group)).await.unwrap_or(Err(ReadError::Unavailable));
        }
        let deadline = Instant::now() + patience;
        loop {
            let error = match cluster.read(group).await {
                Ok(view) => return Ok(view),
                Err(error) => error,
            };
            let may_succeed = matches!(error, ReadError::Unavailable | ReadError::NotLeader { .. });
            let again = may_succeed && !cluster.has_lost_quorum(group);
            if !again || Instant::now() + READ_AGAIN_WAIT >= deadline {
                return Err(error);
            }
            sleep(READ_AGAIN_WAIT).await;
        }
    })
}
