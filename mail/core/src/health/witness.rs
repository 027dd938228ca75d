//! What is special about a pair with a witness: a single live copy, and how long the witness's disk lasts. Pure.

use super::Level::{Critical, Notice, Warning};
use super::fault_tolerance::{groups, one_of};
use super::{Finding, Kind};
use cluster::WitnessReport;
use mail_api::admin::{NodeItem, NodeStanding, ReplicaItem, ReplicaObstacle, ShardItem};
use std::collections::BTreeSet;

/// The guide to witnesses.
pub const GUIDE: &str = "docs/guide/two-servers.md";

/// That shards with a replica on `witness` have fewer than two live copies of the mail that it has released.
/// `defers` says that new mail is deferred because of its disk.
pub(super) fn one_full_copy(
    witness: &NodeItem,
    report: Option<WitnessReport>,
    shards: &[ShardItem],
    defers: bool,
) -> Option<Finding> {
    let copies = |shard: &ShardItem| shard.replicas.iter().filter(|at| !at.witness && gap(at).is_none()).count();
    let is_here = |shard: &ShardItem| shard.replicas.iter().any(|at| at.witness && at.node == witness.name);
    let exposed = Vec::from_iter(shards.iter().filter(|shard| shard.shard != 0 && is_here(shard) && copies(shard) < 2));
    let fewest = exposed.iter().copied().map(copies).min()?;
    let full = exposed.iter().flat_map(|shard| &shard.replicas).filter(|at| !at.witness);
    let causes = BTreeSet::from_iter(full.filter_map(|at| Some(format!("{} {}", at.node, gap(at)?))));
    let place = groups(exposed.iter().map(|shard| shard.shard));
    let mut text = format!("older mail has {} live copy on {place}", if fewest == 0 { "no" } else { "one" });
    if !causes.is_empty() {
        text += &format!(", because {}", one_of(&Vec::from_iter(causes.iter().map(String::as_str)), "and"));
    }
    let name = &witness.name;
    if defers {
        text += &format!("; new mail is deferred, because the disk of the witness {name} is full");
    } else if let Some(report) = report {
        text += &format!("; the witness {name} holds {} MiB of newer mail, {}", report.held_bytes >> 20, room(report));
    }
    let level = if defers || fewest == 0 { Critical } else { Warning };
    let finding = Finding::new(Kind::OneFullCopy, level, name, text).counting(exposed.len() as u64);
    let enlarge = if defers { "enlarge that disk, or " } else { "" };
    Some(finding.remedy(format!("{enlarge}bring back or replace the full node; see {GUIDE}")))
}

/// Suggests a witness to a settled cluster of two nodes.
pub(super) fn hint(nodes: &[NodeItem]) -> Option<Finding> {
    let is_settled = |node: &NodeItem| !node.witness && node.reachable && node.standing == NodeStanding::Active;
    let text = "with a witness on a small third machine, either node could fail";
    (nodes.len() == 2 && nodes.iter().all(is_settled))
        .then(|| Finding::new(Kind::TwoNodes, Notice, "", text).remedy(format!("see {GUIDE}")))
}

/// Whether `name` is one of the last two full nodes beside a witness, and so cannot be removed.
pub fn is_one_of_pair(nodes: &[NodeItem], name: &str) -> bool {
    let staying = nodes.iter().filter(|node| node.standing != NodeStanding::Leaving);
    let (witnesses, full): (Vec<&NodeItem>, Vec<&NodeItem>) = staying.partition(|node| node.witness);
    !witnesses.is_empty() && full.len() <= 2 && full.iter().any(|node| node.name == name)
}

/// Why a full replica is no live copy of older mail. One that only lags has it.
fn gap(replica: &ReplicaItem) -> Option<&'static str> {
    match replica.obstacle {
        _ if !replica.reachable => Some("is unreachable"),
        _ if replica.stopped => Some("has replicas that are not running"),
        _ if !replica.voter => Some("is still receiving it"),
        Some(ReplicaObstacle::OldData) => Some("has old or diverged data"),
        _ => None,
    }
}

/// Rounds down, so that the disk lasts at least that long at the recent rate.
fn room(WitnessReport { free_bytes, bytes_per_day, .. }: WitnessReport) -> String {
    let lasts = match free_bytes.saturating_mul(24).checked_div(bytes_per_day) {
        None => return format!("and has room for {} MiB more", free_bytes >> 20),
        Some(0..2) => "less than 2 hours".to_owned(),
        Some(hours @ 2..48) => format!("about {hours} hours"),
        Some(hours @ 48..8_760) => format!("about {} days", hours / 24),
        Some(_) => "over a year".to_owned(),
    };
    format!("and its disk will last {lasts} ({} MiB)", free_bytes >> 20)
}

#[cfg(test)]
mod tests {
    use super::super::{fault_tolerance, zones};
    use super::*;

    /// Those in lower case answer; `w` is a witness.
    fn nodes(names: &str) -> Vec<NodeItem> {
        let node = |name: char| NodeItem {
            name: name.to_lowercase().collect(),
            reachable: name.is_lowercase(),
            witness: name.eq_ignore_ascii_case(&'w'),
            ..NodeItem::default()
        };
        names.chars().map(node).collect()
    }

