//! Broken links: why they are broken, and what the cluster can still lose (I20). Pure.
//!
//! Nodes whose link is broken talk through a third, so every replica may be able to commit. Counting replicas then says
//! that any node may be lost, although losing the one in the middle would part the others.

use super::Level::{Critical, Notice, Warning};
use super::fault_tolerance::{could_commit, one_of, voters};
use super::{Finding, Kind};
use faults::Fault;
use mail_api::admin::{BrokenLink, LinkCause, NodeItem, ShardItem};
use std::collections::BTreeSet;
use std::net::IpAddr;

/// The link from `node` to `peer`, if it is broken.
pub(super) fn broken<'a>(node: &'a NodeItem, peer: &NodeItem) -> Option<&'a BrokenLink> {
    node.broken_links.iter().find(|link| link.peer == peer.name)
}

/// Whether a link is broken although both of its ends answer.
pub(super) fn any_between_running(nodes: &[NodeItem]) -> bool {
    nodes.iter().any(|node| nodes.iter().any(|peer| peer.reachable && broken(node, peer).is_some()))
}

/// Whether broken links would leave no connected nodes that could commit in every group, if those in `gone` were lost.
pub(super) fn would_part(nodes: &[NodeItem], shards: &[ShardItem], gone: &[String]) -> bool {
    if !any_between_running(nodes) || faults::planted(Fault::DetourNodeExpendable) {
        return false;
    }

    let left = Vec::from_iter(nodes.iter().filter(|node| node.reachable && !gone.contains(&node.name)));
    let commits = |connected: BTreeSet<&str>| {
        shards.iter().all(|shard| {
            let able = voters(shard).filter(|at| could_commit(at) && connected.contains(at.node.as_str()));
            able.count() > voters(shard).count() / 2
        })
    };
    !left.iter().map(|start| connected_with(start, &left)).any(commits)
}

/// The names of the nodes that `start` reaches over working links between `nodes`.
fn connected_with<'a>(start: &'a NodeItem, nodes: &[&'a NodeItem]) -> BTreeSet<&'a str> {
    let mut found = BTreeSet::from([start.name.as_str()]);
    let mut unvisited = vec![start];
    while let Some(node) = unvisited.pop() {
        for peer in nodes.iter().copied() {
            if broken(node, peer).or(broken(peer, node)).is_none() && found.insert(&peer.name) {
                unvisited.push(peer);
            }
        }
    }
    found
}

/// One finding for each node with broken links to running nodes. A link counts against the end that joined later.
pub(super) fn findings(nodes: &[NodeItem]) -> Vec<Finding> {
    let finding = |node: &NodeItem| {
        let earlier = nodes.iter().filter(|peer| peer.id < node.id && peer.reachable);
        let links = Vec::from_iter(earlier.filter_map(|peer| describe(peer, node)));
        let (_, cause) = links.first()?;

        let text = Vec::from_iter(links.iter().map(|(text, _)| text.as_str())).join("; ");
        Some(Finding::new(Kind::Link, Warning, &node.name, text).counting(links.len() as u64).remedy(remedy(*cause)))
    };
    nodes.iter().filter(|node| node.reachable).filter_map(finding).collect()
}

/// What both ends say about their link, and the more telling cause; `None` if it works.
fn describe(one: &NodeItem, other: &NodeItem) -> Option<(String, LinkCause)> {
    let ends = [(one, other), (other, one)].into_iter();
    let ends = Vec::from_iter(ends.filter_map(|(node, peer)| Some((&node.name, broken(node, peer)?))));
    let cause = ends.iter().map(|(_, link)| link.cause).min()?;

    let errors = Vec::from_iter(ends.iter().map(|(name, link)| format!("on {name}: {}", link.error))).join("; ");
    let mut text = format!("the link between {} and {} is broken ({errors})", one.name, other.name);
    if let Some((_, link)) = ends.iter().find(|(_, link)| !link.via.is_empty()) {
        text +=
            &format!(", so they talk through {}", one_of(&Vec::from_iter(link.via.iter().map(String::as_str)), "and"));
    }
    Some((text, cause))
}

/// What to do about a link, provided that the peer runs.
pub(super) fn remedy(cause: LinkCause) -> &'static str {
    match cause {
        LinkCause::Unresolved => "repair the DNS or /etc/hosts, or run: mailnode node address NAME IP:PORT",
        LinkCause::WrongKey => "check which node runs at that address",
        LinkCause::LargePacketsLost => "check the tunnels and firewalls on the path",
        LinkCause::NoAnswer => {
            "check that UDP passes between them in both directions, and that the link is not saturated"
        }
        LinkCause::Other => "if that lasts, see the logs of both nodes",
    }
}

