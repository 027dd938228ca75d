//! `trace` in the middle of a rolling upgrade. `tests/upgrade.sh OLD` runs it.

use super::{ANN, BOB, traced};
use std::env;
use tests::cluster::{Cluster, PATIENCE, Shape};
use tests::node::run_binary;

#[test]
#[ignore = "long: tests/upgrade.sh, with the binary of an earlier release"]
fn nodes_of_two_releases_answer_each_other() {
    run_binary(Some(env::var_os("MAILNODE_OLD_BINARY").expect("MAILNODE_OLD_BINARY names it").into()));
    let mut cluster = Cluster::start_with(2, Shape { relays: false }, &[]);
    cluster.add_account(ANN);
    run_binary(None);
    cluster.kill(1);
    cluster.restart(1);
    for (accepting, asked) in [(0, 1), (1, 0)] {
        let is_accepted = || cluster.deliver(accepting, ANN, "x").is_ok_and(|reply| reply.code == 250);
        cluster.wait_until("a message is accepted", PATIENCE, is_accepted);
        traced(cluster.node(asked), ANN, &[&format!("  {}  ", cluster.name(accepting))]);
    }
    assert!(cluster.deliver(1, BOB, "x").is_err());
    let trace = traced(cluster.node(1), BOB, &["refused at RCPT"]);
    traced(cluster.node(0), trace.lines().next().unwrap(), &["refused", BOB]);
    cluster.finish();
}
