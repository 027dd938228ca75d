//! The link to the setup wizard: who gets one, and how long it works.

use super::assert_has;
use crate::password_links::{OWNER, check, redeem, run};
use clients::imap::Imap;
use std::thread;
use tests::cluster::{Cluster, PATIENCE, Shape, wait_until};
use tests::node::{Node, command};
use tests::programs::require;

const LINK: [&str; 2] = ["setup", "--link"];

fn new_token(node: &Node) -> String {
    let page = format!("https://{}/admin#/setup?token=", node.address("https"));
    run(node, &LINK).trim().strip_prefix(&page).unwrap().to_owned()
}

#[track_caller]
fn assert_no_link(node: &Node, reason: &str) {
    let output = node.cli(&LINK);
    assert_eq!((output.status.code(), output.stdout.len()), (Some(1), 0));
    assert_has(&String::from_utf8_lossy(&output.stderr), &[reason]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_founder_s_link_works_once_until_it_expires() {
    require(&["curl"]);
    let mut cluster = Cluster::start_with(2, Shape { relays: false }, &[]);
    let (founder, nodes) = (cluster.node(0), [0, 1].map(|node| cluster.address(node, "https")));
    assert_has(founder.banner(), &["setup --link"]);
    assert!(!founder.banner().contains("token="), "a journal must not get the secret");
    assert!(!cluster.node(1).banner().contains("setup --link"));
    assert_no_link(cluster.node(1), "has joined");

    let (replaced, token) = (new_token(founder), &new_token(founder));
    for wrong in [&replaced, &token[1..], ""] {
        assert_eq!(redeem(nodes[0], wrong, "lanterns by the quay"), "invalid");
    }
    let passwords = ["lanterns by the quay", "herons in the reeds"];
    let results = thread::scope(|scope| {
        let racers = [0, 1].map(|node| scope.spawn(move || redeem(nodes[node], token, passwords[node])));
        racers.map(|racer| racer.join().unwrap())
    });
    let winner = results.iter().position(|result| result == "204").unwrap();
    assert_eq!(results[1 - winner], "invalid");
    let (imap, first) = (cluster.address(winner, "imap"), founder.admin_password().unwrap());
    let logs_in = |password| Imap::connect(imap).unwrap().login("admin@example.org", password).is_ok();
    assert_eq!([passwords[winner], passwords[1 - winner], &first].map(logs_in), [true, false, false]);
    let audit = run(founder, &["audit"]);
    assert_has(&audit, &["setup --link"]);
    assert!([audit, cluster.log(0), cluster.log(1)].iter().all(|text| !text.contains(token)));

    let token = new_token(founder);
    cluster.restart_later(2);
    wait_until("it has expired two hours later", PATIENCE, || check(nodes[1], OWNER, &token) == "invalid");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn there_is_no_link_after_setup_or_a_restore() {
    require(&["curl"]);
    let home = tempfile::tempdir().unwrap();
    let [data, backup, restored] = ["data", "backup", "restored"].map(|name| home.path().join(name));
    let node = Node::start(&data).unwrap();
    let key = run(&node, &["backup", "set", backup.to_str().unwrap()]);
    run(&node, &["backup", "now"]);

    let token = new_token(&node);
    assert_eq!(check(node.address("https"), OWNER, &token), "200");
    run(&node, &["setup", "--no-acme", "--no-wait"]);
    assert_eq!(check(node.address("https"), OWNER, &token), "invalid");
    assert_no_link(&node, "already set up");
    drop(node);

    std::fs::write(home.path().join("key"), super::between(&key, "key: ", "\n")).unwrap();
    let restore = ["restore", backup.to_str().unwrap(), "--key-file", "key", "--data", "restored"];
    let output = command().args(restore).current_dir(&home).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let node = Node::start(&restored).unwrap();
    assert!(!node.banner().contains("setup --link"));
    assert_no_link(&node, "already set up");
}
