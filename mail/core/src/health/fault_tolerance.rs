//! What the cluster can lose right now, in sentences and as data. Pure: looks at nodes and shards.

use super::Level::{Critical, Notice, Warning};
use super::quorum::remedy;
use super::witness::is_one_of_pair;
use super::{Finding, Kind, links};
use crate::units::{count, size_text};
use faults::Fault;
use mail_api::admin::{
    CopyProgress, Health, HealthState, LinkCause, NodeItem, NodeStanding, ReplicaItem, ReplicaObstacle, ShardItem,
};
use std::collections::BTreeSet;

/// Names that are said one by one.
const NAMED_MAX: usize = 20;

/// Whether writes work and what can be lost, the most important sentence first; at least one.
pub fn outlook(nodes: &[NodeItem], shards: &[ShardItem]) -> Vec<String> {
    let mut said = Vec::from_iter(
        quorum_loss(nodes, shards).into_iter().flat_map(|loss| [Some(loss.text), loss.remedy]).flatten(),
    );
    said.extend(stall(shards).map(|stall| stall.text));
    let has_quorum = said.is_empty();
    let leaderless: Vec<u32> =
        shards.iter().filter(|shard| margin(shard).is_some() && shard.leader.is_none()).map(|s| s.shard).collect();
    if !leaderless.is_empty() {
        said.push(format!("no leader on {}: writes are blocked until one is elected", groups(leaderless.into_iter())));
    }
    if has_quorum {
        said.push(what_can_be_lost(nodes, shards));
    }
    said
}

/// What the first sentence of [`outlook`] says.
pub fn health(nodes: &[NodeItem], shards: &[ShardItem]) -> Health {
    let least = shards.iter().map(margin).min().flatten().map(|least| with_links(least, nodes, shards));
    let unreachable = Vec::from_iter(nodes.iter().filter(|node| !node.reachable).map(|node| node.name.clone()));
    let blocked = shards.iter().filter(|shard| margin(shard).is_none() || shard.leader.is_none());
    let blocked_shards = Vec::from_iter(blocked.map(|shard| shard.shard));
    let mut replicas = shards.iter().flat_map(|shard| &shard.replicas);
    let is_degraded = replicas.any(|replica| replica.stopped || (replica.voter && !could_commit(replica)));
    Health {
        state: match least {
            None if shards.iter().all(has_quorum) => HealthState::Stalled,
            None => HealthState::NoQuorum,
            _ if !blocked_shards.is_empty() => HealthState::Electing,
            _ if is_degraded || !unreachable.is_empty() || links::any_between_running(nodes) => HealthState::Degraded,
            Some(0) => HealthState::NoRedundancy,
            Some(_) => HealthState::Healthy,
        },
        can_lose: least.unwrap_or(0) as u32,
        nodes: nodes.len() as u32,
        unreachable,
        critical: critical(nodes, shards).into_iter().map(str::to_owned).collect(),
        blocked_shards,
        deferring: Vec::new(),
        text: outlook(nodes, shards).remove(0),
    }
}

/// What is wrong with quorums, members and the progress of replicas.
pub(super) fn findings(nodes: &[NodeItem], shards: &[ShardItem]) -> Vec<Finding> {
    let mut found = Vec::from_iter(quorum_loss(nodes, shards).into_iter().chain(stall(shards)));
    // With fewer than three voters there never was a margin.
    let tight = shards.iter().filter(|shard| margin(shard) == Some(0) && voters(shard).count() >= 3).count();
    if found.is_empty() && tight > 0 {
        let finding = Finding::new(Kind::NoMargin, Warning, "", what_can_be_lost(nodes, shards));
        found.push(finding.counting(tight as u64).remedy("see: mailnode status"));
    }
    found.extend(nodes.iter().flat_map(|node| lag(node, shards)));
    found.extend(links::findings(nodes));
    found.extend(membership(nodes, shards));
    found
}

