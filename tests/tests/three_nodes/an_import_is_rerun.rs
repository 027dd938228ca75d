//! An import is run again on another node, after its user has moved mail and the first node is gone.

use serde_json::Value;
use std::fs;
use tests::cluster::{Cluster, PATIENCE, Shape};

const USER: &str = "ann@example.org";

#[test]
fn moved_mail_is_not_copied_again_by_another_node() {
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    cluster.add_account(USER);
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("inbox");
    fs::write(&path, "From a Sun Dec 20 19:01:02 2026\nSubject: moved\n\ntext\n\n").unwrap();
    let import = |cluster: &Cluster, node: usize| {
        let output = cluster.node(node).cli(&["import", "mbox", USER, path.to_str().unwrap(), "--json"]);
        let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
        ["copied", "already_there"].map(|name| report[name].as_u64().unwrap())
    };
    assert_eq!(import(&cluster, 0), [1, 0]);
    let mut imap = cluster.imap(1, USER).unwrap();
    for command in ["CREATE Done", "SELECT INBOX", "MOVE 1 Done"] {
        imap.ok(command).unwrap();
    }
    assert_eq!(import(&cluster, 1), [0, 1]);
    cluster.kill(0);
    let is_accepted = || cluster.deliver(1, USER, "later").is_ok_and(|reply| reply.code == 250);
    cluster.wait_until("the message is accepted", PATIENCE, is_accepted);
    assert_eq!(import(&cluster, 1), [0, 1]);
}
