//! The cluster's settings from outside: the commands, and what clients and other hosts see after a change.

mod commands;
mod in_force;
mod zones;

use serde_json::Value;
use tests::node::Node;

/// The output of a command, given as one line, that must succeed.
fn run(node: &Node, line: &str) -> String {
    let output = node.cli(&Vec::from_iter(line.split(' ')));
    assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

fn json(node: &Node, line: &str) -> Value {
    serde_json::from_str(&run(node, &format!("{line} --json"))).unwrap()
}

fn listed(node: &Node, name: &str) -> Value {
    json(node, "settings list").as_array().unwrap().iter().find(|item| item["name"] == name).unwrap().clone()
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "{part:?} is not in: {text}");
}
