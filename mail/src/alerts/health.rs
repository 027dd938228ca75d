//! The sensor for what `status` and `verify` know: nodes, margin, disks, certificates, backup, queue, damage,
//! login sources and held accounts.

use super::{Alerts, Kind, Observation, Problem, Sensor};
use crate::acme::Acme;
use crate::admin::fault_tolerance::{margin, outlook};
use crate::admin::{Admin, ClusterOverview, cluster_overview, queue_summary, sync_problems};
use crate::backup::Backup;
use crate::limits::alerts::QUEUE_SCANNED_MAX;
use crate::peer_messages::Query;
use crate::spam::outgoing::HeldAccount;
use crate::time::rfc3339;
use bytes::Bytes;
use cluster::runtime::blocking_with;
use futures::future::BoxFuture;
use mail_api::AdminService;
use mail_api::admin::{AdminCommand, AdminError, AdminReply, Caller, ShardItem};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::Duration;

/// The subject of alerts that concern no single node.
const CLUSTER: &str = "cluster";

/// The problems that only a node itself knows, each with its remedy. As JSON, the answer to [`Query::Health`].
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct NodeHealth {
    /// Its disk is nearly full.
    pub disk: Option<String>,
    /// What is wrong with the certificates that it serves.
    pub certificates: Vec<String>,
}

/// See the module.
pub struct HealthSensor {
    /// Knows the cluster.
    pub admin: Arc<Admin>,
    /// Knows the progress of the backup.
    pub backup: Backup,
    /// Knows the certificates that the cluster orders.
    pub acme: Acme,
    /// The health of this node.
    pub local: Box<dyn Fn() -> BoxFuture<'static, Result<NodeHealth, String>> + Send + Sync>,
}

impl Sensor for HealthSensor {
    fn kinds(&self) -> &'static [Kind] {
        &[
            Kind::NodeDown,
            Kind::NoMargin,
            Kind::Disk,
            Kind::Certificate,
            Kind::Backup,
            Kind::Queue,
            Kind::Damage,
            Kind::LoginSource,
            Kind::AccountHeld,
        ]
    }

    fn observe<'a>(&'a mut self, alerts: &'a Alerts) -> BoxFuture<'a, Result<Observation, String>> {
        Box::pin(async move {
            let (overview, machines, damage) =
                futures::join!(cluster_overview(&self.admin), self.machines(alerts), self.damage());
            let mut seen = Observation::default();
            seen.problems.extend(membership(&overview.map_err(|error| error.to_string())?));
            for (node, health) in machines {
                seen.add(Kind::Certificate, &node, health.as_ref().map(|health| joined(&health.certificates)));
                seen.add(Kind::Disk, &node, health.map(|health| health.disk));
            }
            for (node, checked) in damage.map_err(|error| error.to_string())? {
                seen.add(Kind::Damage, &node, checked);
            }
            seen.add(Kind::Certificate, CLUSTER, self.acme.warnings().await.ok().map(|all| joined(&all)));
            seen.add(Kind::Backup, CLUSTER, self.backup().await);
            seen.add(Kind::Queue, CLUSTER, self.queue(alerts).await);
            for (source, problem) in sync_problems(&self.admin).map_err(|error| error.to_string())? {
                seen.add(Kind::LoginSource, &source, Some(problem));
            }
            if let Some(spam) = alerts.delivery.spam() {
                seen.problems.extend(spam.held_accounts().map_err(|error| error.to_string())?.iter().map(held));
            }
            Ok(seen)
        })
    }
}

/// `None` when a check has no result; otherwise the problem, if there is one.
pub(super) type Checked = Option<Option<String>>;

impl Observation {
    pub(super) fn add(&mut self, kind: Kind, subject: &str, checked: Checked) {
        match checked {
            Some(problem) => self.problems.extend(problem.map(|detail| Problem::new(kind, subject, &detail))),
            None => self.unknown.push((kind, subject.to_owned())),
        }
    }
}

