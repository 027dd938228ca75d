//! `summary`: a day of all nodes' history, and the length of the queue. Needs no quorum.

use super::peers::Peers;
use super::{history, queue_search};
use crate::admin::Admin;
use mail_api::admin::{AdminError, MailSummary};
use mail_core::history::summary::Period;

pub async fn of_cluster(admin: &Admin, day: Option<u32>) -> Result<MailSummary, AdminError> {
    let (cluster, peers) = (&admin.services.cluster, Peers::all(admin).await?);
    let period = day.map_or_else(|| Period::until(admin.services.clock.now()), Period::day);
    let (rings, queue) = futures::join!(history::rings(&peers, period.span), queue_search::gather(&peers, None));
    let queue = queue.ok().filter(|queue| cluster.shards().all(|shard| queue.shards.contains(&shard)));
    Ok(MailSummary { queued: queue.map(|queue| queue.total()), ..period.summary(&rings) })
}
