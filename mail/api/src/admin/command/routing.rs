//! The routing table. Changes are changes of the setting `route`.

use super::prelude::*;

commands! { Routing:
    /// Without a quorum, from this node's copy.
    "route/list" RouteList -> "route/table" RouteTable {
        text: "route list",
        rights: admins(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Adds all rules, or none. One that conflicts with a stored rule needs `replace`, and one that would end queued
    /// mail needs `confirmed`.
    "route/add" RouteAdd {
        rules: Vec<String>, replace: bool, #[serde(default)] confirmed: bool,
    } -> "settings/changed" SettingsOutcome {
        text: format!("route add{}{}", masked(rules), flag("replace", *replace)),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Each item is a rule, or the part before its `=`.
    "route/remove" RouteRemove {
        rules: Vec<String>, #[serde(default)] confirmed: bool,
    } -> "settings/changed" SettingsOutcome {
        text: format!("route remove{}", masked(rules)),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Connects to no other server. Without `from`, the sender is the null sender.
    "route/explain" RouteExplain { address: String, from: Option<String> } -> "route/explanation" RouteExplanation {
        text: format!("route explain {address}{}", option("from", from.as_ref())),
        rights: admins(), effect: Reads, risk: Harmless, redact: nothing,
    }
}

fn masked(rules: &[String]) -> String {
    words(&Vec::from_iter(rules.iter().map(|rule| masked_rule(rule))))
}
