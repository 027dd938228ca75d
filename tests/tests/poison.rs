//! Commands that no disk could carry out, and disks that cannot carry out a command: refused by name, or carried out, or one
//! shard waits while the node serves the others.

use clients::imap::Imap;
use clients::smtp::Smtp;
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::Output;
use std::time::{Duration, Instant};
use tests::node::Node;

/// Longer than anything here takes on a busy machine.
const PATIENCE: Duration = Duration::from_secs(120);

fn text(output: &Output) -> String {
    [&output.stdout[..], &output.stderr[..]].map(|bytes| String::from_utf8_lossy(bytes).into_owned()).concat()
}

fn session(node: &Node, user: &str) -> Imap {
    let mut imap = Imap::connect_patiently(node.address("imap"), PATIENCE).unwrap();
    imap.login(user, "secret words").unwrap();
    imap
}

fn messages(node: &Node, user: &str, folder: &str) -> Option<u64> {
    session(node, user).ok(&format!("STATUS {folder} (MESSAGES)")).unwrap().number_after("MESSAGES")
}

fn deliver(node: &Node, to: &str) {
    let mut smtp = Smtp::connect_patiently(node.address("smtp"), PATIENCE).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    smtp.deliver("bob@example.net", &[to], b"Subject: one\r\n\r\nx\r\n").unwrap().expect(250).unwrap();
}

/// What `status` says until `is_right`.
fn status(node: &Node, is_right: impl Fn(&str) -> bool) -> String {
    let since = Instant::now();
    loop {
        let said = text(&node.cli(&["status"]));
        if is_right(&said) || since.elapsed() > PATIENCE {
            return said;
        }
        std::thread::park_timeout(Duration::from_millis(50));
    }
}

#[test]
fn addresses_over_the_bounds_are_refused_by_name_and_stop_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let mut node = Node::start(directory.path()).unwrap();
    let label = "d".repeat(60);
    let long_domain = [label.as_str(); 5].join(".");
    let refused = |arguments: &[&str], bound: &str| {
        let output = node.cli(arguments);
        assert_eq!(output.status.code(), Some(1), "{arguments:?}");
        assert!(text(&output).contains(bound), "{arguments:?}: {}", text(&output));
    };
    for local in ["l".repeat(254), "l".repeat(65), "%".repeat(85), "/".repeat(85)] {
        refused(&["account", "add", &format!("{local}@example.org"), "--generate"], "64 octets");
        refused(&["alias", "add", &format!("{local}@example.org"), "admin@example.org"], "64 octets");
        refused(&["alias", "add", "a@example.org", &format!("{local}@example.net")], "64 octets");
    }
    refused(&["domain", "add", &long_domain], "255 octets");
    for local in ["l".repeat(64), "%".repeat(64), "/".repeat(64)] {
        let address = format!("{local}@example.org");
        node.add_account(&address, "secret words");
        assert_eq!(messages(&node, &address, "INBOX"), Some(0));
    }
    node.kill();
    let node = Node::start(directory.path()).unwrap();
    assert_eq!(messages(&node, &format!("{}@example.org", "%".repeat(64)), "INBOX"), Some(0));
    let said = status(&node, |said| !said.contains("stopped"));
    assert!(!said.contains("stopped"), "{said}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn local_parts_that_mean_the_same_are_one_account_and_aliases_reach_folders() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    node.add_account("\"odd two\"@example.org", "secret words");
    deliver(&node, "\"odd two\"@example.org");
    assert_eq!(messages(&node, "odd two@example.org", "INBOX"), Some(1));
    node.add_account("rene\u{301}@example.org", "secret words");
    assert_eq!(node.cli(&["account", "add", "ren\u{e9}@example.org", "--generate"]).status.code(), Some(1));
    node.add_account("ann@example.org", "secret words");
    session(&node, "ann@example.org").ok("CREATE Work").unwrap();
    assert!(node.cli(&["alias", "add", "towork@example.org", "ann+Work@example.org"]).status.success());
    deliver(&node, "towork@example.org");
    assert_eq!(messages(&node, "ann@example.org", "Work"), Some(1));
}

#[test]
#[ignore = "131,072 files: .ci/full runs it"]
fn more_copies_than_a_file_can_have_names_are_made_and_survive_a_kill() {
    let directory = tempfile::tempdir().unwrap();
    let mut node = Node::start(directory.path()).unwrap();
    node.add_account("ann@example.org", "secret words");
    let mut imap = session(&node, "ann@example.org");
    imap.append("INBOX", "", b"Subject: many\r\n\r\nx\r\n").unwrap();
    imap.ok("SELECT INBOX").unwrap();
    for power in 0..17 {
        imap.ok(&format!("COPY 1:{} INBOX", 1u32 << power)).unwrap();
    }
    drop(imap);
    node.kill();
    let node = Node::start(directory.path()).unwrap();
    assert_eq!(messages(&node, "ann@example.org", "INBOX"), Some(1 << 17));
    let said = status(&node, |_| true);
    assert!(!said.contains("could not be created") && !said.contains("stopped"), "{said}");
}

#[test]
fn a_shard_that_cannot_write_waits_and_the_node_serves_the_others() {
    let directory = tempfile::tempdir().unwrap();
    let mut node = Node::start(directory.path()).unwrap();
    node.add_account("ann@example.org", "secret words");
    node.add_account("bob@example.org", "secret words");
    let accounts: Value =
        serde_json::from_slice(&node.cli(&["account", "list", "--json"]).stdout).expect("the list is JSON");
    let of_ann = |account: &&Value| account["address"] == "ann@example.org";
    let shard = accounts.as_array().unwrap().iter().find(of_ann).unwrap()["shard"].to_string();
    let message = b"Subject: no room for it\r\n\r\nx\r\n";
    let shelf = directory.path().join(format!("bodies/{:02x}", blake3::hash(message).as_bytes()[0]));
    fs::remove_dir_all(&shelf).unwrap();
    fs::write(&shelf, b"").unwrap();
    let answer = session(&node, "ann@example.org").append("INBOX", "", message);
    assert!(answer.is_err() || !answer.unwrap().text().contains("APPENDUID"));
    check_stopped(&node, &shard);
    node.kill();

    let node = Node::start(directory.path()).expect("a node starts whatever one shard cannot do");
    check_stopped(&node, &shard);
    let repair = text(&node.cli(&["shard", "repair", &shard]));
    for part in ["has stopped", "entry ", "--write", "--skip-entry"] {
        assert!(repair.contains(part), "{part}: {repair}");
    }
    heal(&shelf);
    assert!(node.cli(&["shard", "repair", &shard, "--write"]).status.success());
    let said = status(&node, |said| !said.contains("has stopped"));
    assert!(!said.contains("has stopped"), "{said}");
    assert_eq!(messages(&node, "ann@example.org", "INBOX"), Some(1), "what was committed is there");
    assert!(node.stop().0.success());
}

fn heal(shelf: &Path) {
    fs::remove_file(shelf).unwrap();
    fs::create_dir(shelf).unwrap();
}

fn check_stopped(node: &Node, shard: &str) {
    let command = format!("mailnode shard repair {shard}");
    let said = status(node, |said| said.contains(&command) && said.contains("entry "));
    for part in ["has stopped", "Not a directory", &command] {
        assert!(said.contains(part), "{part}: {said}");
    }
    let before = messages(node, "bob@example.org", "INBOX").unwrap();
    session(node, "bob@example.org").append("INBOX", "", b"Subject: others are served\r\n\r\n").unwrap();
    assert_eq!(messages(node, "bob@example.org", "INBOX"), Some(before + 1));
}
