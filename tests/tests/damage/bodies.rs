//! Damaged and missing body files.

use super::{USER, assert_has, cli, files, find, imap, invoice, metric, start};
use clients::pop3::Pop3;
use serde_json::Value;
use std::fs::{self, File};
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use tests::cluster::{Cluster, PASSWORD, PATIENCE};

/// Lines of a message that is verified block by block.
const LARGE: usize = 20_000;

/// Appends an invoice of each length. Returns each with its file on `node`, once no node has a staged copy.
fn store<const N: usize>(cluster: &Cluster, node: usize, lines: [usize; N]) -> [(String, PathBuf); N] {
    let mut client = cluster.imap(0, USER).unwrap();
    let stored = std::array::from_fn(|at| {
        let text = invoice(at + 1, lines[at]);
        client.append("INBOX", "", text.as_bytes()).unwrap();
        let is_everywhere = || cluster.living().all(|node| find(cluster, node, "mail", &text).is_some());
        cluster.wait_until("every node has the message", PATIENCE, is_everywhere);
        let file = find(cluster, node, "bodies", &text).unwrap();
        (text, file)
    });
    // A restart would otherwise restore them from the log.
    cluster.wait_until("the files are synced", PATIENCE, || files(&cluster.data(0).join("staging")).is_empty());
    stored
}

/// Changes 1000 EUR to 9000 EUR as a disk would: the modification time stays.
fn flip(path: &Path) {
    let file = File::options().write(true).open(path).unwrap();
    let before = file.metadata().unwrap();
    file.write_all_at(b"9", before.len() - "1000 EUR.\r\n".len() as u64).unwrap();
    file.set_modified(before.modified().unwrap()).unwrap();
}

fn cut(path: &Path) {
    File::options().write(true).open(path).unwrap().set_len(40).unwrap();
}

/// Whether the body is sound and its Maildir file is a link of it.
fn is_repaired(cluster: &Cluster, node: usize, text: &str) -> bool {
    let inode = |directory| Some(fs::metadata(find(cluster, node, directory, text)?).ok()?.ino());
    inode("bodies").is_some_and(|body| Some(body) == inode("mail"))
}

fn verify(cluster: &Cluster, code: i32) -> Value {
    let output = cluster.cli(0, &["verify", "--json"]);
    assert_eq!(output.status.code(), Some(code), "{output:?}");
    serde_json::from_slice(&output.stdout).unwrap()
}

#[test]
fn readers_and_verify_repair_bodies_from_replicas() {
    let mut cluster = start(3, &[]);
    let mail = store(&cluster, 1, [1, LARGE, 1, 1, 1]);
    for (number, (text, file)) in (1..).zip(&mail[..2]) {
        let at = text.find("pay").unwrap();
        flip(file);
        assert_has(&imap(&cluster, 1, &format!("FETCH {number} BODY.PEEK[]")), text);
        assert!(find(&cluster, 1, "set-aside", &text.replace("1000 EUR", "9000 EUR")).is_some());
        flip(file);
        assert_has(&imap(&cluster, 1, &format!("FETCH {number} BODY.PEEK[]<{at}.12>")), "pay 1000 EUR");
        flip(file);
        assert_has(&imap(&cluster, 1, "SEARCH BODY \"pay 1000 EUR\""), "SEARCH 1 2 3 4 5");
        cut(file);
        let mut pop3 = Pop3::connect(cluster.address(1, "pop3")).unwrap();
        pop3.login(USER, PASSWORD).unwrap();
        assert!(pop3.lines(&format!("RETR {number}")).unwrap() == text.as_bytes());
        pop3.ok("QUIT").unwrap();
        assert!(is_repaired(&cluster, 1, text));
    }
    assert_has(&cluster.log(1), "damaged message body found");
    fs::remove_file(&mail[2].1).unwrap();
    assert_has(&imap(&cluster, 1, "FETCH 3 BODY.PEEK[]"), &mail[2].0);
    cluster.wait_until("the deleted file is back", PATIENCE, || is_repaired(&cluster, 1, &mail[2].0));
    // A body that is damaged again while its last repair is being checked may be mended without being counted.
    assert!(metric(&cluster, 1, "mailnode_bodies_repaired_total") >= 3.0);

    // No client reads these. The first is sound on one node only.
    flip(&find(&cluster, 0, "bodies", &mail[3].0).unwrap());
    cut(&mail[3].1);
    fs::remove_file(find(&cluster, 2, "bodies", &mail[4].0).unwrap()).unwrap();
    fs::remove_file(find(&cluster, 0, "mail", &mail[4].0).unwrap()).unwrap();
    let report = verify(&cluster, 0);
    for node in 0..3 {
        assert_eq!((&report[node]["messages"], &report[node]["repaired_bodies"]), (&5.into(), &1.into()), "{report}");
        assert!(mail.iter().all(|(text, _)| is_repaired(&cluster, node, text)), "node {node}");
    }
    cluster.kill(2);
    assert_has(&cli(&cluster, 0, &["verify"], 4), "not checked: the node is unreachable");
}