fn quorum_loss(nodes: &[NodeItem], shards: &[ShardItem]) -> Option<Finding> {
    let lost = Vec::from_iter(shards.iter().filter(|shard| !has_quorum(shard)));
    let place = groups(lost.iter().map(|shard| shard.shard));
    let text = format!("quorum lost on {place}: writes are blocked until {} again", come_back(&lost));
    let away = away(&lost);
    let is_witness = nodes.iter().any(|node| node.here && node.witness);
    let remedy = (!away.is_empty()).then(|| remedy(&one_of(&away, "and"), is_witness));
    let finding = Finding::new(Kind::NoQuorum, Critical, "", text).counting(lost.len() as u64);
    (!lost.is_empty()).then_some(Finding { remedy, ..finding })
}

/// Groups whose majority runs but could not commit. They recover by themselves, so `cluster recover` is no remedy.
fn stall(shards: &[ShardItem]) -> Option<Finding> {
    let stalled = Vec::from_iter(shards.iter().filter(|shard| has_quorum(shard) && margin(shard).is_none()));
    let place = groups(stalled.iter().map(|shard| shard.shard));
    let text = format!("writes may be delayed or rejected on {place}: {}", causes(stalled.iter().copied()).join(", "));
    let finding = Finding::new(Kind::Stalled, Warning, "", text).counting(stalled.len() as u64);
    (!stalled.is_empty()).then(|| finding.remedy("see: mailnode status"))
}

/// Why voters of these groups could not commit, such as `c is catching up`.
pub fn causes<'a>(shards: impl IntoIterator<Item = &'a ShardItem>) -> Vec<String> {
    let cause = |replica: &ReplicaItem| {
        let cause = match replica.obstacle {
            _ if !replica.reachable => "is unreachable",
            _ if replica.stopped => "has stopped replicas",
            obstacle => describe(obstacle?),
        };
        Some(format!("{} {cause}", replica.node))
    };
    Vec::from_iter(BTreeSet::from_iter(shards.into_iter().flat_map(voters).filter_map(cause)))
}

/// Continues a sentence whose subject is a node or its replica.
pub fn describe(obstacle: ReplicaObstacle) -> &'static str {
    match obstacle {
        ReplicaObstacle::Behind => "is catching up",
        ReplicaObstacle::OldData => "has old or diverged data",
        ReplicaObstacle::Disk => "has a disk problem",
        ReplicaObstacle::CutOff => "is cut off from a peer",
    }
}

fn lag(NodeItem { name, .. }: &NodeItem, shards: &[ShardItem]) -> impl Iterator<Item = Finding> {
    let cases = [
        (ReplicaObstacle::Behind, "if that lasts, check its network, its disk and --catch-up-rate"),
        (ReplicaObstacle::CutOff, "let the firewalls pass UDP between all nodes"),
    ];
    cases.into_iter().filter_map(move |(obstacle, remedy)| {
        let is_hit = |shard: &&ShardItem| voters(shard).any(|at| at.node == *name && at.obstacle == Some(obstacle));
        let hit = Vec::from_iter(shards.iter().filter(is_hit).map(|shard| shard.shard));
        let text = format!("{name} {} on {}", describe(obstacle), groups(hit.iter().copied()));
        (!hit.is_empty())
            .then(|| Finding::new(Kind::Lag, Warning, name, text).counting(hit.len() as u64).remedy(remedy))
    })
}

/// The nodes whose loss would cost a group its quorum.
pub(super) fn critical<'a>(nodes: &'a [NodeItem], shards: &[ShardItem]) -> Vec<&'a str> {
    let tight = shards.iter().filter(|shard| margin(shard) == Some(0)).flat_map(|shard| &shard.replicas);
    let needed = BTreeSet::from_iter(tight.filter(|at| at.voter && could_commit(at)).map(|at| at.node.as_str()));
    let is_needed = |node: &&NodeItem| {
        needed.contains(node.name.as_str())
            || (node.reachable && links::would_part(nodes, shards, std::slice::from_ref(&node.name)))
    };
    nodes.iter().filter(is_needed).map(|node| node.name.as_str()).collect()
}

/// How many nodes may be lost, of the `margin` that the replicas allow. With broken links only single losses are tried.
fn with_links(margin: usize, nodes: &[NodeItem], shards: &[ShardItem]) -> usize {
    if links::any_between_running(nodes) { margin.min(usize::from(critical(nodes, shards).is_empty())) } else { margin }
}

