//! Backup, restore and undelete beside a witness, which has the bodies of only some of the mail.

use super::{A, ANN, B, WITNESS, deliver, fetch, has_all, json, served, start, wait_released};
use clients::imap::Imap;
use std::fs;
use tests::cluster::{Cluster, PASSWORD, PATIENCE};
use tests::node::{Node, command};

fn expunge_all(cluster: &Cluster, node: usize) {
    let mut imap = cluster.imap(node, ANN).unwrap();
    for command in ["SELECT INBOX", "STORE 1:* +FLAGS.SILENT (\\Deleted)", "CLOSE"] {
        imap.ok(command).unwrap();
    }
    assert_eq!(cluster.count(node, ANN, "INBOX").unwrap(), 0);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn released_and_held_mail_returns_by_undelete_and_from_the_backup() {
    let home = tempfile::tempdir().unwrap();
    let [target, key, new] = ["target", "key", "new"].map(|name| home.path().join(name).to_str().unwrap().to_owned());
    fs::write(&key, "a key for tests, long enough to be accepted").unwrap();
    let mut cluster = start(&["--search-index", "false"]);
    let mut letters = deliver(&cluster, A, "released");
    wait_released(&cluster, WITNESS);
    let set = cluster.cli(A, &["backup", "set", &target, "--key-file", &key]);
    assert!(set.status.success(), "{set:?}");
    cluster.kill(B);
    letters.extend(deliver(&cluster, A, "held"));
    let count = served(&cluster, A, &letters).len();
    let moment = cluster.wait_for("a backup", PATIENCE, || {
        let saved: serde_json::Value =
            serde_json::from_slice(&cluster.cli(A, &["backup", "now", "--json"]).stdout).ok()?;
        saved["until"].as_str().map(str::to_owned)
    });

    // B learns of the held mail only after its deletion, and from the witness.
    expunge_all(&cluster, A);
    cluster.kill(A);
    cluster.restart(B);
    cluster.wait_until("the mail is undeleted", PATIENCE, || cluster.cli(B, &["undelete", ANN]).status.success());
    assert_eq!(served(&cluster, B, &letters).len(), count);
    cluster.restart(A);
    cluster.wait_whole();

    expunge_all(&cluster, B);
    json(&cluster, B, &["undelete", ANN, "--purge", "--yes"]);
    assert_eq!(json(&cluster, B, &["restore", &target, "--account", ANN, "--at", &moment])["messages"], count);
    assert!(served(&cluster, A, &letters) == served(&cluster, B, &letters));
    wait_released(&cluster, WITNESS);
    cluster.finish();

    let restore = ["restore", &target, "--key-file", &key, "--at", &moment, "--data", &new];
    let restored = command().args(restore).output().unwrap();
    assert!(restored.status.success(), "{restored:?}");
    let node = Node::start(new.as_ref()).unwrap();
    let mut imap = Imap::connect_patiently(node.address("imap"), PATIENCE).unwrap();
    imap.login(ANN, PASSWORD).unwrap();
    assert!(has_all(&fetch(&mut imap).unwrap(), &letters));
}
