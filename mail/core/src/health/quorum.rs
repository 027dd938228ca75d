//! Describes a lost quorum and its remedy, in the same words for `status`, refused commands and the log.

use super::fault_tolerance::{groups, one_of};
use crate::directory::Directory;
use cluster::Cluster;
use model::NodeId;
use model::directory::view;
use std::collections::BTreeSet;

/// Which groups have no quorum as far as this node can see, who is missing and what to do; `None` when all have one.
pub fn lost_quorum(cluster: &Cluster, directory: &Directory) -> Option<String> {
    let lost = cluster.lost_quorums();
    let missing: BTreeSet<NodeId> = lost.values().flatten().copied().collect();
    let nodes = directory.with_rows(view::nodes).unwrap_or_default();
    let name = |node: &NodeId| nodes.get(node).map_or_else(|| format!("node {}", node.0), |row| row.facts.name.clone());
    let names: Vec<String> = missing.iter().map(name).collect();
    (!lost.is_empty()).then(|| in_words(lost.keys().map(|group| group.0), &names, cluster.is_witness()))
}

fn in_words(lost: impl Iterator<Item = u32>, names: &[String], is_witness: bool) -> String {
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let (who, verb) = (one_of(&names, "and"), if names.len() == 1 { "is" } else { "are" });
    format!(
        "quorum lost on {}: {who} {verb} unreachable and writes are blocked; {}",
        groups(lost),
        remedy(&who, is_witness)
    )
}

/// The next command to type when `who` is missing. `is_witness` is about this node, which then has no mail to recover.
pub fn remedy(who: &str, is_witness: bool) -> String {
    let last_resort = if is_witness {
        "ask a remaining full node for its status, or restore a backup: a witness cannot continue alone"
    } else {
        "stop the node that has most shards and run there: mailnode cluster recover"
    };
    format!(
        "start mailnode on {who}, then check: mailnode status (if it is running there already, check that names resolve \
         and that UDP passes between the nodes, or set a new address: mailnode node address NAME HOST:PORT; only if you \
         have seen that those machines are off and permanently lost, {last_resort})"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_quorum_names_groups_nodes_and_the_next_command() {
        let words = in_words([0, 1, 2].into_iter(), &["b".to_owned(), "c".to_owned()], false);
        let start = "quorum lost on the directory and shards 1-2: b and c are unreachable and writes are blocked; ";
        assert!(words.starts_with(start), "{words}");
        for command in ["start mailnode on b and c, then check: mailnode status", "node address", "cluster recover"] {
            assert!(words.contains(command), "{command}: {words}");
        }
        let one = in_words([3].into_iter(), &["b".to_owned()], false);
        assert!(one.starts_with("quorum lost on shard 3: b is unreachable"), "{one}");
    }
}