/// How many groups have a replica on the node.
pub fn member_of(node: &NodeItem, shards: &[ShardItem]) -> usize {
    shards.iter().filter(|shard| shard.replicas.iter().any(|at| at.node == node.name)).count()
}

/// Whether another node has a higher format or release.
pub fn is_outdated(node: &NodeItem, nodes: &[NodeItem]) -> bool {
    let rank =
        |node: &NodeItem| (node.format, Vec::from_iter(node.version.split('.').map(|part| part.parse::<u64>().ok())));
    nodes.iter().any(|other| rank(other) > rank(node))
}

/// The first of some names, and how many more there are.
pub fn some_of(names: &[String]) -> String {
    let named = names.iter().take(NAMED_MAX).cloned().collect::<Vec<_>>().join(", ");
    match names.len().saturating_sub(NAMED_MAX) {
        0 => named,
        more => format!("{named} and {more} more"),
    }
}

pub(super) fn voters(shard: &ShardItem) -> impl Iterator<Item = &ReplicaItem> {
    shard.replicas.iter().filter(|replica| replica.voter)
}

/// How many of its voters a group can still lose; `None` when no majority could commit.
pub(super) fn margin(shard: &ShardItem) -> Option<usize> {
    voters(shard).filter(|replica| could_commit(replica)).count().checked_sub(voters(shard).count() / 2 + 1)
}

fn has_quorum(shard: &ShardItem) -> bool {
    voters(shard).filter(|replica| is_running(replica)).count() > voters(shard).count() / 2
}

fn is_running(replica: &ReplicaItem) -> bool {
    replica.reachable && !replica.stopped
}

/// I20.
pub(super) fn could_commit(replica: &ReplicaItem) -> bool {
    is_running(replica) && (replica.obstacle.is_none() || faults::planted(Fault::CanLoseCountsSick))
}

fn what_can_be_lost(nodes: &[NodeItem], shards: &[ShardItem]) -> String {
    match with_links(shards.iter().filter_map(margin).min().unwrap_or(0), nodes, shards) {
        0 => {}
        spare => return format!("can lose any {}", count(spare, "node", "nodes")),
    }
    let names: Vec<&str> = nodes.iter().map(|node| node.name.as_str()).collect();
    let all_up = nodes.iter().all(|node| node.reachable);
    if let [_] = names[..] {
        return "1 node: no redundancy; losing its disk loses all mail".to_owned();
    }
    if let ([_, _], true) = (&names[..], all_up) {
        let whole = shards.iter().all(|shard| shard.replicas.iter().filter(|replica| replica.voter).count() == 2);
        if whole {
            return "2 nodes: losing either stops writes".to_owned();
        }
    }
    let tight: Vec<&ShardItem> = shards.iter().filter(|shard| margin(shard) == Some(0)).collect();
    let of = if tight.is_empty() || tight.len() == shards.len() {
        String::new()
    } else {
        format!(" on {}", groups(tight.iter().map(|shard| shard.shard)))
    };
    format!("cannot lose {} now: that would stop writes{of}", one_of(&critical(nodes, shards), "or"))
}

/// Whose return brings the quorum back.
fn come_back(lost: &[&ShardItem]) -> String {
    let away = away(lost);
    match away[..] {
        [] => "its stopped replicas are running".to_owned(),
        [one] => format!("{one} is reachable"),
        _ => format!("enough of {} are reachable", one_of(&away, "and")),
    }
}

/// The voters that do not answer, by name.
fn away<'a>(lost: &[&'a ShardItem]) -> Vec<&'a str> {
    let replicas = lost.iter().flat_map(|shard| &shard.replicas);
    let away = replicas.filter(|replica| replica.voter && !replica.reachable).map(|replica| replica.node.as_str());
    away.collect::<BTreeSet<_>>().into_iter().collect()
}

