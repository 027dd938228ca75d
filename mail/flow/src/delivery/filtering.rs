//! Asks the Sieve scripts of a shard's accounts about a message, once for each envelope recipient that leads to them.

use super::{Delivery, muted, unavailable};
use crate::recipients::LocalTarget;
use crate::scripts::memory::Query;
use crate::scripts::{Arrival, Decision};
use cluster::runtime::blocking;
use futures::FutureExt as _;
use mail_core::replication::format::supports;
use model::{Feature, GroupId};
use protocols::smtp::Reply;
use std::fmt::Display;
use std::io;
use std::sync::Arc;

impl Delivery {
    /// One decision for each target, in order.
    pub(super) async fn decide(
        &self,
        shard: GroupId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Vec<Decision>, Reply> {
        let decisions = self.run_scripts(shard, arrival, targets).await?;
        if self.claim_ids((shard, arrival.id), targets, &decisions).boxed().await? {
            return self.run_scripts(shard, arrival, targets).await;
        }
        Ok(decisions)
    }

    async fn run_scripts(
        &self,
        shard: GroupId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Vec<Decision>, Reply> {
        let Some(filters) = &self.filters else { return Ok(as_addressed(targets)) };
        if !supports(&self.cluster, Feature::Filing).await.map_err(|_| unavailable())? {
            return Ok(as_addressed(targets));
        }
        let rows = self.rows_with_folders(shard, targets).await?;
        let (filters, bodies) = (Arc::clone(filters), self.cluster.bodies());
        let query = Query::new(arrival.id, &*self.clock);
        let (arrival, targets) = (arrival.clone(), targets.to_vec());
        // With it come the rules by which the shortcut leaves muted threads to this path.
        let has_muting = self.cluster.supports_stale(Feature::Muting);
        let decided = blocking(move || {
            let decided = filters.decide((&rows, &bodies), &arrival, &targets, query)?;
            let mut decisions = decided.unwrap_or_else(|| as_addressed(&targets));
            if has_muting {
                muted::revise((&rows, &bodies), &arrival, &targets, &mut decisions);
            }
            Ok::<_, io::Error>(decisions)
        });
        decided.await.unwrap_or_else(|error| Err(error.into())).map_err(|error| unread(&error))
    }

    /// Whether to try the message without asking for scripts first, which takes a round trip to the leader.
    pub(super) fn expects_no_scripts(&self, targets: &[LocalTarget]) -> Result<bool, Reply> {
        let Some(filters) = &self.filters else { return Ok(false) };
        if !self.cluster.supports_stale(Feature::UnfilteredDelivery) {
            return Ok(false);
        }
        Ok(!filters.expects_scripts(targets).map_err(|error| unread(&error))?)
    }
}

fn as_addressed(targets: &[LocalTarget]) -> Vec<Decision> {
    targets.iter().map(|_| Decision::AsAddressed).collect()
}

/// The reply when a script cannot be run, or what it wrote cannot be kept.
pub(super) fn unread(error: &dyn Display) -> Reply {
    tracing::error!(%error, "failed to filter a message");
    unavailable()
}
