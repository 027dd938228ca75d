//! A node is removed from the cluster: it says so and ends with an exit code of its own, also when it is started again,
//! with or without a fresh token. With an empty data directory the machine is a new node.

use std::fs;
use tests::cluster::{Cluster, PATIENCE, Shape};

/// Documented in `mailnode --help` and `docs/mailnode.service`.
const REMOVED: Option<i32> = Some(6);

fn assert_told(cluster: &mut Cluster, node: usize) {
    let (code, log) = cluster.ended(node);
    assert!(code == REMOVED && log.contains("removed from the cluster"), "{code:?}: {log}");
    assert!(log.contains("move that directory aside") && log.contains("mailnode token create"), "no next step: {log}");
}

fn secrets(cluster: &Cluster, node: usize) -> [bool; 4] {
    ["cluster/ca.key", "cluster/node.key", "tls/self-signed.key", "rows"]
        .map(|path| cluster.data(node).join(path).exists())
}

#[test]
#[ignore = "long: .ci/full processes"]
fn it_ends_and_its_machine_joins_as_a_new_node() {
    let mut cluster = Cluster::first(Shape { relays: false });
    while cluster.size() < 3 {
        cluster.grow();
    }
    cluster.wait_whole();
    let removed = cluster.cli(0, &["node", "remove", "n3", "--wait", "--yes"]);
    assert!(removed.status.success(), "{}", String::from_utf8_lossy(&removed.stderr));
    assert_eq!(cluster.names_of_members(0).unwrap(), ["n1", "n2"], "--wait returns when it is gone");
    assert_told(&mut cluster, 2);
    assert_eq!(secrets(&cluster, 2), [false; 4]);
    cluster.spawn(2, &[]);
    assert_told(&mut cluster, 2);
    let (host, token) = cluster.invitation();
    cluster.spawn(2, &["--join", &host, "--token", &token]);
    assert_told(&mut cluster, 2);
    assert_eq!(secrets(&cluster, 2), [false; 4], "a start creates no new ones");
    fs::remove_dir_all(cluster.data(2)).unwrap();
    cluster.spawn(2, &["--join", &host, "--token", &token]);
    cluster.ready(2);
    cluster.wait_whole();
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn it_can_wait_for_its_own_removal() {
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    let removed = cluster.cli(2, &["node", "remove", "n3", "--wait", "--yes"]);
    assert!(removed.status.success(), "{}", String::from_utf8_lossy(&removed.stderr));
    assert_told(&mut cluster, 2);
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn removing_a_healthy_one_while_another_is_down_says_what_margin_is_left() {
    let mut cluster = Cluster::start_with(4, Shape { relays: false }, &[]);
    cluster.kill(3);
    cluster.wait_until("n4 is missed", PATIENCE, || {
        String::from_utf8_lossy(&cluster.cli(0, &["node", "list"]).stdout).contains("unreachable")
    });
    let removed = cluster.cli(0, &["node", "remove", "n2", "--yes"]);
    let said = String::from_utf8_lossy(&removed.stderr);
    assert!(said.contains("n4 is unreachable") && said.contains("losing n1 or n3 would stop writes"), "{said}");
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn one_that_was_down_meanwhile_learns_it_when_it_comes_back() {
    let mut cluster = Cluster::first(Shape { relays: false });
    while cluster.size() < 3 {
        cluster.grow();
    }
    cluster.wait_whole();
    cluster.kill(2);
    assert!(cluster.cli(0, &["node", "remove", "n3", "--yes"]).status.success());
    cluster.wait_until("it is off the list", PATIENCE, || {
        cluster.names_of_members(0).is_some_and(|names| names == ["n1", "n2"])
    });
    cluster.spawn(2, &[]);
    assert_told(&mut cluster, 2);
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn nodes_that_a_recovery_expelled_keep_the_only_copy() {
    const USER: &str = "ann@example.org";
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    cluster.add_account(USER);
    cluster.kill(2);
    cluster.wait_until("two nodes take mail", PATIENCE, || {
        cluster.deliver(0, USER, "only here").is_ok_and(|reply| reply.code == 250)
    });
    cluster.kill(0);
    cluster.kill(1);
    assert!(cluster.cli(2, &["cluster", "recover", "--yes"]).status.success());
    cluster.restart(2);
    cluster.spawn(0, &[]);
    assert_told(&mut cluster, 0);
    assert!(cluster.log(0).contains("may hold the only copy"));
    assert_eq!(secrets(&cluster, 0), [true; 4]);
    cluster.kill(2);
    (0..2).for_each(|node| cluster.spawn(node, &[]));
    (0..2).for_each(|node| cluster.ready(node));
    cluster
        .wait_until("the message is there", PATIENCE, || cluster.count(0, USER, "INBOX").is_ok_and(|count| count == 1));
    cluster.finish();
}
