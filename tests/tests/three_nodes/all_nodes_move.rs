//! Every node comes back at another address, so that none finds another: an operator names the new ones to one node.

use tests::cluster::{Cluster, PATIENCE, Shape};

const USER: &str = "ann@example.org";

#[test]
#[ignore = "long: .ci/full processes"]
fn one_node_that_is_given_the_new_addresses_brings_the_cluster_back() {
    let mut cluster = Cluster::first(Shape { relays: false });
    while cluster.size() < 3 {
        cluster.grow();
    }
    cluster.wait_whole();
    cluster.add_account(USER);
    (0..3).for_each(|node| cluster.kill(node));
    (0..3).for_each(|node| cluster.move_cluster_port(node));
    (0..3).for_each(|node| cluster.spawn(node, &[]));
    (0..3).for_each(|node| cluster.ready(node));
    let is_taken = cluster.deliver(0, USER, "too early").is_ok_and(|reply| reply.code == 250);
    assert!(!is_taken, "a node alone has no quorum");
    let nowhere = cluster.cli(0, &["node", "address", "n2", "127.0.0.1:9"]);
    let refused = String::from_utf8_lossy(&nowhere.stderr).into_owned();
    assert!(nowhere.status.code() == Some(4) && refused.contains("n2 was not found at 127.0.0.1:9"), "{refused}");
    for node in [1, 2] {
        let found = cluster.cli(0, &["node", "address", cluster.name(node), &cluster.advertised(node).to_string()]);
        assert!(found.status.success(), "{}", String::from_utf8_lossy(&found.stderr));
    }
    cluster.wait_whole();
    // The directory lists the new addresses: any two find each other after a restart.
    cluster.kill(0);
    cluster.kill(1);
    cluster.restart(1);
    cluster.wait_until("two nodes take mail", PATIENCE, || {
        cluster.deliver(1, USER, "taken").is_ok_and(|reply| reply.code == 250)
    });
    cluster.restart(0);
    cluster.wait_whole();
    cluster.finish();
}