/// With the error that the node which asks gets.
fn unreachable(node @ NodeItem { name, address, .. }: &NodeItem, nodes: &[NodeItem]) -> Finding {
    let link = nodes.iter().find(|here| here.here).and_then(|here| links::broken(here, node));
    let text = match link {
        Some(link) => format!("{name} is unreachable: {}", link.error),
        None => format!("{name} is unreachable"),
    };

    let repair = match link.map(|link| link.cause) {
        None | Some(LinkCause::NoAnswer) => format!("start it and let UDP pass to {address}"),
        Some(cause) => format!("start it; if it runs, {}", links::remedy(cause)),
    };
    let first = if is_one_of_pair(nodes, name) { ", join another full node, then" } else { "" };
    let remedy = format!("{repair}, or if it is permanently lost{first}: mailnode node remove {name}");
    Finding::new(Kind::NodeDown, Warning, name, text).remedy(remedy)
}

/// Nodes that are unreachable, come, go or are being upgraded.
fn membership(nodes: &[NodeItem], shards: &[ShardItem]) -> Vec<Finding> {
    let mut said = Vec::new();
    said.extend(nodes.iter().filter(|node| !node.reachable).map(|node| unreachable(node, nodes)));
    for node @ NodeItem { name, .. } in nodes {
        match node.standing {
            NodeStanding::Active => {}
            NodeStanding::Draining => {
                let detail = format!("{name} is draining: its leaderships move to other nodes");
                let remedy = format!("to return it to service: mailnode node undrain {name}");
                said.push(Finding::new(Kind::Draining, Notice, name, detail).remedy(remedy));
            }
            NodeStanding::Leaving => {
                let left = member_of(node, shards) as u64;
                let detail = format!("{name} is leaving: {} to move", count(left, "group", "groups"));
                let finding = Finding::new(Kind::Leaving, Notice, name, detail).counting(left);
                let remedy = "a witness leaves once every full node has its newest mail: start, replace or remove any \
                              that is unreachable; if no groups are left to move and the full nodes have caught up, \
                              stop the witness";
                said.push(if node.witness { finding.remedy(remedy) } else { finding });
            }
        }
    }
    let catching_up: Vec<u32> = shards
        .iter()
        .filter(|shard| shard.shard != 0 && shard.replicas.iter().any(|replica| !replica.voter))
        .map(|shard| shard.shard)
        .collect();
    if !catching_up.is_empty() {
        let mut parts = vec![format!("replicas are catching up on {}", groups(catching_up.iter().copied()))];
        parts.extend(nodes.iter().filter_map(|node| Some(copied(&node.name, node.copying?))));
        let detail = parts.join("; ");
        said.push(Finding::new(Kind::Learners, Notice, "", detail).counting(catching_up.len() as u64));
    }
    let releases: BTreeSet<&str> =
        nodes.iter().filter(|node| !node.version.is_empty()).map(|node| node.version.as_str()).collect();
    let newest = nodes.iter().map(|node| node.format).max().unwrap_or(0);
    let old: Vec<&str> = nodes.iter().filter(|node| node.format < newest).map(|node| node.name.as_str()).collect();
    let outdated = nodes.iter().filter(|node| is_outdated(node, nodes)).count() as u64;
    let mut upgrade = |detail: String| said.push(Finding::new(Kind::Upgrade, Notice, "", detail).counting(outdated));
    if !old.is_empty() {
        upgrade(format!(
            "not yet upgraded: {}; new features stay off until all nodes are upgraded",
            one_of(&old, "and")
        ));
    } else if releases.len() > 1 {
        let releases: Vec<&str> = releases.into_iter().collect();
        upgrade(format!("mixed releases: {}", one_of(&releases, "and")));
    }
    said
}

/// `d has copied 4.1 GiB of 9.3 GiB, about 3 minutes left`.
fn copied(name: &str, CopyProgress { copied_bytes, total_bytes, seconds_left }: CopyProgress) -> String {
    let left = match seconds_left {
        None => String::new(),
        Some(..=60) => ", under a minute left".to_owned(),
        Some(seconds @ ..7_200) => format!(", about {} minutes left", seconds.div_ceil(60)),
        Some(seconds) => format!(", about {} hours left", seconds.div_ceil(3_600)),
    };
    format!("{name} has copied {} of {}{left}", size_text(copied_bytes), size_text(total_bytes))
}

