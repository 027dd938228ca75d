//! A credential is revoked on one node: every connection, stream and token that came from it ends on all three, with the reason, and
//! the others stay (I18). The clients are in `credentials_are_revoked.py`.

use serde_json::{Map, Value, json};
use std::time::Duration;
use tests::cluster::{Cluster, PASSWORD, Shape};
use tests::node::binary;
use tests::programs::{Program, require};

#[test]
#[ignore = "needs python3"]
fn what_came_from_a_credential_ends_with_it_on_all_nodes() {
    require(&["python3"]);
    let mut cluster = Cluster::first(Shape { relays: false });
    while cluster.size() < 3 {
        cluster.grow();
    }
    cluster.wait_whole();
    let describe = |node| {
        let port = |service: &str| (service.to_owned(), json!(cluster.address(node, service).port()));
        let services = ["imaps", "pop3s", "submissions", "managesieve", "https"];
        let ports: Map<String, Value> = services.into_iter().map(port).collect();
        json!({ "host": cluster.address(node, "https").ip().to_string(), "ports": ports, "data": cluster.data(node) })
    };
    let place = json!({ "binary": binary(), "password": PASSWORD, "nodes": ([0, 1, 2].map(describe)) });
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/three_nodes/credentials_are_revoked.py");
    let home = tempfile::tempdir().unwrap();
    let python = Program::new("python3", home.path()).args([script, place.to_string().as_str()]);
    let said = python.patience(Duration::from_secs(600)).run().ok();
    assert!(said.ends_with("done\n"), "{said}");
    for node in 0..3 {
        assert!(cluster.log(node).contains("revoked: The password was changed"));
    }
    cluster.finish();
}
