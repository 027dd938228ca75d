//! Collects the findings that only each node itself can make, by [`Query::Health`].

use crate::admin::Admin;
use crate::limits::console::ANSWER_TIMEOUT;
use bytes::Bytes;
use cluster::Cluster;
use futures::future::join_all;
use mail_api::admin::{AdminError, NodeItem};
use mail_core::health::{ClusterOverview, Findings, Kind, stuck_removals};
use mail_core::peer_messages::Query;
use model::NodeId;
use serde::{Deserialize, Serialize};

/// As JSON.
#[derive(Serialize, Deserialize)]
struct Answer {
    findings: Findings,
}

impl Admin {
    /// The part of a survey that is about nodes and shards.
    pub(crate) async fn survey_nodes(&self) -> Result<ClusterOverview, AdminError> {
        let (overview, own) = futures::join!(self.poll_nodes(), self.services.local_node.findings());
        let mut overview = overview?;
        overview.findings.merge(own);
        Ok(overview)
    }

    /// The same without the findings that only this machine can make.
    pub(super) async fn poll_nodes(&self) -> Result<ClusterOverview, AdminError> {
        let cluster = &self.services.cluster;
        let mut overview = ClusterOverview::poll(cluster).await?;
        let asked = Vec::from_iter(overview.nodes.iter().filter(|node| !node.here).map(|node| ask(cluster, node)));
        let (answers, removals) = futures::join!(join_all(asked), stuck_removals(cluster, &overview));
        for findings in answers.into_iter().chain([removals]) {
            overview.findings.merge(findings);
        }
        Ok(overview)
    }

    /// Answers a [`Query::Health`] of another node.
    ///
    /// # Errors
    /// Why there is no answer, in words.
    pub async fn answer_health(&self) -> Result<Bytes, String> {
        let answer = Answer { findings: self.services.local_node.findings().await };
        serde_json::to_vec(&answer).map(Bytes::from).map_err(|error| error.to_string())
    }
}

async fn ask(cluster: &Cluster, NodeItem { id, name, reachable, .. }: &NodeItem) -> Findings {
    let query = Bytes::copy_from_slice(&[Query::Health.tag()]);
    let answer = if *reachable { cluster.ask(NodeId(*id), query, ANSWER_TIMEOUT).await.ok() } else { None };
    if let Some(Answer { findings }) = answer.and_then(|answer| serde_json::from_slice(&answer).ok()) {
        return findings;
    }

    let mut findings = Findings::default();
    let kinds = [Kind::Disk, Kind::Certificate, Kind::Milter, Kind::RelayDown, Kind::Blocked, Kind::DnsList, Kind::Job];
    findings.skip(&kinds, Some(name));
    findings.skip(&[Kind::Backup], Some(name));
    findings
}
