//! Nodes that are no reserve: `node drain` waits for them, and `status` and alerts name them.

use super::{Webhook, cli, configure, wait_for_events};
use std::io::{BufRead, BufReader};
use std::process::Stdio;
use tests::cluster::{Cluster, PATIENCE, Shape, wait_until};
use tests::disk::Disk;
use tests::node::{Node, command};
use tests::scrape::Scrape;

#[test]
#[ignore = "long: .ci/full processes"]
fn a_drain_waits_until_the_others_could_commit() {
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    cluster.kill(2);
    let mut drain = command();
    drain.args(["node", "drain", "n2", "--wait", "--yes", "--data"]).arg(cluster.data(0));
    let mut drain = drain.stderr(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(drain.stderr.take().unwrap()).lines().map(Result::unwrap);
    let warning = lines.next().unwrap();
    assert!(warning.starts_with("warning: stopping n2 now") && warning.contains("n3 is unreachable"), "{warning}");
    assert!(lines.any(|line| line.starts_with("stopping n2 now")), "it waits although n2 leads nothing");
    cluster.restart(2);
    cluster.wait_until("the drain ends", PATIENCE, || drain.try_wait().unwrap().is_some());
    assert!(drain.wait().unwrap().success());
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_single_node_reports_its_own_hung_disk() {
    let disk = Disk::mount(256);
    let node = Node::start(&disk.data()).unwrap();
    let webhook = Webhook::start();
    configure(&node, &webhook, "1s");
    let frozen = disk.freeze();
    wait_for_events(&webhook, &["writes-blocked"], &["begin"]);
    for shown in [cli(&node, "status", 0), cli(&node, "doctor", 1)] {
        assert!(shown.contains("the disk of mail is hung") && shown.contains("not accepting mail"), "{shown}");
    }
    let scrape = Scrape::fetch(node.address("metrics")).unwrap();
    assert_eq!(scrape.value("mailnode_disk_fault{fault=\"hung\"}"), Some(1.0));
    assert_eq!(scrape.value("mailnode_ready"), Some(0.0));
    drop(frozen);
    wait_for_events(&webhook, &["writes-blocked"], &["begin", "end"]);
    wait_until("it accepts mail", PATIENCE, || !cli(&node, "status", 0).contains("not accepting mail"));
}