/// That `name` reaches peers only because it remembers their addresses. `listed` are their unresolved ones.
pub(super) fn unresolved(name: &str, listed: &[&str]) -> Option<Finding> {
    let text = format!("{name} cannot resolve {}, and uses the last known IP addresses", one_of(listed, "and"));
    let remedy = "repair the DNS or /etc/hosts, or give those nodes --advertise IP:PORT";
    (!listed.is_empty()).then(|| Finding::new(Kind::Other, Notice, name, text).remedy(remedy))
}

/// See [`cluster::Cluster::former_peers`].
pub(super) fn reinstalled(name: &str, former_peers: &BTreeSet<IpAddr>) -> Option<Finding> {
    let list = Vec::from_iter(former_peers.iter().map(IpAddr::to_string)).join(", ");
    let text = format!(
        "{name} is a new, empty cluster, but nodes of another one ({list}) take it for their member, so it defers all mail"
    );
    let remedy = "if this machine was reinstalled, stop it, move its data directory aside, and start it with --join and \
                  a token from one of those nodes; to keep the new cluster instead, stop them or add an account";
    (!former_peers.is_empty()).then(|| Finding::new(Kind::Reinstalled, Critical, name, text).remedy(remedy))
}

#[cfg(test)]
mod tests {
    use super::super::{fault_tolerance, zones};
    use super::*;
    use mail_api::admin::{HealthState, ReplicaItem};

    /// Nodes by letter, all voters of one shard. The first letter of each pair in `cuts` does not reach the second.
    fn cluster(names: &str, cuts: &[&str]) -> (Vec<NodeItem>, Vec<ShardItem>) {
        let link = |peer: &str| BrokenLink {
            peer: peer.to_owned(),
            cause: LinkCause::NoAnswer,
            error: format!("no answer over UDP from {peer}:7025"),
            via: vec!["w".to_owned()],
        };
        let node = |(id, name): (u64, char)| NodeItem {
            id,
            name: name.into(),
            reachable: true,
            broken_links: cuts.iter().filter_map(|cut| cut.strip_prefix(name)).map(link).collect(),
            ..NodeItem::default()
        };
        let replica =
            |name: char| ReplicaItem { node: name.into(), voter: true, reachable: true, ..ReplicaItem::default() };

        let shard =
            ShardItem { shard: 1, leader: Some("a".into()), term: 1, replicas: names.chars().map(replica).collect() };
        ((1..).zip(names.chars()).map(node).collect(), vec![shard])
    }

    #[test]
    fn either_end_of_a_broken_link_may_be_lost_but_not_the_node_between_them() {
        let (nodes, shards) = cluster("abw", &["ab"]);
        let health = fault_tolerance::health(&nodes, &shards);

        assert_eq!(health.text, "cannot lose w now: that would stop writes");
        assert_eq!(["a", "b", "w"].map(|name| health.may_lose(name)), [true, true, false]);
        assert_eq!((health.state, health.can_lose), (HealthState::Degraded, 0));
    }

    #[test]
    fn with_several_detours_one_node_may_be_lost_but_not_their_zone() {
        let (mut nodes, shards) = cluster("abcde", &["ac", "ad", "bc", "bd"]);
        assert_eq!(fault_tolerance::health(&nodes, &shards).critical, ["e"]);
        nodes.iter_mut().zip("xxyyz".chars()).for_each(|(node, zone)| node.zone = Some(zone.into()));
        assert_eq!(Vec::from_iter(zones::judge(&nodes, &shards).iter().map(|zone| zone.may_fail)), [true, true, false]);

        let (nodes, shards) = cluster("abcde", &["ab"]);
        assert_eq!(fault_tolerance::health(&nodes, &shards).text, "can lose any 1 node");
    }

    #[test]
    fn a_link_is_named_once_with_the_errors_of_both_ends() {
        let (mut nodes, _) = cluster("abw", &["ab", "ba"]);
        nodes[1].broken_links[0].cause = LinkCause::Unresolved;
        nodes[1].broken_links[0].error = "cannot resolve a:7025".into();

        let expected = "the link between a and b is broken (on a: no answer over UDP from b:7025; on b: cannot resolve \
                        a:7025), so they talk through w; repair the DNS or /etc/hosts, or run: mailnode node address \
                        NAME IP:PORT";
        assert_eq!(Vec::from_iter(findings(&nodes).iter().map(Finding::detail)), [expected]);
    }

    #[test]
    fn a_node_that_does_not_answer_is_unreachable_for_a_reason_and_no_broken_link() {
        let (mut nodes, mut shards) = cluster("abw", &["ab", "wb"]);
        (nodes[0].here, nodes[1].reachable, shards[0].replicas[1].reachable) = (true, false, false);

        let found = fault_tolerance::findings(&nodes, &shards);
        assert_eq!(found.last().unwrap().text, "b is unreachable: no answer over UDP from b:7025");
        assert!(found.iter().all(|finding| finding.kind != Kind::Link));
    }
}
