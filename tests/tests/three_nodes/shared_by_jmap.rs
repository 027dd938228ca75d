//! Rights in JMAP and on the HTTP routes, with the owner on one node and the guests on another. The tables are in
//! `shared_by_jmap.py`.

use serde_json::json;
use std::time::Duration;
use tests::cluster::{Cluster, PASSWORD};
use tests::node::binary;
use tests::programs::{Program, require};

#[test]
#[ignore = "needs python3"]
fn every_method_and_route_obeys_the_acl() {
    require(&["python3"]);
    let cluster = Cluster::start(3);
    let describe = |node| json!({ "https": cluster.address(node, "https"), "imaps": cluster.address(node, "imaps") });
    let nodes = [0, 1].map(describe);
    let place = json!({ "binary": binary(), "data": cluster.data(0), "password": PASSWORD, "nodes": nodes });
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/three_nodes/shared_by_jmap.py");
    let home = tempfile::tempdir().unwrap();
    let python = Program::new("python3", home.path()).args([script, place.to_string().as_str()]);
    let said = python.patience(Duration::from_secs(600)).run().ok();
    assert!(said.ends_with("done\n"), "{said}");
    cluster.finish();
}
