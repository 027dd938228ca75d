//! Both full nodes go back to old copies beside a running witness, whose newer rows name bodies that it has released.

use super::{A, ANN, B, LARGE, WITNESS, deliver, fetch, has_finding, json, letter, served, start, wait_released};
use serde_json::Value;
use std::fs;
use std::process::Command;
use tests::cluster::{Cluster, PATIENCE};

const BOB: &str = "bob@example.org";
const CYD: &str = "cyd@example.org";

/// Runs a command that must end with `code`; returns its standard output and error.
#[track_caller]
fn cli(cluster: &Cluster, arguments: &[&str], code: i32) -> String {
    let output = cluster.cli(A, arguments);
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert_eq!(output.status.code(), Some(code), "{arguments:?}: {text}");
    text
}

/// Stops both servers, changes their data directories, and starts them again.
fn while_stopped(cluster: &mut Cluster, change: impl Fn(&std::path::Path)) {
    [A, B].into_iter().for_each(|node| cluster.kill(node));
    for node in [A, B] {
        change(cluster.data(node));
        cluster.spawn(node, &[]);
    }
    [A, B].into_iter().for_each(|node| cluster.ready(node));
    cluster.wait_whole();
}

/// A large message for each account, of which Cyd deletes hers, and one in the queue.
fn store_newer_mail(cluster: &Cluster) {
    for user in [ANN, BOB, CYD] {
        cluster.imap(A, user).unwrap().append("INBOX", "", letter(user, LARGE).as_bytes()).unwrap();
    }

    let mut imap = cluster.imap(A, CYD).unwrap();
    for command in ["SELECT INBOX", "STORE 1 +FLAGS (\\Deleted)", "EXPUNGE"] {
        imap.ok(command).unwrap();
    }

    let outgoing = letter("outgoing", LARGE).replace("bob@example.net", ANN);
    let sent = cluster.node(A).cli_with_input(&["sendmail", "-f", ANN, "far@example.net"], &outgoing);
    assert!(sent.status.success(), "{sent:?}");
    cluster.wait_until("the queued message is on hold", PATIENCE, || {
        let queue = json(cluster, A, &["queue", "list"]);
        queue[0]["id"].as_str().is_some_and(|id| cluster.cli(A, &["queue", "hold", id]).status.success())
    });
}

/// The kind, account and UID of each lost message.
fn lost(cluster: &Cluster) -> Vec<String> {
    let items = json(cluster, A, &["cluster", "lost-mail"]);
    let line = |item: &Value| format!("{} {} {}", item["kind"], item["address"], item["uid"]).replace('"', "");
    items.as_array().unwrap().iter().map(line).collect()
}

#[test]
fn mail_without_a_copy_is_listed_and_removed() {
    let mut cluster = start(&["--search-index", "false"]);
    [BOB, CYD].into_iter().for_each(|user| cluster.add_account(user));
    let older = deliver(&cluster, A, "older");
    served(&cluster, B, &older);
    while_stopped(&mut cluster, |data| {
        assert!(Command::new("cp").arg("-a").arg(data).arg(data.with_extension("old")).status().unwrap().success());
    });

    store_newer_mail(&cluster);
    json(&cluster, WITNESS, &["verify"]);
    wait_released(&cluster, WITNESS);
    while_stopped(&mut cluster, |data| {
        fs::remove_dir_all(data).unwrap();
        fs::rename(data.with_extension("old"), data).unwrap();
    });

    assert!(cli(&cluster, &["verify"], 1).contains("mailnode cluster lost-mail"));
    let status = cli(&cluster, &["status"], 0);
    assert!(status.contains("mailnode cluster lost-mail") && !status.contains("caught up"), "{status}");
    let all = [
        format!("message {ANN} 3"),
        format!("message {BOB} 1"),
        format!("queued {ANN} null"),
        format!("deleted {CYD} null"),
    ];
    assert_eq!(lost(&cluster), all);

    cluster.kill(WITNESS);
    let refusal = cli(&cluster, &["cluster", "lost-mail", "--remove", "--yes"], 4);
    assert!(refusal.contains(&format!("{} may have a sound copy", cluster.name(WITNESS))), "{refusal}");
    cluster.restart(WITNESS);
    cluster.wait_whole();
    assert!(fetch(&mut cluster.imap(A, ANN).unwrap()).is_err());

    assert!(cli(&cluster, &["cluster", "lost-mail", "--remove", "--yes"], 0).contains("removed 4 messages"));
    for node in [A, B] {
        assert_eq!(served(&cluster, node, &older).len(), older.len());
        assert_eq!(cluster.count(node, BOB, "INBOX").unwrap(), 0);
        cluster.wait_until("no damage is reported", PATIENCE, || has_finding(&cluster, node, "damage") == Some(false));
    }
    assert!(cli(&cluster, &["verify"], 0).contains("No damage remains."));
    assert!(cli(&cluster, &["audit"], 0).contains("cluster lost-mail --remove"));
}
