//! `mailnode undelete`: deleted messages, folders and accounts come back, expire, and are erased from the disks.

use clients::imap::Imap;
use clients::pop3::Pop3;
use serde_json::Value;
use std::fs::File;
use std::process::Command;
use tempfile::TempDir;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape, wait_until};
use tests::disk::Disk;
use tests::node::Node;
use tests::real_mail::real_mail;

const ANN: &str = "ann@example.org";
const NOTHING: [&str; 0] = [];

fn start() -> (TempDir, Node) {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::start(directory.path()).unwrap();
    node.add_account(ANN, PASSWORD);
    (directory, node)
}

fn session(node: &Node, user: &str, password: &str) -> Imap {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(user, password).unwrap();
    imap
}

fn message(subject: &str) -> Vec<u8> {
    format!("From: Bob <bob@example.net>\r\nSubject: {subject}\r\n\r\ntext\r\n").into_bytes()
}

fn delete(imap: &mut Imap, folder: &str, numbers: &str) {
    imap.ok(&format!("SELECT {folder}")).unwrap();
    imap.ok(&format!("STORE {numbers} +FLAGS.SILENT (\\Deleted)")).unwrap();
    imap.ok("CLOSE").unwrap();
}

fn append_and_delete(imap: &mut Imap, message: &[u8]) {
    imap.append("INBOX", "", message).unwrap();
    delete(imap, "INBOX", "*");
}

fn undelete(node: &Node, arguments: &[&str]) -> Value {
    let output = node.cli(&[&["undelete", "--json"], arguments].concat());
    assert!(output.status.success(), "{arguments:?}: {output:?}");
    serde_json::from_slice(&output.stdout).unwrap()
}

fn subjects(node: &Node, arguments: &[&str]) -> Vec<String> {
    let listed = undelete(node, &[&[ANN, "--list"], arguments].concat());
    listed.as_array().unwrap().iter().map(|item| item["subject"].as_str().unwrap().to_owned()).collect()
}

fn fails(node: &Node, arguments: &[&str], code: i32, reason: &str) {
    let output = node.cli(&[&["undelete"], arguments].concat());
    assert!(
        output.status.code() == Some(code) && String::from_utf8_lossy(&output.stderr).contains(reason),
        "{output:?}"
    );
}

fn has_body(node: &Node, message: &[u8]) -> bool {
    let hash = blake3::hash(message).to_hex();
    node.data().join("bodies").join(&hash[..2]).join(&*hash).exists()
}

