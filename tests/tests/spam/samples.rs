//! Every node has the same model, whether it followed the samples, joined later, restarted or was restored.

use super::{ANN, BOB, SENDER, Site, message};
use serde_json::Value;
use std::fs;
use tests::cluster::{Cluster, PATIENCE, Shape};
use tests::node::{Node, command};

const SPAM: &str = "cheap pills casino bonus winner claim your prize";
const HAM: &str = "minutes agenda meeting budget review draft attached";

fn run(node: &Node, arguments: &[&str]) -> String {
    let output = node.cli(arguments);
    assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// Teaches `count` new messages of each label.
fn teach(node: &Node, account: &str, count: usize) {
    let file = tempfile::NamedTempFile::new().unwrap();
    for (label, text) in [("--spam", SPAM), ("--ham", HAM)] {
        let entry =
            |number| format!("From a Mon Dec  7 10:00:00 2026\n{}\n", message(SENDER, &format!("n{number}"), text));
        fs::write(&file, (0..count).map(entry).collect::<String>()).unwrap();
        run(node, &["spam", "learn", label, file.path().to_str().unwrap(), "--account", account]);
    }
}

/// The number of spam samples, and the model's digest.
fn model(node: &Node) -> (u64, String) {
    let status: Value = serde_json::from_str(&run(node, &["spam", "status", "--json"])).unwrap();
    (status["spam_samples"].as_u64().unwrap(), status["digest"].as_str().unwrap().to_owned())
}

fn common_model(cluster: &Cluster) -> (u64, String) {
    let mut models: Vec<_> = cluster.living().map(|node| model(cluster.node(node))).collect();
    models.dedup();
    assert_eq!(models.len(), 1, "{models:?}");
    models.remove(0)
}

#[test]
#[ignore = "long: .ci/full processes"]
fn nodes_agree_after_a_join_a_restart_and_the_removal_of_an_account() {
    let mut cluster = Cluster::first(Shape { relays: false });
    cluster.add_account(ANN);
    cluster.add_account(BOB);
    teach(cluster.node(0), ANN, 60);
    let of_ann = model(cluster.node(0));
    cluster.grow();
    cluster.grow();
    cluster.wait_whole();
    // No command has asked this node for its model yet.
    cluster.wait_until("the new node files spam in Junk", PATIENCE, || {
        cluster.smtp(2).unwrap().deliver(SENDER, &[ANN], message(SENDER, "offer", SPAM).as_bytes()).unwrap();
        cluster.count(2, ANN, "Junk").is_ok_and(|count| count > 0)
    });
    assert_eq!(common_model(&cluster), of_ann);

    cluster.kill(2);
    teach(cluster.node(1), BOB, 10);
    cluster.restart(2);
    cluster.wait_whole();
    let (samples, digest) = common_model(&cluster);
    assert_eq!(samples, 70);
    assert_ne!(digest, of_ann.1);

    run(cluster.node(2), &["account", "remove", BOB, "--yes"]);
    assert_eq!(common_model(&cluster), of_ann);
    cluster.finish();
}

#[test]
fn a_restore_has_the_model_and_the_lists() {
    let (site, home) = (Site::start(&[]), tempfile::tempdir().unwrap());
    let key = site.file("key", "a key for tests, long enough to be accepted");
    let (target, data) = (home.path().join("target"), home.path().join("restored"));
    let target = target.to_str().unwrap();
    // Some samples are in the backup's snapshot, and some in its log.
    teach(&site.node, ANN, 30);
    site.run(&["backup", "set", target, "--key-file", &key]);
    site.run(&["backup", "now"]);
    teach(&site.node, BOB, 10);
    site.run(&["spam", "block", SENDER, "--account", BOB]);
    site.run(&["backup", "now"]);
    let (_, digest) = model(&site.node);
    site.node.stop();

    let output = command().args(["restore", target, "--key-file", &key, "--data"]).arg(&data).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let restored = Node::start(&data).unwrap();
    assert_eq!(model(&restored), (40, digest));
    assert!(run(&restored, &["spam", "lists", "--account", BOB]).contains(SENDER));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_restored_account_has_its_samples_and_lists() {
    let (site, home) = (Site::start(&[]), tempfile::tempdir().unwrap());
    let (key, target) = (site.file("key", "a key for tests, long enough to be accepted"), home.path().join("target"));
    let target = target.to_str().unwrap();
    teach(&site.node, ANN, 3);
    teach(&site.node, BOB, 5);
    site.run(&["backup", "set", target, "--key-file", &key]);
    site.run(&["backup", "now"]);
    site.run(&["spam", "forget", "--account", BOB, "--yes"]);
    teach(&site.node, BOB, 40);
    site.run(&["spam", "block", SENDER, "--account", BOB]);
    let lists = || site.run(&["spam", "lists", "--account", BOB]);
    let blocked = lists();
    site.run(&["account", "remove", BOB, "--yes"]);
    site.run(&["backup", "now"]);

    site.run(&["restore", target, "--account", BOB]);
    assert_eq!((model(&site.node).0, lists()), (43, blocked));

    site.run(&["backup", "now"]);
    site.run(&["spam", "allow", SENDER, "--account", BOB]);
    let before = (model(&site.node), lists());
    site.run(&["restore", target, "--account", BOB]);
    assert_eq!((model(&site.node), lists()), before);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_first_message_after_a_start_is_judged_by_the_model() {
    let mut cluster = Cluster::first(Shape { relays: false });
    cluster.add_account(ANN);
    teach(cluster.node(0), ANN, 60);
    // While the filter is off the node does not train, so the message arrives first.
    run(cluster.node(0), &["settings", "set", "spam-filter", "false"]);
    cluster.kill(0);
    cluster.restart(0);
    run(cluster.node(0), &["settings", "set", "spam-filter", "true"]);
    cluster.smtp(0).unwrap().deliver(SENDER, &[ANN], message(SENDER, "offer", SPAM).as_bytes()).unwrap();
    cluster
        .wait_until("the message is in Junk", PATIENCE, || cluster.count(0, ANN, "Junk").is_ok_and(|count| count == 1));
    cluster.finish();
}
