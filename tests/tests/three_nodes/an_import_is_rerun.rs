//! An import is run again on another node, after its user has moved mail and the first node is gone.

use serde_json::Value;
use std::fs;
use tests::cluster::{Cluster, PATIENCE, Shape};
use tests::dovecot::served;

const USER: &str = "ann@example.org";

#[test]
#[ignore = "long: .ci/full processes"]
fn another_node_neither_copies_moved_or_deleted_mail_again_nor_leaves_a_truncated_copy() {
    let mut cluster = Cluster::start_with(3, Shape { relays: false }, &[]);
    cluster.add_account(USER);
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("inbox");
    let write = |text: &str| fs::write(&path, format!("From a Sun Dec 20 19:01:02 2026\nSubject: moved\n\n{text}\n\n"));
    write("text").unwrap();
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
    write("text\nmore").unwrap();
    assert_eq!(import(&cluster, 2), [1, 0]);
    let mail = served(&mut cluster.imap(2, USER).unwrap());
    assert_eq!(mail.values().map(Vec::len).sum::<usize>(), 1);
    assert!(mail["Done"][0].bytes.ends_with(b"more\r\n"));
    cluster.kill(0);
    let is_accepted = || cluster.deliver(1, USER, "later").is_ok_and(|reply| reply.code == 250);
    cluster.wait_until("the message is accepted", PATIENCE, is_accepted);
    assert_eq!(import(&cluster, 1), [0, 1]);

    let mut imap = cluster.imap(1, USER).unwrap();
    for command in ["SELECT Done", "STORE 1 +FLAGS (\\Deleted)", "EXPUNGE"] {
        imap.ok(command).unwrap();
    }
    assert_eq!(import(&cluster, 1), [0, 1], "only another node has copied these bytes");
}
