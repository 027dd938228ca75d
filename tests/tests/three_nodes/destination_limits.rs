//! Nodes share the connections that a destination gets, and those that all may open together.
//!
//! It answers before the others are sent: a destination that has not answered gets one connection of each node.

use tests::cluster::{Cluster, PATIENCE, Shape};
use tests::sink::Sink;

#[test]
#[ignore = "long: .ci/full processes"]
fn two_nodes_open_no_more_connections_than_one_destination_may_have() {
    two_nodes_share_four_connections(str::to_owned);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn two_nodes_open_no_more_connections_than_all_sources_may_have() {
    two_nodes_share_four_connections(|_| "source:all".to_owned());
}

/// `limited` gives the name of what is limited, from that of the relay.
fn two_nodes_share_four_connections(limited: fn(&str) -> String) {
    let sink = Sink::start().unwrap();
    let relay = sink.address.to_string();
    let mut cluster = Cluster::first(Shape { relays: false });
    cluster.kill(0);
    cluster.spawn(0, &["--relay", &relay]);
    cluster.ready(0);
    let (host, token) = cluster.invitation();
    let second = cluster.add_member();
    cluster.spawn(second, &["--join", &host, "--token", &token, "--relay", &relay]);
    cluster.ready(second);
    cluster.wait_whole();
    // A node without a shard to lead sends nothing.
    cluster.wait_until("both lead shards", PATIENCE, || {
        cluster.view(0).is_some_and(|view| [0, second].iter().all(|node| view.led_by(cluster.name(*node)) > 1))
    });
    let done = |arguments: &[&str]| assert!(cluster.cli(0, arguments).status.success(), "{arguments:?}");
    done(&["queue", "limit", "default", "--connections", "10"]);
    done(&["queue", "limit", &limited(&relay), "--connections", "4"]);
    done(&["alias", "add", "out@example.org", "bob@example.net"]);
    let send = |node| assert_eq!(cluster.deliver(node, "out@example.org", "to elsewhere").unwrap().code, 250);
    [0, second].into_iter().for_each(send);
    cluster.wait_until("it answers both nodes", PATIENCE, || sink.counts().taken == 2);
    sink.close();
    (0..60).for_each(|number| send(number % 2));
    cluster.wait_until("both nodes use their part", PATIENCE, || sink.counts().connections >= 4);
    sink.open();
    cluster.wait_until("all messages arrive", PATIENCE, || sink.counts().taken == 62);
    assert_eq!(sink.counts().connections_most, 4);
    cluster.finish();
}
