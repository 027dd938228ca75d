//! Runs every check of [`mail_core::health`], for `status`, `doctor`, alerts and the console. The checks run at once, and
//! one that fails or hangs costs only its own findings.

mod addresses;
mod directory;
mod machines;
mod services;
mod settings;

use super::Admin;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::admin::{AdminError, BackupStatus};
use mail_core::health::{ClusterOverview, Findings, Kind};

/// How much a survey may read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Depth {
    /// It scans the queue, and after a recovery the accounts.
    Full,
    /// For the console, which repeats it every few seconds: it uses the queue's index and the open alerts instead.
    Indexed,
}

/// The state of the whole cluster.
pub struct Survey {
    /// Nodes and shards, with the findings of all checks.
    pub cluster: ClusterOverview,
    /// What the checks have read on the way.
    pub figures: Figures,
}

/// Empty where a check has failed.
#[derive(Default)]
pub struct Figures {
    /// Whether the backup and the queue could be read.
    pub is_complete: bool,
    /// `None` when no backup is set.
    pub backup: Option<BackupStatus>,
    /// Queued messages, held ones included.
    pub queued: u64,
    /// Messages in quarantine.
    pub quarantined: u64,
    /// The login sources that are synchronised.
    pub synchronised: Vec<String>,
}

impl Admin {
    /// Needs no quorum.
    ///
    /// # Errors
    /// When this node has never read the directory.
    pub fn survey(&self, depth: Depth) -> BoxFuture<'_, Result<Survey, AdminError>> {
        Box::pin(async move {
            let (cluster, (findings, figures)) =
                futures::join!(self.survey_nodes().boxed(), services::check(self, depth).boxed());
            let mut cluster = cluster?;
            cluster.findings.merge(findings);
            Ok(Survey { cluster, figures })
        })
    }

    /// The findings of a full survey, even if the nodes cannot be polled.
    pub fn findings(&self) -> BoxFuture<'_, Findings> {
        Box::pin(async move {
            let checks = services::check(self, Depth::Full).boxed();
            let (nodes, own, (mut findings, _)) =
                futures::join!(self.poll_nodes().boxed(), self.services.local_node.findings(), checks);
            findings.merge(own);
            with_nodes(findings, nodes.map(|nodes| nodes.findings))
        })
    }
}

/// Adds the result of polling the nodes. Its failure leaves unchecked what nodes report.
pub(crate) fn with_nodes(mut findings: Findings, nodes: Result<Findings, AdminError>) -> Findings {
    use Kind::*;
    let replicas =
        [NoMargin, NodeDown, Lag, Link, ReplicaStopped, OldData, Rollback, Divergence, SetAside, Damage, OneFullCopy];
    let machines = [Disk, DiskFault, Clock, Distance, Certificate, Milter, RelayDown, Blocked, DnsList, Job];
    let nodes = findings.checked(&[&replicas[..], &machines].concat(), nodes);
    findings.merge(nodes.unwrap_or_default());
    findings
}