#[test]
fn deleted_messages_are_selected_and_restored_within_the_quota() {
    let (_directory, node) = start();
    let mut imap = session(&node, ANN, PASSWORD);
    for subject in ["imap", "moved", "given away", "pop3"] {
        imap.append("INBOX", "\\Flagged work", &message(subject)).unwrap();
    }
    delete(&mut imap, "INBOX", "1");
    node.add_account("bob@example.org", PASSWORD);
    session(&node, "bob@example.org", PASSWORD).ok(&format!("SETACL INBOX {ANN} lri")).unwrap();
    for command in ["SELECT INBOX", "MOVE 1 Archive", "MOVE 1 \"Other Users/bob@example.org/INBOX\""] {
        imap.ok(command).unwrap();
    }
    let mut pop3 = Pop3::connect(node.address("pop3")).unwrap();
    pop3.login(ANN, PASSWORD).unwrap();
    pop3.ok("DELE 1").and_then(|_| pop3.ok("QUIT")).unwrap();
    for subject in ["old draft", "new draft"] {
        imap.append("Drafts", "\\Draft", &message(subject)).unwrap();
    }
    delete(&mut imap, "Drafts", "1");
    assert_eq!(subjects(&node, &["--since", "2h"]), ["imap", "pop3"]);
    assert_eq!(subjects(&node, &["--folder", "Drafts"]), ["old draft"]);
    assert_eq!(subjects(&node, &["--since", "2200-01-01"]), NOTHING);
    fails(&node, &[ANN, "--since", "soon"], 2, "expected an age");
    fails(&node, &[ANN, "--purge", "--yes", "--folder", ""], 1, "not a valid folder");
    fails(&node, &[ANN, "--into", "bob@example.org"], 1, "only the mail of a removed account");
    fails(&node, &["nobody@example.org"], 1, "no such account");

    assert!(node.cli(&["quota", "set", ANN, "--messages", "3"]).status.success());
    fails(&node, &[ANN], 1, "exceeds the quota");
    let listed = undelete(&node, &[ANN, "--list"]);
    assert_eq!(undelete(&node, &[ANN, "--id", listed[0]["id"].as_str().unwrap()])["restored"], 1);
    imap.ok("EXAMINE INBOX").unwrap();
    let back = imap.ok("FETCH 1:* (UID FLAGS BODY[])").unwrap().text();
    assert!(["UID 5", "(\\Flagged work)", "Subject: imap"].iter().all(|part| back.contains(part)), "{back}");
    assert_eq!(subjects(&node, &[]), ["pop3"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_message_that_its_folder_has_again_is_restored_only_by_id() {
    let (_directory, node) = start();
    let mut imap = session(&node, ANN, PASSWORD);
    append_and_delete(&mut imap, &message("again"));
    imap.append("INBOX", "", &message("again")).unwrap();
    assert_eq!(undelete(&node, &[ANN]), serde_json::json!({ "restored": 0, "skipped": 1 }));
    fails(&node, &[ANN], 0, "skipped 1 message");
    let listed = undelete(&node, &[ANN, "--list"]);
    assert_eq!(undelete(&node, &[ANN, "--id", listed[0]["id"].as_str().unwrap()])["restored"], 1);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_deleted_folder_of_real_mail_returns_unchanged_after_a_kill() {
    let (directory, mut node) = start();
    let mut imap = session(&node, ANN, PASSWORD);
    imap.ok("CREATE Work/Old").unwrap();
    for mail in real_mail(20).iter().take(40) {
        imap.append("Work/Old", "\\Seen", &mail.bytes).unwrap();
    }
    // More than one page.
    while imap.ok("SELECT Work/Old").unwrap().exists().unwrap() < 130 {
        imap.ok("COPY 1:* Work/Old").unwrap();
    }
    let content = |imap: &mut Imap| {
        imap.ok("EXAMINE Work/Old").unwrap();
        imap.ok("FETCH 1:* (FLAGS INTERNALDATE BODY[])").unwrap().untagged
    };
    let before = content(&mut imap);
    imap.ok("CLOSE").and_then(|_| imap.ok("DELETE Work/Old")).unwrap();
    node.kill();
    let node = Node::start(directory.path()).unwrap();
    assert_eq!(subjects(&node, &[]).len(), before.len());
    assert_eq!(undelete(&node, &[ANN, "--folder", "Work"])["restored"], before.len());
    assert!(content(&mut session(&node, ANN, PASSWORD)) == before);
}

#[test]
fn a_removed_account_returns_but_not_to_the_next_owner_of_its_address() {
    let (_directory, node) = start();
    let remove = || assert!(node.cli(&["account", "remove", ANN]).status.success());
    let count =
        |user, password: &Value| session(&node, user, password.as_str().unwrap()).ok("SELECT INBOX").unwrap().exists();
    let mut imap = session(&node, ANN, PASSWORD);
    append_and_delete(&mut imap, &message("deleted before"));
    imap.append("INBOX", "", &message("private")).unwrap();
    remove();
    assert_eq!(count(ANN, &undelete(&node, &[ANN])["password"]), Some(1));
    assert!(Imap::connect(node.address("imap")).unwrap().login(ANN, PASSWORD).is_err());
    assert_eq!(subjects(&node, &[]), ["deleted before"]);

    remove();
    node.add_account(ANN, PASSWORD);
    assert_eq!(subjects(&node, &[]), NOTHING);
    let note = String::from_utf8(node.cli(&["undelete", ANN]).stderr).unwrap();
    let id = note.split_once("--removed ").unwrap().1.lines().next().unwrap();
    let restored = undelete(&node, &[ANN, "--removed", id, "--into", "former@example.org"]);
    assert_eq!((count("former@example.org", &restored["password"]), count(ANN, &PASSWORD.into())), (Some(1), Some(0)));

    assert!(node.cli(&["account", "remove", "former@example.org"]).status.success());
    assert_eq!(undelete(&node, &["former@example.org", "--purge", "--yes"])["erased"], 2);
    fails(&node, &["former@example.org"], 1, "no such account");
    wait_until("the body is gone", PATIENCE, || !has_body(&node, &message("private")));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_undeleted_account_has_its_choices_of_retention() {
    let (_directory, node) = start();
    let run = |arguments: &[&str]| assert!(node.cli(arguments).status.success(), "{arguments:?}");
    let mut imap = session(&node, ANN, PASSWORD);
    // Work gets another id in the new account.
    for command in ["CREATE Gone", "CREATE Work", "DELETE Gone"] {
        imap.ok(command).unwrap();
    }
    imap.append("INBOX", "", &message("kept")).unwrap();
    run(&["settings", "set", "folder-retention", "INBOX=30d"]);
    run(&["account", "retention", ANN, "INBOX", "never"]);
    run(&["account", "retention", ANN, "Work", "90d"]);
    run(&["account", "remove", ANN]);
    assert_eq!(undelete(&node, &[ANN])["restored"], 1);
    let all: Value = serde_json::from_slice(&node.cli(&["account", "retention", ANN, "--json"]).stdout).unwrap();
    let days = |name: &str| all.as_array().unwrap().iter().find(|it| it["folder"] == name).unwrap()["days"].as_u64();
    assert_eq!(["INBOX", "Work", "Trash"].map(days), [Some(0), Some(90), None]);
}

#[test]
fn deleted_mail_expires_and_is_not_kept_when_undelete_is_off() {
    let (_directory, node) = start();
    let mut imap = session(&node, ANN, PASSWORD);
    assert_eq!(undelete(&node, &["--retention"])["retention_seconds"], 14 * 24 * 3600);
    fails(&node, &["--retention", "14"], 2, "such as 14d");
    append_and_delete(&mut imap, &message("old"));
    for irreversible in [&["--retention", "14m"][..], &[ANN, "--purge"]] {
        let output = node.cli_with_input(&[&["undelete"], irreversible].concat(), "no\n");
        assert!(output.status.code() == Some(1) && String::from_utf8_lossy(&output.stderr).contains("--yes"));
    }
    assert_eq!(undelete(&node, &["--retention"])["retention_seconds"], 14 * 24 * 3600);
    assert_eq!(subjects(&node, &[]), ["old"]);
    undelete(&node, &["--retention", "1s", "--yes"]);
    wait_until("it has expired", PATIENCE, || subjects(&node, &[]).is_empty());
    undelete(&node, &["--retention", "0", "--yes"]);
    append_and_delete(&mut imap, &message("off"));
    assert_eq!(subjects(&node, &[]), NOTHING);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_purge_erases_what_the_queue_has_had_also_across_a_restart() {
    const WORD: &str = "qwzxkvjpbd";
    let (_directory, mut node) = start();
    assert!(node.cli(&["route", "add", &format!("archive:*={ANN}")]).status.success());
    let mut smtp = clients::smtp::Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO mx.example.net").unwrap();
    for _ in 0..5 {
        assert_eq!(smtp.deliver("bob@example.net", &[ANN], message(WORD).trim_ascii_end()).unwrap().code, 250);
    }
    wait_until("the queue is empty", PATIENCE, || !node.cli(&["queue", "list"]).stdout.contains(&b'@'));

    let data = node.data().to_owned();
    let grep = || Command::new("grep").args(["-rqsF", WORD]).arg(data.join("rows")).status().unwrap().code();
    assert_eq!(grep(), Some(0));
    delete(&mut session(&node, ANN, PASSWORD), "INBOX", "1:*");
    undelete(&node, &[ANN, "--purge", "--yes"]);
    node.kill();
    let _restarted = Node::start(&data).unwrap();
    wait_until("the database lacks the subject", PATIENCE, || grep() == Some(1));
}

#[test]
fn a_purge_leaves_no_word_in_the_search_index_or_the_database() {
    const WORD: &str = "xqzjvkwpbd";
    let (_directory, node) = start();
    node.add_account("bob@example.org", PASSWORD);
    let (mut ann, mut bob) = (session(&node, ANN, PASSWORD), session(&node, "bob@example.org", PASSWORD));
    let holders = || {
        let found = Command::new("grep").args(["-rlsF", WORD]).arg(node.data()).output().unwrap();
        String::from_utf8(found.stdout).unwrap()
    };
    // Beyond the preview. Among Bob's messages it is too small a part of its segment to cause a merge.
    let secret = [message("secret"), b"a line\r\n".repeat(100), format!("{WORD}\r\n").into_bytes()].concat();
    for number in 0..100 {
        bob.append("INBOX", "", &message(if number == 50 { "middle" } else { "other" })).unwrap();
        if number == 50 {
            ann.append("INBOX", "", &secret).unwrap();
        }
    }
    wait_until("it is indexed", PATIENCE, || holders().contains("/search/"));

    assert!(node.cli(&["account", "remove", ANN, "--wait"]).status.success());
    assert_eq!(undelete(&node, &[ANN, "--purge", "--yes"])["erased"], 1);
    // An idle indexer would notice the purge only after a minute.
    bob.append("INBOX", "", &message("later")).unwrap();
    wait_until("no file has the word", PATIENCE, || holders().is_empty());

    bob.ok("SELECT INBOX").unwrap();
    assert!(bob.ok("SEARCH SUBJECT middle").unwrap().text().lines().any(|line| line == "* SEARCH 51"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn deleted_mail_makes_room_on_a_low_disk() {
    let disk = Disk::mount(400);
    let node = Node::start(&disk.data()).unwrap();
    node.add_account(ANN, PASSWORD);
    let mut imap = session(&node, ANN, PASSWORD);
    imap.append("INBOX", "", &message("kept")).unwrap();
    let large = [message("deleted"), b"a line of text\r\n".repeat(800_000)].concat();
    append_and_delete(&mut imap, &large);
    append_and_delete(&mut imap, &message("newer"));
    let filler = File::create(disk.data().with_file_name("filler")).unwrap();
    let space = rustix::fs::fstatvfs(&filler).unwrap();
    // New mail is refused, so the node only awaits its alert.
    assert!(node.cli(&["settings", "set", "alert-delay", "2s"]).status.success());
    let began = std::time::Instant::now();
    let bytes = (space.f_bavail - space.f_blocks * 45 / 1000) * space.f_frsize;
    rustix::fs::fallocate(&filler, rustix::fs::FallocateFlags::empty(), 0, bytes).unwrap();
    wait_until("the body is gone", PATIENCE, || !has_body(&node, &large));
    assert!(began.elapsed().as_secs() >= 4, "it was erased before the alert");
    assert!(subjects(&node, &[]) == ["newer"] && has_body(&node, &message("kept")));
    for command in [&["audit"][..], &["status"], &["undelete", ANN, "--list"]] {
        wait_until("the loss is shown", PATIENCE, || {
            let output = node.cli(command);
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).contains("was erased early")
        });
    }

    let more = space.f_blocks * space.f_frsize * 35 / 1000;
    rustix::fs::fallocate(&filler, rustix::fs::FallocateFlags::empty(), bytes, more).unwrap();
    wait_until("erasing the rest is found useless", PATIENCE, || node.log().contains("deleted mail is kept"));
    assert_eq!(subjects(&node, &[]), ["newer"]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn deleted_mail_travels_in_snapshots_and_is_purged_from_every_disk() {
    let mut cluster = Cluster::first(Shape { relays: false });
    cluster.add_account(ANN);
    let large = [message("large"), b"line\r\n".repeat(20_000)].concat();
    let messages = [message("first"), message("second"), large];
    let mut imap = cluster.imap(0, ANN).unwrap();
    messages.iter().for_each(|message| append_and_delete(&mut imap, message));
    let listed = undelete(cluster.node(0), &[ANN, "--list"]);
    let id = |at: usize| listed[at]["id"].as_str().unwrap();
    // This purges the log as well, so new replicas need a snapshot.
    undelete(cluster.node(0), &[ANN, "--purge", "--yes", "--id", id(0)]);
    cluster.wait_until("the first body is gone", PATIENCE, || !has_body(cluster.node(0), &messages[0]));
    cluster.grow();
    cluster.grow();
    cluster.wait_whole();
    let all_have = |cluster: &Cluster, expected| {
        (0..3).all(|node| messages.each_ref().map(|message| has_body(cluster.node(node), message)) == expected)
    };
    cluster.wait_until("the others are on all nodes", PATIENCE, || all_have(&cluster, [false, true, true]));
    // The bodies of a snapshot stay staged for an hour, or until a restart.
    cluster.kill(1);
    cluster.restart(1);
    cluster.wait_whole();
    assert_eq!(undelete(cluster.node(1), &[ANN, "--id", id(1)])["restored"], 1);
    assert_eq!(undelete(cluster.node(1), &[ANN, "--purge", "--yes"])["erased"], 1);
    cluster.kill(2);
    cluster.restart(2);
    cluster.wait_until("only the restored one is left", PATIENCE, || all_have(&cluster, [false, true, false]));
    cluster.finish();
}
