//! Which replicas of a group vote. Pure: every node with the same rows gets the same result.

use faults::Fault;
use model::directory::row::{GroupRow, NodeRow, ReplicaPlace};
use model::directory::zones::Zones;
use model::{GroupId, NodeId};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum of voters of the directory; the other nodes' replicas are learners.
const DIRECTORY_VOTERS: usize = 5;
/// With so many zones, one voter in each outlives any of them.
const ZONES_FOR_FAILURE: usize = 3;

/// The voters among the replicas of a group's row.
pub fn voters(
    group: GroupId,
    row: &GroupRow,
    nodes: &BTreeMap<NodeId, NodeRow>,
    zones: &Zones,
    witnesses: &BTreeSet<NodeId>,
) -> BTreeSet<u64> {
    let staying = row.replicas.iter().filter(|place| nodes.get(&place.node).is_some_and(NodeRow::stays));
    let chosen =
        if group.is_directory() { directory_voters(staying.copied().collect(), zones, witnesses) } else { Vec::new() };
    // Leaving full nodes vote until a staying one has a replica: a witness alone would never place that replica.
    let is_full = |place: &ReplicaPlace| !witnesses.contains(&place.node);
    let has_full = chosen.iter().any(is_full);
    let votes = |place: &&ReplicaPlace| chosen.is_empty() || chosen.contains(place) || (!has_full && is_full(place));
    row.replicas.iter().filter(votes).map(|place| place.replica).collect()
}

/// Keeps one witness: the oldest of those that share their zone with the fewest full nodes.
fn keep_one_witness(places: &mut Vec<ReplicaPlace>, zones: &Zones, witnesses: &BTreeSet<NodeId>) {
    let full = Vec::from_iter(places.iter().map(|place| place.node).filter(|node| !witnesses.contains(node)));
    let beside = |node: NodeId| full.iter().filter(|other| zones.of(**other) == zones.of(node)).count();
    let candidates = places.iter().filter(|place| witnesses.contains(&place.node));
    let kept = candidates.min_by_key(|place| (beside(place.node), place.replica)).map(|place| place.node);
    places.retain(|place| !witnesses.contains(&place.node) || Some(place.node) == kept);
}

/// The zones take turns, each with its oldest replica first. Full nodes come before the witness.
fn directory_voters(mut places: Vec<ReplicaPlace>, zones: &Zones, witnesses: &BTreeSet<NodeId>) -> Vec<ReplicaPlace> {
    keep_one_witness(&mut places, zones, witnesses);
    let order = |place: &ReplicaPlace| (witnesses.contains(&place.node), place.replica);
    let count = match places.len() {
        // Two voters lose no acknowledged entry when one of them is lost.
        few @ 0..=2 => few,
        many => (many - 1 + many % 2).min(DIRECTORY_VOTERS),
    };
    let all = places.clone();
    let turn = |place: &ReplicaPlace| {
        all.iter().filter(|other| order(other) < order(place) && zones.of(other.node) == zones.of(place.node)).count()
    };
    places.sort_by_cached_key(|place| {
        (turn(place), witnesses.contains(&place.node), !zones.is_preferred(place.node), place.replica)
    });
    places.truncate(count);
    // Five voters on 3 + 1 + 1 nodes would stop with the first zone; three do not.
    let has_majority_zone = places.iter().any(|place| turn(place) >= count / 2);
    let has_enough_zones = zones.count(places.iter().map(|place| place.node)) >= ZONES_FOR_FAILURE;
    if has_majority_zone && has_enough_zones && !faults::planted(Fault::ZoneHoldsMajority) {
        places.truncate(ZONES_FOR_FAILURE);
    }
    places
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The voters of nodes 1, 2, … in the zones of these letters; `-` is none, and a capital marks a witness.
    fn chosen(layout: &str, preferred: Option<&str>) -> Vec<u64> {
        let named = (1..).map(NodeId).zip(layout.chars()).filter(|(_, zone)| *zone != '-');
        let names = named.map(|(node, zone)| (node, zone.to_ascii_lowercase().to_string())).collect();
        let capitals = (1..).map(NodeId).zip(layout.chars()).filter(|(_, zone)| zone.is_ascii_uppercase());
        let witnesses = capitals.map(|(node, _)| node).collect();
        let zones = Zones { names, preferred: preferred.map(str::to_owned) };
        let places = (1..=layout.len() as u64).map(|id| ReplicaPlace { replica: id, node: NodeId(id) }).collect();
        let mut voters = Vec::from_iter(directory_voters(places, &zones, &witnesses).iter().map(|place| place.replica));
        voters.sort_unstable();
        voters
    }

    #[test]
    fn no_zone_is_a_majority_of_the_directory_where_that_is_possible() {
        assert_eq!(chosen("------", None), [1, 2, 3, 4, 5]);
        assert_eq!(chosen("aabc", None), [1, 3, 4]);
        assert_eq!(chosen("aabbc", None), [1, 2, 3, 4, 5]);
        assert_eq!(chosen("aaabc", None), [1, 4, 5]);
        assert_eq!(chosen("aaa--", None), [1, 4, 5]);
        assert_eq!(chosen("aaabbc", None), [1, 2, 4, 5, 6]);
        assert_eq!(chosen("aaabb", None), [1, 2, 3, 4, 5]);
    }

    #[test]
    fn one_witness_votes_where_it_adds_a_voter_or_a_zone() {
        assert_eq!(chosen("abC", None), [1, 2, 3]);
        assert_eq!(chosen("abCd", None), [1, 2, 4]);
        assert_eq!(chosen("abCa", None), [1, 2, 3]);
        assert_eq!(chosen("abCDE", None), [1, 2, 3]);
        assert_eq!(chosen("abAC", None), [1, 2, 4]);
        assert_eq!(chosen("aabbC", None), [1, 2, 3, 4, 5]);
    }

    #[test]
    fn the_preferred_zone_has_a_voter() {
        assert_eq!(chosen("abcd", Some("d")), [1, 2, 4]);
    }
}