    /// The directory and one shard, each with these voters.
    fn shards(names: &str) -> Vec<ShardItem> {
        let replica = |NodeItem { name, reachable, witness, .. }| ReplicaItem {
            node: name,
            voter: true,
            reachable,
            witness,
            ..ReplicaItem::default()
        };
        let replicas = Vec::from_iter(nodes(names).into_iter().map(replica));
        let shard = |shard| ShardItem { shard, leader: Some("a".to_owned()), term: 1, replicas: replicas.clone() };
        vec![shard(0), shard(1)]
    }

    fn report(free_mib: u64, mib_per_day: u64) -> WitnessReport {
        WitnessReport {
            held_bodies: 9,
            held_bytes: 5 << 20,
            free_bytes: free_mib << 20,
            bytes_per_day: mib_per_day << 20,
        }
    }

    #[test]
    fn a_full_node_that_is_away_leaves_one_live_copy() {
        let found = |names| one_full_copy(&nodes("w")[0], Some(report(900, 100)), &shards(names), false);
        assert_eq!(["abw", "abW", "aBc"].map(found), [None, None, None]);
        let finding = found("aBw").unwrap();
        let text = "older mail has one live copy on shard 1, because b is unreachable; the witness w holds 5 MiB of \
                    newer mail, and its disk will last about 9 days (900 MiB)";
        assert_eq!((finding.level, finding.text.as_str()), (Warning, text));
        assert_eq!(found("ABw").unwrap().level, Critical);
    }

    #[test]
    fn a_new_replica_is_no_copy_yet_but_a_lagging_one_is() {
        let mut shards = shards("abw");
        shards[1].replicas[1].obstacle = Some(ReplicaObstacle::Behind);
        assert_eq!(one_full_copy(&nodes("w")[0], None, &shards, false), None);
        shards[1].replicas[1].voter = false;
        let finding = one_full_copy(&nodes("w")[0], None, &shards, false).unwrap();
        assert!(finding.text.ends_with("b is still receiving it"));
    }

    #[test]
    fn mail_is_called_deferred_only_while_the_cluster_defers_it() {
        let found = |defers| one_full_copy(&nodes("w")[0], Some(report(0, 1)), &shards("aBw"), defers).unwrap();
        assert!(!found(false).text.contains("deferred"));
        let finding = found(true);
        assert!(finding.level == Critical && finding.text.contains("new mail is deferred"), "{finding:?}");
    }

    #[test]
    fn the_time_left_is_rounded_down_and_unknown_without_growth() {
        for (free, per_day, words) in [
            (7, 0, "room for 7 MiB"),
            (1, 24, "less than 2"),
            (47, 24, "47 hours"),
            (71, 24, "2 days"),
            (400, 1, "year"),
        ] {
            assert!(room(report(free, per_day)).contains(words), "{words}");
        }
    }

    #[test]
    fn only_a_settled_pair_gets_the_hint() {
        assert!(hint(&nodes("ab")).unwrap().detail().ends_with(GUIDE));
        assert_eq!(["a", "aB", "abc", "abw"].map(|names| hint(&nodes(names))), [None, None, None, None]);
    }

    #[test]
    fn a_pair_can_lose_any_node_unless_its_witness_lags() {
        let mut shards = shards("abw");
        assert_eq!(fault_tolerance::outlook(&nodes("abw"), &shards), ["can lose any 1 node"]);
        shards[1].replicas[2].obstacle = Some(ReplicaObstacle::Behind);
        assert_eq!(fault_tolerance::health(&nodes("abw"), &shards).critical, ["a", "b"]);
    }

    #[test]
    fn a_zone_with_both_full_copies_may_not_fail() {
        let mut nodes = nodes("abw");
        nodes[..2].iter_mut().for_each(|node| node.zone = Some("main".to_owned()));
        let said = zones::outlook(&zones::judge(&nodes, &shards("abw")));
        assert_eq!(said, ["cannot lose zone main: it has all full copies of shard 1"]);
    }

    #[test]
    fn the_advice_fits_the_role() {
        let remedy = |here: usize, names| {
            let mut nodes = nodes(names);
            nodes[here].here = true;
            fault_tolerance::findings(&nodes, &shards(names)).remove(0).detail()
        };
        assert!(remedy(0, "aBW").contains("cluster recover"));
        assert!(!remedy(2, "ABw").contains("cluster recover"));
        let down = fault_tolerance::findings(&nodes("aBw"), &shards("aBw")).pop().unwrap();
        assert!(down.detail().contains("join another full node"), "{down:?}");
    }

    #[test]
    fn removals_know_the_pair() {
        assert_eq!(["a", "w"].map(|name| is_one_of_pair(&nodes("abw"), name)), [true, false]);
        assert_eq!(["ab", "abcw"].map(|names| is_one_of_pair(&nodes(names), "a")), [false, false]);
    }
}
