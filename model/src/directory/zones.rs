//! Zones: the sites whose nodes may fail together. They are setting rows, which apply never reads.

use super::{registry, view};
use crate::format::Feature;
use crate::ids::NodeId;
use crate::limits::ZONE_NAME_BYTES_MAX;
use crate::txn::{Read, ReadError};
use std::collections::{BTreeMap, BTreeSet};

/// The zones of a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Zones {
    /// The zone of each node that has one, removed nodes included.
    pub names: BTreeMap<NodeId, String>,
    /// The setting `leader-zone`.
    pub preferred: Option<String>,
}

/// What a node may fail with.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Zone<'a> {
    /// The nodes that were given this name.
    Named(&'a str),
    /// A node without a zone.
    Own(NodeId),
}

impl Zones {
    /// Empty while a node may run an earlier release, which would choose other voters and leaders.
    pub fn read(from: &dyn Read) -> Result<Zones, ReadError> {
        if !view::supports(from, Feature::Zones)? {
            return Ok(Zones::default());
        }
        let rows = registry::NODE_ZONE.all(from)?.into_iter();
        let names = rows.filter_map(|(node, name)| Some((NodeId(node.parse().ok()?), name))).collect();
        Ok(Zones { names, preferred: view::setting(from, &registry::LEADER_ZONE)? })
    }

    /// The zone that a node was given.
    pub fn name(&self, node: NodeId) -> Option<&str> {
        self.names.get(&node).map(String::as_str)
    }

    /// The zone of any node.
    pub fn of(&self, node: NodeId) -> Zone<'_> {
        self.name(node).map_or(Zone::Own(node), Zone::Named)
    }

    /// Whether a node is in the zone of `leader-zone`.
    pub fn is_preferred(&self, node: NodeId) -> bool {
        self.preferred.is_some() && self.name(node) == self.preferred.as_deref()
    }

    /// In how many zones these nodes are.
    pub fn count(&self, nodes: impl Iterator<Item = NodeId>) -> usize {
        nodes.map(|node| self.of(node)).collect::<BTreeSet<_>>().len()
    }
}

/// A zone's name as it is stored: in lower case, so that two spellings do not pass for two sites.
///
/// # Errors
/// What is expected.
pub fn parse_name(text: &str) -> Result<String, String> {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
    if is_plain && (1..=ZONE_NAME_BYTES_MAX).contains(&text.len()) {
        Ok(text.to_ascii_lowercase())
    } else {
        Err(format!("expected 1 to {ZONE_NAME_BYTES_MAX} letters, digits, hyphens, underscores or dots"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_without_a_zone_shares_none_and_is_never_preferred() {
        let mut zones = Zones { names: [1, 2].map(|node| (NodeId(node), "a".to_owned())).into(), preferred: None };
        assert_eq!(zones.count((1..=4).map(NodeId)), 3);
        assert_eq!([1, 3].map(|node| zones.is_preferred(NodeId(node))), [false, false]);
        zones.preferred = Some("a".to_owned());
        assert_eq!([1, 3].map(|node| zones.is_preferred(NodeId(node))), [true, false]);
    }

    #[test]
    fn zone_names_are_plain_and_in_lower_case() {
        assert_eq!(parse_name("EU-west_1.a").as_deref(), Ok("eu-west_1.a"));
        for wrong in ["", "a b", "zürich", "a".repeat(ZONE_NAME_BYTES_MAX + 1).as_str()] {
            assert!(parse_name(wrong).is_err(), "{wrong}");
        }
    }
}