impl HealthSensor {
    async fn machines(&self, alerts: &Alerts) -> Vec<(String, Option<NodeHealth>)> {
        let own = (alerts.cluster.status().node_name, (self.local)().await.ok());
        let answers = alerts.cluster.ask_members(Bytes::copy_from_slice(&[Query::Health.tag()])).await;
        let parse = |answer: Result<Bytes, String>| serde_json::from_slice(&answer.ok()?).ok();
        answers.into_iter().map(|(node, answer)| (node, parse(answer))).chain([own]).collect()
    }

    async fn damage(&self) -> Result<Vec<(String, Checked)>, AdminError> {
        let AdminReply::Verify(items) =
            self.admin.handle(Caller::local("alerts"), AdminCommand::Verify { start: false }).await?
        else {
            return Ok(Vec::new());
        };
        let checked = items.into_iter().map(|mut item| {
            if item.damaged_bodies > 0 {
                let count = item.damaged_bodies;
                item.problems
                    .insert(0, format!("damaged messages without a sound copy: {count}; see: mailnode verify"));
            }
            // A node that did not answer lists no groups, and a running scrub has not repeated its findings yet.
            let is_sound = item.groups > 0 && !item.running;
            let checked =
                if item.problems.is_empty() { is_sound.then_some(None) } else { Some(Some(item.problems.join("; "))) };
            (item.node, checked)
        });
        Ok(checked.collect())
    }

    async fn backup(&self) -> Checked {
        let Some(status) = blocking_with(&self.backup, Backup::status).await.ok()? else { return Some(None) };
        match status.problem {
            Some(problem) => Some(Some(format!("{problem}; after fixing the cause, check: mailnode backup now"))),
            // After a restart its progress is not known at once.
            None => status.saved_until.map(|_| None),
        }
    }

    async fn queue(&self, alerts: &Alerts) -> Checked {
        let summary = queue_summary(&self.admin, QUEUE_SCANNED_MAX).await.ok()?;
        let (now, age) = (alerts.clock.now(), alerts.host.options().queue_age);
        match summary.oldest_deferred.filter(|id| Duration::from_millis(now.saturating_sub(id.millis())) >= age) {
            Some(id) => Some(Some(format!(
                "mail from {} has not been delivered yet; see why: mailnode queue show {id}",
                rfc3339(id.millis())
            ))),
            None => (summary.count < QUEUE_SCANNED_MAX && alerts.cluster.lost_quorums().is_empty()).then_some(None),
        }
    }
}

fn held(account: &HeldAccount) -> Problem {
    let (address, cause) = (&account.address, account.detail());
    let detail = format!(
        "outgoing mail of {address} is held: {cause}; if its password was stolen, change it; \
         then: mailnode spam release {address} [--discard]"
    );
    Problem::new(Kind::AccountHeld, address, &detail)
}

fn joined(problems: &[String]) -> Option<String> {
    (!problems.is_empty()).then(|| problems.join("; "))
}

fn membership(ClusterOverview { nodes, shards, .. }: &ClusterOverview) -> Vec<Problem> {
    let down = nodes.iter().filter(|node| !node.reachable).map(|node| {
        let (name, hostname) = (&node.name, &node.hostname);
        let detail = format!(
            "{name} ({hostname}) is unreachable; start it, or if it is permanently lost: mailnode node remove {name}"
        );
        Problem::new(Kind::NodeDown, name, &detail)
    });
    // With fewer than three voters there never was a margin.
    let is_tight = |shard: &ShardItem| {
        margin(shard).is_none_or(|left| left == 0 && shard.replicas.iter().filter(|replica| replica.voter).count() >= 3)
    };
    let detail = || format!("{}; see: mailnode status", outlook(nodes, shards).join("; "));
    down.chain(shards.iter().any(is_tight).then(|| Problem::new(Kind::NoMargin, CLUSTER, &detail()))).collect()
}
