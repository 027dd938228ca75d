//! The [`Runner`] of `cluster`, as the application's background jobs use it.

mod context;

pub use cluster::runner::*;
pub use context::JobContext;

use crate::health::{Finding, Kind, Level, Obstacle, Outages};
use cluster::Cluster;
use model::{GroupId, UnixMillis};
use std::collections::BTreeSet;
use tokio_util::sync::CancellationToken;

/// A node as the host of jobs.
struct Node(Cluster);

/// A runner whose jobs end when `stop` is cancelled. It lists the cluster's own jobs too.
pub fn on_node(cluster: &Cluster, stop: CancellationToken) -> Runner {
    cluster.runner().with_host(Node(cluster.clone()), stop)
}

/// One for each job that keeps failing or panicking. `node` is this node's name.
pub fn findings(jobs: Vec<JobStatus>, node: &str) -> Vec<Finding> {
    let finding = |job: JobStatus| {
        let text = format!("the job {} on {node} keeps failing: {}", job.name, job.problem?);
        let remedy = format!("on {node}, see the log and: mailnode status --jobs");
        Some(Finding::new(Kind::Job, Level::Warning, node, text).remedy(remedy))
    };
    jobs.into_iter().filter_map(finding).collect()
}

impl Host for Node {
    fn leaderships(&self) -> BTreeSet<(GroupId, u64)> {
        self.0.leaderships()
    }

    fn is_impaired(&self) -> bool {
        // An obstacle concerns only the groups with a replica here, but jobs also write to the others.
        // A full witness stops only new mail.
        !self.0.lost_quorums().is_empty()
            || Obstacle::find(&self.0, &Outages::default()).is_some_and(|obstacle| obstacle != Obstacle::WitnessFull)
    }

    fn now(&self) -> UnixMillis {
        self.0.clock().now()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_job_with_a_problem_is_a_finding() {
        let sound = JobStatus { name: "scan", failures: 2, ..JobStatus::default() };
        let fragile = JobStatus { name: "fragile", problem: Some("panicked: too early".into()), ..sound.clone() };

        let [found] = &findings(vec![sound, fragile], "a")[..] else { panic!("not one finding") };
        assert_eq!((found.kind, found.subject.as_str()), (Kind::Job, "a"));
        assert_eq!(found.text, "the job fragile on a keeps failing: panicked: too early");
    }
}
