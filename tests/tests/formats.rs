//! Data directories of earlier formats open, and hold what was put into them. `tests/formats/make.sh` made them, each
//! with the release that wrote its format; none is ever replaced.

use clients::imap::Imap;
use clients::smtp::Smtp;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use tests::node::{Node, binary};
use tests::programs::{Program, require};

/// A leader looks for such accounts every ten seconds.
const PATIENCE: Duration = Duration::from_secs(120);

fn archives() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("formats");
    let entries = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    entries.filter(|path| path.to_string_lossy().ends_with(".tar.gz")).collect()
}

fn unpack(archive: &Path, into: &Path) -> PathBuf {
    let status = Command::new("tar").arg("xzf").arg(archive).arg("-C").arg(into).status().unwrap();
    assert!(status.success(), "{}", archive.display());
    into.join("data")
}

fn fetched(imap: &mut Imap, command: &str) -> String {
    let answer = imap.ok(command).unwrap();
    answer.untagged.iter().map(|line| String::from_utf8_lossy(line).into_owned()).collect()
}

/// Mail of earlier formats has no threads until its account is indexed.
fn wait_until_indexed(imap: &mut Imap) {
    let deadline = Instant::now() + PATIENCE;
    loop {
        let threads = fetched(imap, "UID FETCH 1:* (THREADID)");
        if !threads.contains("NIL") {
            return;
        }
        assert!(Instant::now() < deadline, "{threads}");
        std::thread::park_timeout(Duration::from_millis(100));
    }
}

fn check(node: &Node) {
    let report = String::from_utf8(node.cli(&["status"]).stdout).unwrap();
    assert!(report.contains("mailnode settings set spam-filter true"), "the filter stays off: {report}");
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login("ann@example.org", "secret-of-ann").unwrap();
    let status = fetched(&mut imap, "STATUS INBOX (MESSAGES UIDNEXT)");
    assert!(status.contains("MESSAGES 4") && status.contains("UIDNEXT 6"), "{status}");
    let folders = fetched(&mut imap, "LIST \"\" *");
    assert!(folders.contains("Projects/2026"), "{folders}");
    imap.ok("SELECT INBOX").unwrap();
    let flags = fetched(&mut imap, "UID FETCH 1:* (UID FLAGS)");
    for (number, uid) in [(1, 1), (2, 2), (3, 4), (4, 5)] {
        assert!(flags.contains(&format!("* {number} FETCH (UID {uid} ")), "{flags}");
    }
    let first = flags.lines().next().unwrap_or_default();
    assert!(first.contains("\\Seen") && first.contains("work"), "{flags}");
    let large = fetched(&mut imap, "UID FETCH 5 (BODY[TEXT])");
    assert_eq!(large.matches(&"x".repeat(60)).count(), 1000);
    imap.ok("SELECT Archive").unwrap();
    let copied = fetched(&mut imap, "FETCH 1 (BODY[HEADER.FIELDS (SUBJECT)])");
    assert!(copied.contains("Subject: number 1"), "{copied}");

    let mut smtp = Smtp::connect(node.address("smtp")).unwrap();
    smtp.command("EHLO client.example.net").unwrap().expect(250).unwrap();
    let message = b"Subject: new\r\n\r\nnew\r\n";
    smtp.deliver("bob@example.net", &["sales@example.org"], message).unwrap().expect(250).unwrap();
    imap.ok("SELECT INBOX").unwrap();
    let new = fetched(&mut imap, "UID FETCH 6 (BODY[HEADER.FIELDS (SUBJECT)])");
    assert!(new.contains("Subject: new"), "{new}");
    wait_until_indexed(&mut imap);
    let after = fetched(&mut imap, "UID FETCH 1:4 (UID FLAGS)");
    assert!(flags.starts_with(&after), "{after}");
}

#[test]
fn every_earlier_format_opens_and_goes_on() {
    let archives = archives();
    assert!(!archives.is_empty());
    for archive in archives {
        let directory = tempfile::tempdir().unwrap();
        let data = unpack(&archive, directory.path());
        let node = Node::start(&data).unwrap_or_else(|error| panic!("{}: {error}", archive.display()));
        check(&node);
        assert!(node.stop().0.success(), "{}", archive.display());
        let again = Node::start(&data).unwrap();
        let (status, log) = again.stop();
        assert!(status.success(), "{log}");
    }
}

/// `tests/formats/release.py` filled a node of each release, and checks all of it from outside.
fn check_release(format: u32) {
    run("release.py", "check", format);
}

/// Runs a script of `tests/formats` on the archive of a format.
fn run(script: &str, command: &str, format: u32) {
    require(&["python3", "openssl", "xz"]);
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("formats").join(script);
    let home = tempfile::tempdir().unwrap();
    let check = Program::new("python3", home.path()).args([script]).args([command]).args([binary()]);
    check.args([format.to_string()]).patience(5 * PATIENCE).run().ok();
}

#[test]
#[ignore = "needs xz, python3 and openssl"]
fn the_release_of_format_2_opens_whole() {
    check_release(2);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_release_of_format_11_opens_whole() {
    check_release(11);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_release_of_format_12_opens_whole() {
    check_release(12);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_release_of_format_13_opens_whole() {
    check_release(13);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_release_of_format_14_opens_whole() {
    check_release(14);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_release_of_format_15_opens_whole() {
    check_release(15);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_release_of_format_16_opens_whole() {
    check_release(16);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_release_of_format_17_opens_whole() {
    check_release(17);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_release_of_format_18_opens_whole() {
    check_release(18);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_release_of_format_19_opens_whole() {
    check_release(19);
}

#[test]
#[ignore = "needs xz, python3 and openssl"]
fn the_release_of_format_20_opens_whole() {
    check_release(20);
}

#[test]
#[ignore = "needs xz, python3 and openssl"]
fn a_killed_cluster_below_the_floor_opens_whole_or_is_recovered_from_one_node() {
    run("cluster.py", "check", 19);
    run("cluster.py", "recover", 19);
}

/// An archive names the addresses of its nodes, so all runs of one format are in one test.
#[test]
#[ignore = "long: .ci/full processes"]
fn the_killed_clusters_of_the_other_releases_open_whole_or_are_recovered_from_one_node() {
    for format in [2, 11, 18, 20] {
        run("cluster.py", "check", format);
        run("cluster.py", "recover", format);
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_backups_of_releases_are_restored_whole_and_by_account() {
    for format in [18, 19, 20] {
        run("backups.py", "check", format);
    }
}
