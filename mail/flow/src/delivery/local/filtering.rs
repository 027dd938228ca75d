//! Asks the Sieve scripts of a shard's accounts about a message, once for each envelope recipient that leads to them.

use super::folders::rows_with_folders;
use super::muted;
use crate::delivery::commit::{try_blocking, unavailable, unread};
use crate::delivery::effects::Effects;
use crate::recipients::LocalTarget;
use crate::scripts::memory::Query;
use crate::scripts::{Decision, Filters};
use cluster::Cluster;
use futures::FutureExt as _;
use mail_core::replication::format::supports;
use model::Feature;
use protocols::smtp::Reply;
use std::io;
use std::sync::Arc;

/// One decision for each target, in order.
pub async fn decide(effects: Effects<'_>, targets: &[LocalTarget]) -> Result<Vec<Decision>, Reply> {
    let decisions = run_scripts(effects, targets).await?;
    if effects.claim_ids(targets, &decisions).boxed().await? {
        return run_scripts(effects, targets).await;
    }
    Ok(decisions)
}

async fn run_scripts(effects: Effects<'_>, targets: &[LocalTarget]) -> Result<Vec<Decision>, Reply> {
    let Effects { shards, filters: Some(filters), shard, arrival, .. } = effects else {
        return Ok(as_addressed(targets));
    };
    if !supports(&shards.cluster, Feature::Filing).await.map_err(|_| unavailable())? {
        return Ok(as_addressed(targets));
    }
    let rows = rows_with_folders(shards, shard, targets).await?;
    let (filters, bodies) = (Arc::clone(filters), shards.cluster.bodies());
    let query = Query::new(arrival.id, &*shards.clock);
    let (arrival, targets) = (arrival.clone(), targets.to_vec());
    // With it come the rules by which the shortcut leaves muted threads to this path.
    let has_muting = shards.cluster.supports_stale(Feature::Muting);
    try_blocking(move || {
        let decided = filters.decide((&rows, &bodies), &arrival, &targets, query)?;
        let mut decisions = decided.unwrap_or_else(|| as_addressed(&targets));
        if has_muting {
            muted::revise((&rows, &bodies), &arrival, &targets, &mut decisions);
        }
        Ok::<_, io::Error>(decisions)
    })
    .await
}

/// Whether to try the message without asking for scripts first, which takes a round trip to the leader.
pub fn expects_no_scripts(
    cluster: &Cluster,
    filters: Option<&Arc<Filters>>,
    targets: &[LocalTarget],
) -> Result<bool, Reply> {
    let Some(filters) = filters else { return Ok(false) };
    if !cluster.supports_stale(Feature::UnfilteredDelivery) {
        return Ok(false);
    }
    Ok(!filters.expects_scripts(targets).map_err(unread)?)
}

fn as_addressed(targets: &[LocalTarget]) -> Vec<Decision> {
    targets.iter().map(|_| Decision::AsAddressed).collect()
}
