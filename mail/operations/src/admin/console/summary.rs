//! `summary`: a day of all nodes' history, and the length of the queue. Needs no quorum.

use super::peers::{Peers, Question};
use super::queue_search;
use crate::admin::Admin;
use mail::history::Ring;
use mail::history::summary::Period;
use mail_api::admin::{AdminError, MailSummary};

pub async fn of_cluster(admin: &Admin, day: Option<u32>) -> Result<MailSummary, AdminError> {
    let (cluster, peers) = (&admin.services.cluster, Peers::all(admin).await?);
    let period = day.map_or_else(|| Period::until(admin.services.clock.now()), Period::day);
    let (mut rings, queue) =
        futures::join!(peers.ask_all::<Ring>(Question::History(period.span)), queue_search::gather(&peers, None));
    let own = admin.console.history.lock().ring(period.span).clone();
    rings.insert(cluster.status().node_name, Some(own));
    let queue = queue.ok().filter(|queue| cluster.shards().all(|shard| queue.shards.contains(&shard)));
    Ok(MailSummary { queued: queue.map(|queue| queue.total()), ..period.summary(&rings) })
}
