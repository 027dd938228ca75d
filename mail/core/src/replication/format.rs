//! Format gates (docs/internals/formats.md). The local directory may lag, so a feature that it lacks is confirmed
//! by a linearizable read. A feature that it has costs no I/O.

use super::reading::read_until;
use crate::limits::READ_PATIENCE;
use cluster::runtime::blocking;
use cluster::{Cluster, ProposeError};
use futures::future::BoxFuture;
use model::directory::view;
use model::{Feature, GroupId};

/// Whether the active format has a feature, which means that every node supports it.
///
/// # Errors
/// `Unavailable` when the local directory lacks the feature and that cannot be confirmed.
pub async fn supports(cluster: &Cluster, feature: Feature) -> Result<bool, ProposeError> {
    Ok(feature.is_in(active_format(cluster, feature.since()).await?))
}

/// The active format if it is below `needed`, otherwise one between the two. Fails as [`supports`] does.
pub fn active_format(cluster: &Cluster, needed: u32) -> BoxFuture<'_, Result<u32, ProposeError>> {
    Box::pin(async move {
        let local = cluster.active_format_stale();
        if local >= needed {
            return Ok(local);
        }
        let rows = read_until(cluster, GroupId::DIRECTORY, READ_PATIENCE).await;
        let rows = rows.map_err(|_| ProposeError::Unavailable)?;
        blocking(move || view::active_format(&rows)).await.ok().and_then(Result::ok).ok_or(ProposeError::Unavailable)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster::StartOptions;
    use std::sync::Arc;

    #[tokio::test(flavor = "multi_thread")]
    async fn only_a_feature_that_the_local_directory_lacks_needs_a_read() {
        let data = tempfile::tempdir().unwrap();
        let store = storage::Store::open(storage::Options {
            data: data.path().to_owned(),
            decode: Arc::new(|record: &[u8]| cluster::decode_record(record)),
            progress: Box::new(|_, _| {}),
            block_cache_bytes: None,
            witness: false,
        });
        let options = StartOptions { format: model::FLOOR, ..StartOptions::alone(store.unwrap(), "one") };
        let cluster = Cluster::start(options).await.unwrap();
        assert_eq!(supports(&cluster, Feature::LastPlaces).await, Ok(false));

        // From here on every read fails.
        cluster.shutdown().await;
        assert_eq!(active_format(&cluster, model::FLOOR).await, Ok(model::FLOOR));
        assert_eq!(supports(&cluster, Feature::LastPlaces).await, Err(ProposeError::Unavailable));
        blocking(move || cluster.store().close()).await.unwrap().unwrap();
    }
}
