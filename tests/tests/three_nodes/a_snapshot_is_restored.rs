//! One node goes back to an old copy of its data, with and without a peer that could notice it in time.

use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use std::process::Command;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape};
use tests::programs::require;

const USERS: [&str; 3] = ["ann@example.org", "bob@example.org", "cyd@example.org"];
const A: usize = 0;
const B: usize = 1;
const C: usize = 2;

/// A cluster with one message for each user, and a copy of its last node. Of three nodes, B stays down from before the
/// copy, so it is no witness.
fn start(nodes: usize) -> Cluster {
    start_after(nodes, |_| {})
}

fn start_after(nodes: usize, before_the_copy: impl FnOnce(&Cluster)) -> Cluster {
    let mut cluster = Cluster::start_with(nodes, Shape { relays: false }, &[]);
    USERS.iter().for_each(|user| cluster.add_account(user));
    deliver(&cluster, A, &USERS, "first");
    before_the_copy(&cluster);
    (B..nodes).for_each(|node| cluster.kill(node));
    copy(&cluster, nodes - 1);
    cluster.restart(nodes - 1);
    cluster
}

fn copy(cluster: &Cluster, node: usize) {
    let data = cluster.data(node);
    assert!(Command::new("cp").arg("-a").arg(data).arg(data.with_extension("old")).status().unwrap().success());
}

fn roll_back(cluster: &mut Cluster, node: usize) {
    cluster.kill(node);
    let data = cluster.data(node);
    fs::remove_dir_all(data).unwrap();
    fs::rename(data.with_extension("old"), data).unwrap();
    cluster.restart(node);
}

fn stop(cluster: &mut Cluster, node: usize) {
    cluster.node(node).signal(rustix::process::Signal::TERM);
    cluster.ended(node);
}

fn deliver(cluster: &Cluster, node: usize, users: &[&str], subject: &str) {
    for user in users {
        let is_accepted = || cluster.deliver(node, user, subject).is_ok_and(|reply| reply.code == 250);
        cluster.wait_until("the message is accepted", PATIENCE, is_accepted);
    }
}

/// UIDVALIDITY, and the subjects in the order of their UIDs.
fn inbox(cluster: &Cluster, node: usize, user: &str) -> Option<(String, Vec<String>)> {
    let mut imap = cluster.imap(node, user).ok()?;
    let selected = imap.ok("EXAMINE INBOX").ok()?.text();
    let uidvalidity = selected.lines().find(|line| line.contains("UIDVALIDITY"))?.to_owned();
    let fetched = imap.ok("FETCH 1:* BODY[HEADER.FIELDS (Subject)]").ok()?.text();
    let subjects = fetched.split("Subject: ").skip(1).filter_map(|rest| rest.split_whitespace().next());
    Some((uidvalidity, subjects.map(str::to_owned).collect()))
}

/// Waits until all nodes show these messages, and returns their UIDVALIDITY.
fn wait_for_inbox(cluster: &Cluster, user: &str, subjects: &[&str]) -> String {
    cluster.wait_for(&format!("{user} has {subjects:?}"), PATIENCE, || {
        let mut seen = cluster.living().map(|node| inbox(cluster, node, user));
        let first = seen.next()??;
        (first.1 == subjects && seen.all(|other| other.as_ref() == Some(&first))).then_some(first.0)
    })
}

fn wait_for_status(cluster: &Cluster, node: usize, text: &str) {
    cluster.wait_until(text, PATIENCE, || cluster.status(node).is_some_and(|status| status.to_string().contains(text)));
}

#[test]
#[ignore = "long"]
fn old_data_does_not_vote_and_catches_up_by_itself() {
    let mut cluster = start(3);
    let before = wait_for_inbox(&cluster, USERS[0], &["first"]);
    deliver(&cluster, A, &USERS, "second");
    stop(&mut cluster, C);
    stop(&mut cluster, A);
    cluster.restart(A);
    roll_back(&mut cluster, C);
    wait_for_status(&cluster, A, "less data than it acknowledged");
    cluster.kill(A);
    cluster.restart(B);
    assert!(!cluster.deliver(B, USERS[0], "refused").is_ok_and(|reply| reply.code == 250));
    cluster.restart(A);
    wait_for_status(&cluster, B, "ran on an old copy");
    cluster.wait_whole();
    cluster.kill(A);
    deliver(&cluster, C, &USERS, "third");
    let after = USERS.map(|user| wait_for_inbox(&cluster, user, &["first", "second", "third"]));
    assert_eq!(after[0], before);
    cluster.finish();
}