#[test]
fn a_single_node_refuses_and_names_a_damaged_message_until_it_arrives_again() {
    let mut cluster = start(1, &[]);
    let mail = store(&cluster, 0, [1, 1, LARGE]);
    let damaged = [&mail[1], &mail[2]];
    fs::remove_file(&mail[0].1).unwrap();
    damaged.iter().for_each(|(_, file)| flip(file));

    let target = tempfile::tempdir().unwrap();
    let exported = cli(&cluster, 0, &["export", USER, target.path().to_str().unwrap()], 1);
    ["2 problems", "INBOX, UID 2", "INBOX, UID 3", "damaged"].iter().for_each(|part| assert_has(&exported, part));
    let written = files(target.path()).into_iter().map(|path| fs::read_to_string(path).unwrap());
    let written: Vec<String> = written.filter(|text| text.contains("invoice")).collect();
    assert!(written.len() == 1 && written[0].contains("invoice 1"), "its Maildir file was left");
    for number in [2, 3] {
        assert_has(&imap(&cluster, 0, &format!("FETCH {number} BODY.PEEK[]")), "NO [UNAVAILABLE]");
    }
    assert_has(&cli(&cluster, 0, &["verify"], 1), "damaged: ann@example.org, INBOX, UID 2 (bodies/");
    assert_has(&cluster.log(0), "ann@example.org, INBOX, UID 3");

    let scrubbed = metric(&cluster, 0, "mailnode_scrub_finished_timestamp_seconds");
    assert!(scrubbed > 0.0);
    cluster.node(0).signal(rustix::process::Signal::TERM);
    cluster.ended(0);
    cluster.restart(0);
    cluster.wait_until("damage and scrub are remembered", PATIENCE, || {
        metric(&cluster, 0, "mailnode_bodies_damaged") == 2.0
            && metric(&cluster, 0, "mailnode_scrub_finished_timestamp_seconds") == scrubbed
    });
    assert_has(&cli(&cluster, 0, &["status"], 0), "ann@example.org, INBOX, UID 2");

    for (number, (text, _)) in (2..).zip(damaged) {
        cluster.imap(0, USER).unwrap().append("INBOX", "", text.as_bytes()).unwrap();
        assert_has(&imap(&cluster, 0, &format!("FETCH {number} BODY.PEEK[]")), text);
        let all = imap(&cluster, 0, "FETCH 1:* BODY.PEEK[HEADER]");
        assert!(all.contains("* 4 FETCH") && all.contains("NO [UNAVAILABLE]") == (number == 2), "{all}");
    }
    assert_eq!(verify(&cluster, 0)[0]["damaged_bodies"], 0);
}

#[test]
fn the_scheduled_scrub_finds_damage_of_a_deleted_message() {
    let cluster = start(1, &["--scrub-interval", "1s"]);
    let [(_, file)] = store(&cluster, 0, [1]);
    let mut client = cluster.imap(0, USER).unwrap();
    for command in ["SELECT INBOX", "STORE 1 +FLAGS (\\Deleted)", "EXPUNGE"] {
        client.ok(command).unwrap();
    }
    flip(&file);
    cluster.wait_until("the scrub finds it", PATIENCE, || metric(&cluster, 0, "mailnode_bodies_damaged") == 1.0);
    assert_has(&cli(&cluster, 0, &["verify"], 1), "ann@example.org, a deleted message");
    cli(&cluster, 0, &["undelete", USER, "--purge", "--yes"], 0);
    cli(&cluster, 0, &["verify"], 0);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_leaving_node_hands_over_the_last_sound_copy() {
    let mut cluster = start(2, &[]);
    let [(text, file)] = store(&cluster, 0, [LARGE]);
    flip(&file);
    cli(&cluster, 0, &["node", "remove", cluster.name(1), "--wait", "--yes"], 0);
    cluster.ended(1);
    assert_has(&imap(&cluster, 0, "FETCH 1 BODY.PEEK[]"), &text);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_leaving_node_keeps_the_last_damaged_copy() {
    let mut cluster = start(2, &[]);
    let [(text, file)] = store(&cluster, 1, [LARGE]);
    cut(&find(&cluster, 0, "bodies", &text).unwrap());
    flip(&file);
    cli(&cluster, 0, &["node", "remove", cluster.name(1), "--wait", "--yes"], 0);
    assert_has(&cluster.ended(1).1, "its file is kept");
    assert!(find(&cluster, 1, "set-aside/damaged", &text.replace("1000 EUR", "9000 EUR")).is_some());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_salvage_repairs_messages_from_a_node_that_was_down_during_its_removal() {
    let mut cluster = start(3, &[]);
    let [(text, _)] = store(&cluster, 2, [LARGE]);
    cluster.kill(2);
    for node in [0, 1] {
        flip(&find(&cluster, node, "bodies", &text).unwrap());
    }
    cli(&cluster, 0, &["node", "remove", cluster.name(2), "--wait", "--yes"], 0);
    cli(&cluster, 0, &["cluster", "salvage", "--yes", cluster.data(2).to_str().unwrap()], 0);
    assert_has(&imap(&cluster, 1, "FETCH 1 BODY.PEEK[]"), &text);
}
