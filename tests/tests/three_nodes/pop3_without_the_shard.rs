//! POP3, export and undelete on the fourth node, which has no replica of the account's shard.

use clients::pop3::Pop3;
use serde_json::Value;
use std::fs;
use std::path::Path;
use tests::cluster::{Cluster, PASSWORD, PATIENCE};
use tests::scrape::Scrape;

const ANN: &str = "ann@example.org";
const SMALL_MESSAGES: usize = 40;

/// Its lines differ, so that a piece in the wrong place shows.
fn message(number: usize, lines: usize) -> Vec<u8> {
    let mut text = format!("From: <bob@example.net>\r\nSubject: number {number}\r\n\r\n");
    text.extend((0..lines).map(|line| format!(".{number:08} {line:088}\r\n")));
    text.into_bytes()
}

fn with_inbox(messages: &[Vec<u8>]) -> Cluster {
    let cluster = Cluster::start(4);
    cluster.add_account(ANN);
    let mut imap = cluster.imap(0, ANN).unwrap();
    for message in messages {
        imap.append("INBOX", "", message).unwrap();
    }
    assert_eq!(cluster.count(0, ANN, "INBOX").unwrap(), messages.len() as u64);
    cluster
}

fn json(cluster: &Cluster, node: usize, arguments: &[&str]) -> Value {
    let output = cluster.cli(node, &[arguments, &["--json"][..]].concat());
    assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).unwrap()
}

/// The node without Ann's shard; `None` while the shard moves.
fn outsider(cluster: &Cluster) -> Option<usize> {
    let accounts = json(cluster, 0, &["account", "list"]);
    let shard = &accounts.as_array()?.iter().find(|row| row["address"] == ANN)?["shard"];
    let status = cluster.status(0)?;
    let replicas = status["shards"].as_array()?.iter().find(|row| row["shard"] == *shard)?["replicas"].as_array()?;
    cluster.living().find(|node| replicas.iter().all(|replica| replica["node"] != cluster.name(*node)))
}

fn pop3(cluster: &Cluster, node: usize) -> Pop3 {
    let mut pop3 = Pop3::connect(cluster.address(node, "pop3")).unwrap();
    pop3.login(ANN, PASSWORD).unwrap();
    pop3
}

/// Runs `read` on the node without the shard, which must delegate all of it, many messages at a time. Runs it again if
/// the shard has moved meanwhile.
fn delegates(cluster: &Cluster, what: &str, read: impl Fn(usize)) {
    let counters = |node: usize| {
        let scrape = Scrape::fetch(cluster.address(node, "metrics")).unwrap();
        ["mailnode_delegated_total", "mailnode_delegation_fallbacks_total"].map(|name| scrape.value(name).unwrap())
    };
    let [delegated, fallbacks] = cluster.wait_for(what, PATIENCE, || {
        let node = outsider(cluster)?;
        let before = counters(node);
        read(node);
        let after = counters(node);
        (outsider(cluster) == Some(node)).then_some([after[0] - before[0], after[1] - before[1]])
    });
    assert!((1.0..SMALL_MESSAGES as f64).contains(&delegated), "{what}: {delegated} delegations");
    assert_eq!(fallbacks, 0.0, "{what}");
}

/// The files below `directory`, without carriage returns.
fn texts_in(directory: &Path) -> Vec<String> {
    let paths = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    paths.flat_map(|path| if path.is_dir() { texts_in(&path) } else { vec![text(&fs::read(path).unwrap())] }).collect()
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).replace('\r', "")
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_node_without_the_shard_reads_many_messages_in_few_delegations() {
    let mut messages = Vec::from_iter((0..SMALL_MESSAGES).map(|number| message(number, 3)));
    messages.insert(20, message(SMALL_MESSAGES, 10_000));
    let cluster = with_inbox(&messages);
    delegates(&cluster, "POP3", |node| {
        let mut pop3 = pop3(&cluster, node);
        assert_eq!(text(&pop3.lines("UIDL").unwrap()).lines().count(), messages.len());
        for (index, message) in messages.iter().enumerate() {
            assert!(pop3.lines(&format!("RETR {}", index + 1)).unwrap() == *message, "message {index}");
        }
        assert_eq!(pop3.lines("TOP 21 2").unwrap(), message(SMALL_MESSAGES, 2));
    });
    delegates(&cluster, "export", |node| {
        let directory = tempfile::tempdir().unwrap();
        let to = directory.path().join("export");
        let output = cluster.cli(node, &["export", ANN, to.to_str().unwrap()]);
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let exported = texts_in(&to);
        assert!(messages.iter().all(|message| exported.contains(&text(message))));
    });

    let node = cluster.wait_for("a node without the shard", PATIENCE, || outsider(&cluster));
    let mut session = pop3(&cluster, node);
    for number in 1..=messages.len() {
        session.ok(&format!("DELE {number}")).unwrap();
    }
    session.ok("QUIT").unwrap();
    delegates(&cluster, "undelete", |node| {
        let listed = json(&cluster, node, &["undelete", ANN, "--list"]);
        let has_subject = |item: &&Value| item["subject"].as_str().is_some_and(|it| it.starts_with("number "));
        assert_eq!(listed.as_array().unwrap().iter().filter(has_subject).count(), messages.len());
    });
    assert_eq!(json(&cluster, node, &["undelete", ANN])["restored"], messages.len());
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn retr_goes_on_when_its_replica_dies_in_the_middle_of_a_message() {
    // More than the sockets hold while the client does not read.
    let messages = [message(0, 200_000), message(1, 3)];
    let mut cluster = with_inbox(&messages);
    // Both other replicas are needed for a quorum.
    cluster.wait_whole();
    let (node, leader) = cluster.wait_for("a node without the shard", PATIENCE, || {
        Some((outsider(&cluster)?, cluster.leader_of(ANN))).filter(|(node, leader)| node != leader)
    });
    let mut pop3 = pop3(&cluster, node);
    pop3.ok("RETR 1").unwrap();
    cluster.kill(leader);
    assert!(pop3.rest().unwrap() == messages[0]);
    assert_eq!(pop3.lines("RETR 2").unwrap(), messages[1]);
    cluster.finish();
}