#[test]
#[ignore = "long"]
fn one_of_two_nodes_catches_up() {
    let mut cluster = start(2);
    deliver(&cluster, A, &USERS, "second");
    roll_back(&mut cluster, B);
    deliver(&cluster, B, &USERS, "third");
    wait_for_status(&cluster, A, "ran on an old copy");
    for user in USERS {
        wait_for_inbox(&cluster, user, &["first", "second", "third"]);
    }
    cluster.finish();
}

#[test]
fn mail_of_a_diverged_history_returns_to_its_mailbox() {
    const NEW: &str = "dee@example.org";
    const TWICE: &str = "fay@example.org";
    let mut cluster = start(3);
    deliver(&cluster, A, &USERS, "lost");
    cluster.add_account(NEW);
    cluster.add_account(TWICE);
    deliver(&cluster, A, &[NEW, TWICE], "lost");
    let before = wait_for_inbox(&cluster, USERS[0], &["first", "lost"]);
    cluster.kill(A);
    roll_back(&mut cluster, C);
    cluster.restart(B);
    deliver(&cluster, B, &USERS, "other");
    cluster.add_account("eve@example.org");
    cluster.add_account(TWICE);
    deliver(&cluster, B, &["eve@example.org", TWICE], "other");
    cluster.restart(A);
    let after = USERS.map(|user| wait_for_inbox(&cluster, user, &["first", "other", "lost"]));
    assert_ne!(after[0], before);
    wait_for_inbox(&cluster, NEW, &["lost"]);
    wait_for_inbox(&cluster, "eve@example.org", &["other"]);
    wait_for_status(&cluster, B, "back in their mailboxes or the queue: 5");
    wait_for_inbox(&cluster, TWICE, &["other"]);
    wait_for_status(&cluster, B, &format!("@example.org (was {TWICE})"));
    cluster.wait_until("the replicas agree", PATIENCE, || cluster.cli(A, &["verify"]).status.success());
}

#[test]
#[ignore = "long"]
fn a_node_that_joined_in_a_diverged_history_stays_and_returns_its_mail() {
    const REMOVED: &str = "eve@example.org";
    let more = Vec::from_iter((0..12).map(|number| format!("user{number}@example.org")));
    let users = Vec::from_iter(more.iter().map(String::as_str).chain([REMOVED]));
    let mut cluster = start_after(3, |cluster| users.iter().for_each(|user| cluster.add_account(user)));
    copy(&cluster, B);
    cluster.restart(B);
    let fourth = cluster.grow();
    let votes = |status: Value| {
        let replicas = status["shards"].as_array().unwrap().iter().flat_map(|at| at["replicas"].as_array().unwrap());
        replicas.filter(|at| at["node"] == cluster.name(fourth) && at["voter"] == true).count()
    };
    cluster.wait_until("the shards have moved", 2 * PATIENCE, || cluster.status(A).map(votes) >= Some(24));
    cluster.wait_whole();
    deliver(&cluster, A, &users, "lost");
    assert!(cluster.cli(A, &["account", "remove", REMOVED]).status.success());
    [A, B, fourth].into_iter().for_each(|node| cluster.kill(node));
    roll_back(&mut cluster, C);
    roll_back(&mut cluster, B);
    deliver(&cluster, B, &users, "other");
    cluster.restart(fourth);
    wait_for_status(&cluster, B, "from before the join of another node");
    assert!(!cluster.deliver(B, USERS[0], "deferred").is_ok_and(|reply| reply.code == 250));
    cluster.restart(A);
    for user in users {
        let has_both = |node| {
            inbox(&cluster, node, user).is_some_and(|(_, mut subjects)| {
                subjects.sort();
                subjects == ["lost", "other"]
            })
        };
        cluster.wait_until(&format!("{user} has its mail"), 2 * PATIENCE, || cluster.living().all(has_both));
    }
    cluster.wait_whole();
    cluster.wait_until("the replicas agree", PATIENCE, || cluster.cli(A, &["verify"]).status.success());
}

