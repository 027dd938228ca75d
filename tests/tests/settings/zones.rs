//! A node's zone from the flag and from the command, and the setting `leader-zone`.

use super::{assert_has, json, listed, run};
use serde_json::json;
use std::path::Path;
use std::time::Duration;
use tests::cluster::wait_until;
use tests::node::Node;

fn start(data: &Path, flags: &[&str]) -> Node {
    Node::start_with(data, &[&["--name", "one"][..], flags].concat()).unwrap()
}

#[test]
fn the_flag_sets_the_zone_at_each_start_and_without_it_the_zone_stays() {
    let folder = tempfile::tempdir().unwrap();
    let data = folder.path().join("data");
    let zone = |node: &Node| json(node, "node list")[0]["zone"].clone();
    let node = start(&data, &[]);
    assert_eq!(json(&node, "status")["zones"], json!([]));
    assert!(!node.cli(&["node", "zone", "one", "two words"]).status.success());
    run(&node, "node zone one Paris");
    run(&node, "settings set leader-zone Berlin");
    assert_eq!(listed(&node, "leader-zone")["value"], json!(["berlin"]));
    node.stop();

    let node = start(&data, &[]);
    assert_eq!(zone(&node), "paris");
    let status = run(&node, "status");
    assert_has(&status, "cannot lose zone paris");
    assert_has(&status, "no node is in the leader-zone berlin");
    node.stop();

    let node = start(&data, &["--zone", "berlin"]);
    wait_until("the zone of the flag", Duration::from_secs(10), || zone(&node) == "berlin");
    run(&node, "node zone one --off");
    assert_eq!(zone(&node), json!(null));
}