/// `a`, `a or b`, `a, b or c`.
pub fn one_of(names: &[&str], word: &str) -> String {
    match names {
        [] => "any node".to_owned(),
        [one] => (*one).to_owned(),
        [most @ .., last] => format!("{} {word} {last}", most.join(", ")),
    }
}

/// `shard 3`, `shards 1-4 and 7`, `the directory and shards 2, 5`; numbers in any order.
pub fn groups(numbers: impl Iterator<Item = u32>) -> String {
    let numbers: BTreeSet<u32> = numbers.collect();
    let shards = ranges(numbers.iter().copied().filter(|number| *number != 0));
    let plural = if numbers.iter().filter(|number| **number != 0).count() > 1 { "shards" } else { "shard" };
    match (numbers.contains(&0), shards.is_empty()) {
        (true, true) => "the directory".to_owned(),
        (true, false) => format!("the directory and {plural} {shards}"),
        (false, _) => format!("{plural} {shards}"),
    }
}

/// `1-4, 7` for ascending numbers.
pub fn ranges(numbers: impl Iterator<Item = u32>) -> String {
    let mut runs: Vec<(u32, u32)> = Vec::new();
    for number in numbers {
        match runs.last_mut() {
            Some((_, last)) if *last + 1 == number => *last = number,
            _ => runs.push((number, number)),
        }
    }
    let run = |(first, last): &(u32, u32)| if first == last { first.to_string() } else { format!("{first}-{last}") };
    runs.iter().map(run).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Nodes by name; those in lower case answer.
    fn nodes(names: &str) -> Vec<NodeItem> {
        let node = |name: char| NodeItem {
            name: name.to_lowercase().collect(),
            reachable: name.is_lowercase(),
            ..NodeItem::default()
        };
        names.chars().map(node).collect()
    }

    /// Shards from 0 by the names of their voters; those in upper case do not answer.
    fn shards(voters: &[&str]) -> Vec<ShardItem> {
        let replica = |name: char| ReplicaItem {
            node: name.to_lowercase().collect(),
            voter: true,
            reachable: name.is_lowercase(),
            ..ReplicaItem::default()
        };
        let shard = |(number, voters): (usize, &&str)| ShardItem {
            shard: u32::try_from(number).unwrap(),
            leader: Some("a".to_owned()),
            term: 1,
            replicas: voters.chars().map(replica).collect(),
        };
        voters.iter().enumerate().map(shard).collect()
    }

    fn outlook(nodes: &[NodeItem], shards: &[ShardItem]) -> Vec<String> {
        let members = membership(nodes, shards).into_iter().map(|finding| finding.text);
        super::outlook(nodes, shards).into_iter().chain(members).collect()
    }

    fn first(names: &str, voters: &[&str]) -> String {
        outlook(&nodes(names), &shards(voters)).remove(0)
    }

    #[test]
    fn every_size_of_cluster_says_what_it_can_lose() {
        assert_eq!(
            outlook(&nodes("a"), &shards(&["a", "a"])),
            ["1 node: no redundancy; losing its disk loses all mail"]
        );
        assert_eq!(outlook(&nodes("ab"), &shards(&["ab", "ab"])), ["2 nodes: losing either stops writes"]);
        assert_eq!(outlook(&nodes("abc"), &shards(&["abc", "abc"])), ["can lose any 1 node"]);
        assert_eq!(first("abcde", &["abcde", "abc", "bcd"]), "can lose any 1 node");
        assert_eq!(first("abcde", &["abcde", "abcde"]), "can lose any 2 nodes");
    }

    #[test]
    fn with_a_node_away_it_says_whose_loss_would_stop_what() {
        assert_eq!(first("abC", &["abC", "abC"]), "cannot lose a or b now: that would stop writes");
        assert_eq!(first("abcD", &["abc", "abc", "abD"]), "cannot lose a or b now: that would stop writes on shard 2");
        assert_eq!(first("ab", &["ab", "a"]), "cannot lose a or b now: that would stop writes");
        assert!(outlook(&nodes("abC"), &shards(&["abC"])).contains(&"c is unreachable".to_owned()));
    }

    #[test]
    fn a_lost_quorum_is_said_first_and_who_must_come_back() {
        assert_eq!(
            first("abC", &["abC", "abC", "abC", "aC"]),
            "quorum lost on shard 3: writes are blocked until c is reachable again"
        );
        let said = outlook(&nodes("aBC"), &shards(&["aBC"]));
        assert!(said[1].starts_with("start mailnode on b and c, then check: mailnode status"), "{said:?}");
        assert_eq!(
            first("aBC", &["aBC", "aBC", "aBC"]),
            "quorum lost on the directory and shards 1-2: writes are blocked until enough of b and c are reachable again"
        );
    }

    #[test]
    fn warnings_follow() {
        let mut nodes = nodes("abc");
        nodes[0].version = "0.1.0".into();
        nodes[1].version = "0.2.0".into();
        nodes[1].copying = Some(CopyProgress { copied_bytes: 1 << 29, total_bytes: 2 << 30, seconds_left: Some(170) });
        nodes[2].standing = NodeStanding::Leaving;
        let mut shards = shards(&["abc", "abc", "abc"]);
        shards[2].replicas[1].voter = false;
        shards[1].leader = None;
        assert_eq!(
            outlook(&nodes, &shards),
            [
                "no leader on shard 1: writes are blocked until one is elected",
                "cannot lose a or c now: that would stop writes on shard 2",
                "c is leaving: 3 groups to move",
                "replicas are catching up on shard 2; b has copied 512 MiB of 2 GiB, about 3 minutes left",
                "mixed releases: 0.1.0 and 0.2.0",
            ]
        );
    }

    #[test]
    fn nodes_that_are_left_to_upgrade_are_named_by_their_format() {
        let mut nodes = nodes("abc");
        nodes[1].format = 4;
        let said = outlook(&nodes, &shards(&["abc"]));
        assert_eq!(
            said,
            ["can lose any 1 node", "not yet upgraded: a and c; new features stay off until all nodes are upgraded"]
        );
    }

    #[test]
    fn a_replica_that_has_stopped_is_no_reserve() {
        let mut shards = shards(&["abc", "abc", "abc"]);
        shards[2].replicas[1].stopped = true;
        let said = outlook(&nodes("abc"), &shards);
        assert_eq!(said, ["cannot lose a or c now: that would stop writes on shard 2"]);
        shards[2].replicas[0].stopped = true;
        let said = outlook(&nodes("abc"), &shards);
        assert_eq!(said, ["quorum lost on shard 2: writes are blocked until its stopped replicas are running again"]);
    }

    #[test]
    fn a_replica_that_answers_but_could_not_commit_is_no_reserve() {
        use ReplicaObstacle::{Behind, CutOff, Disk, OldData};
        for obstacle in [Behind, OldData, Disk, CutOff] {
            let mut shards = shards(&["abc", "abc"]);
            shards[1].replicas[2].obstacle = Some(obstacle);
            let health = health(&nodes("abc"), &shards);
            assert_eq!(health.text, "cannot lose a or b now: that would stop writes on shard 1");
            assert_eq!(health.state, HealthState::Degraded);
            assert_eq!(["a", "b", "c"].map(|name| health.may_lose(name)), [false, false, true]);
        }
    }

    #[test]
    fn a_majority_that_has_to_catch_up_is_no_lost_quorum() {
        let mut shards = shards(&["aBc", "aBc"]);
        shards[1].replicas[2].obstacle = Some(ReplicaObstacle::Behind);
        let health = health(&nodes("aBc"), &shards);
        assert_eq!(health.text, "writes may be delayed or rejected on shard 1: b is unreachable, c is catching up");
        assert_eq!((health.state, health.may_lose("c")), (HealthState::Stalled, false));
        let kinds = Vec::from_iter(findings(&nodes("aBc"), &shards).iter().map(|finding| finding.kind));
        assert_eq!(kinds, [Kind::Stalled, Kind::Lag, Kind::NodeDown]);
    }

    #[test]
    fn numbers_are_told_as_ranges() {
        assert_eq!(ranges([1, 2, 3, 7, 9, 10].into_iter()), "1-3, 7, 9-10");
        assert_eq!(groups([5].into_iter()), "shard 5");
        assert_eq!(groups([0].into_iter()), "the directory");
    }
}