fn salvage(cluster: &Cluster, node: usize, directory: &Path) -> String {
    let output = cluster.cli(node, &["cluster", "salvage", "--yes", directory.to_str().unwrap()]);
    String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
}

fn senders(cluster: &Cluster, node: usize) -> Vec<Value> {
    let queue: Value = serde_json::from_slice(&cluster.cli(node, &["queue", "list", "--json"]).stdout).unwrap();
    Vec::from_iter(queue.as_array().unwrap().iter().map(|item| item["sender"].clone()))
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_copy_from_before_the_first_join_is_salvaged() {
    const NEW: &str = "dee@example.org";
    const NEWER: &str = "fay@example.org";
    const OTHER: &str = "eve@example.org";
    require(&["curl"]);
    let [ann, bob, _] = USERS;
    let mut cluster = Cluster::first(Shape { relays: false });
    USERS.iter().for_each(|user| cluster.add_account(user));
    deliver(&cluster, A, &USERS, "first");
    cluster.kill(A);
    copy(&cluster, A);
    cluster.restart(A);
    cluster.grow();
    cluster.grow();
    cluster.wait_whole();
    // The lone copy gives the ids of both to accounts of its own.
    cluster.add_account(OTHER);
    cluster.add_account("removed@example.org");
    assert!(cluster.cli(A, &["account", "remove", "removed@example.org"]).status.success());
    deliver(&cluster, A, &[ann, bob, OTHER], "other");
    let mut imap = cluster.imap(A, bob).unwrap();
    for command in ["SELECT INBOX", "STORE 1 +FLAGS (\\Deleted)", "EXPUNGE"] {
        imap.ok(command).unwrap();
    }
    let before = wait_for_inbox(&cluster, ann, &["first", "other"]);
    [B, C].into_iter().for_each(|node| cluster.kill(node));
    roll_back(&mut cluster, A);
    cluster.add_account(NEW);
    cluster.add_account(NEWER);
    deliver(&cluster, A, &[ann, bob, NEW, NEWER], "lost");
    schedule(&cluster, ann);
    let old = cluster.data(A).to_owned();
    cluster.restart(B);
    assert!(salvage(&cluster, A, cluster.data(B)).contains("in use"));
    cluster.kill(A);
    cluster.restart(C);
    cluster.wait_for("a majority", PATIENCE, || inbox(&cluster, B, ann));
    assert!(salvage(&cluster, B, &old.join("mail")).contains("not the data directory"));
    cluster.wait_until("it is salvaged", PATIENCE, || salvage(&cluster, B, &old).contains("only it had: 6"));
    assert_ne!(wait_for_inbox(&cluster, ann, &["first", "other", "lost"]), before);
    wait_for_inbox(&cluster, bob, &["other", "lost"]);
    wait_for_inbox(&cluster, NEW, &["lost"]);
    wait_for_inbox(&cluster, NEWER, &["lost"]);
    wait_for_inbox(&cluster, OTHER, &["other"]);
    cluster.wait_until("its queue is taken over", PATIENCE, || senders(&cluster, C) == [ann]);
    assert!(salvage(&cluster, C, &old).contains("salvaged before"));
    cluster.spawn(A, &[]);
    assert!(cluster.failed_start(A).contains("its queue would be sent twice"));
}

#[test]
#[ignore = "long"]
fn what_a_recovery_has_lost_is_salvaged() {
    const NEW: &str = "dee@example.org";
    const RENAMED: &str = "eve@example.org";
    let [ann, bob, cyd] = USERS;
    let mut cluster =
        start_after(3, |cluster| USERS.iter().for_each(|user| drop(wait_for_inbox(cluster, user, &["first"]))));
    cluster.add_account(NEW);
    deliver(&cluster, A, &[ann, bob, NEW], "lost");
    assert!(cluster.cli(A, &["account", "rename", NEW, RENAMED]).status.success());
    cluster.wait_until("it is refused", PATIENCE, || salvage(&cluster, A, cluster.data(B)).contains("is a member"));
    [A, C].into_iter().for_each(|node| cluster.kill(node));
    let recover = ["cluster", "recover", "--yes", "--data", cluster.data(B).to_str().unwrap()];
    assert!(Command::new(tests::node::binary()).args(recover).output().unwrap().status.success());
    cluster.restart(B);
    deliver(&cluster, B, &[ann], "other");
    assert!(cluster.cli(B, &["account", "remove", bob]).status.success());
    let said = salvage(&cluster, B, cluster.data(A));
    assert!(said.contains("only it had: 3"), "{said}");
    assert!(salvage(&cluster, B, cluster.data(C)).contains("only it had"));
    let set_aside = |more: &[&str]| {
        let output = cluster.cli(B, &[&["cluster", "set-aside", "--json"], more].concat());
        let items: Vec<Value> = serde_json::from_slice(&output.stdout).unwrap();
        Vec::from_iter(items.iter().map(|item| item["owner"].clone()))
    };
    cluster.wait_until("only the removed account's mail waits", PATIENCE, || set_aside(&[]) == [bob]);
    wait_for_inbox(&cluster, ann, &["first", "other", "lost"]);
    wait_for_inbox(&cluster, RENAMED, &["lost"]);
    let refusal = cluster.cli(B, &["node", "remove", cluster.name(B), "--yes"]).stderr;
    assert!(String::from_utf8_lossy(&refusal).contains("only copy"));
    assert!(set_aside(&[bob, "--into", cyd]).is_empty());
    wait_for_inbox(&cluster, cyd, &["first", "lost"]);
}

/// Schedules a new message of a user, and returns the id of the submission.
fn schedule(cluster: &Cluster, user: &str) -> String {
    let jmap = |method, arguments| cluster.node(A).jmap((user, PASSWORD), method, arguments);
    let drafts = jmap("Mailbox/query", json!({ "filter": { "role": "drafts" } }))["ids"][0].take();
    let draft = json!({ "mailboxIds": { drafts.as_str().unwrap(): true }, "from": [{ "email": user }] });
    let email = jmap("Email/set", json!({ "create": { "e": draft } }))["created"]["e"]["id"].take();
    let from = json!({ "email": user, "parameters": { "HOLDFOR": "3600" } });
    let envelope = json!({ "mailFrom": from, "rcptTo": [{ "email": "far@example.net" }] });
    let create = json!({ "s": { "emailId": email, "identityId": "own", "envelope": envelope } });
    let created = jmap("EmailSubmission/set", json!({ "create": create }));
    created["created"]["s"]["id"].as_str().unwrap_or_else(|| panic!("{created}")).to_owned()
}

fn cancel(cluster: &Cluster, user: &str, id: &str) -> bool {
    let update = json!({ "update": { id: { "undoStatus": "canceled" } } });
    cluster.node(A).jmap((user, PASSWORD), "EmailSubmission/set", update)["updated"].get(id).is_some()
}

#[test]
#[ignore = "long: .ci/full processes"]
fn removed_accounts_and_scheduled_mail_of_a_diverged_history_are_salvaged() {
    const BRIEF: &str = "dee@example.org";
    require(&["curl"]);
    let [ann, bob, cyd] = USERS;
    let mut earlier = String::new();
    let mut cluster = start_after(3, |cluster| earlier = schedule(cluster, ann));
    cluster.add_account(BRIEF);
    deliver(&cluster, A, &[ann, bob, cyd, BRIEF], "lost");
    assert!(cancel(&cluster, ann, &earlier));
    let later = schedule(&cluster, bob);
    for user in [cyd, BRIEF] {
        assert!(cluster.cli(A, &["account", "remove", user]).status.success());
        let retained = || cluster.cli(A, &["undelete", user, "--list"]).stdout;
        cluster.wait_until("its mail is retained", PATIENCE, || String::from_utf8_lossy(&retained()).contains("lost"));
    }
    cluster.kill(A);
    roll_back(&mut cluster, C);
    cluster.restart(B);
    deliver(&cluster, B, &USERS, "other");
    cluster.restart(A);
    wait_for_inbox(&cluster, cyd, &["first", "other", "lost"]);
    cluster.wait_until("the cancelled message has left the queue", PATIENCE, || senders(&cluster, B) == [bob]);
    assert!(cancel(&cluster, bob, &later) && senders(&cluster, B).is_empty());
    let password = ["account", "password", BRIEF, "--password-stdin"];
    assert!(cluster.node(B).cli_with_input(&password, PASSWORD).status.success());
    assert!(cluster.imap(B, BRIEF).is_err() && cluster.cli(B, &["account", "enable", BRIEF]).status.success());
    wait_for_inbox(&cluster, BRIEF, &["lost"]);
}
