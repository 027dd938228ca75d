//! Moments, snapshots, pruning and generations, on each kind of target.

use super::*;
use tests::cluster::wait_until;
use tests::programs::require;
use tests::real_mail::real_mail;

const LARGE_BYTES: usize = 9_000_000;

fn every_moment_is_restored_until_it_is_pruned(shell: &Shell, target: &str) {
    let (node, mut imap) = shell.start_live();
    append(&mut imap, "Archive", "", &letter("spans-packs", LARGE_BYTES));
    let set = shell.run("live", &format!("backup set {target}")).ok();
    fs::write(shell.path("key"), set.lines().find_map(|line| line.strip_prefix("key: ")).unwrap()).unwrap();
    assert!(!shell.run("live", &format!("backup set {target} --keep 9d --yes")).ok().contains("key"));
    shell.save();
    for mail in real_mail(20).iter().filter(|mail| mail.bytes.len() < 100_000 && !mail.bytes.contains(&0)) {
        append(&mut imap, "INBOX", "\\Seen work", &mail.bytes);
    }
    let (early, large) = (content(&mut imap, "INBOX"), content(&mut imap, "Archive"));
    let moment = chrono::Utc::now().to_rfc3339();
    wait_until("a later millisecond", PATIENCE, || chrono::Utc::now().to_rfc3339()[..23] != moment[..23]);
    expunge(&mut imap, "INBOX", "1:2");
    assert_eq!(
        shell.json("live", "backup list").as_array().unwrap().len(),
        1,
        "setting it twice starts one generation"
    );
    let size = || shell.json("live", "backup list")[0]["bytes"].as_u64().unwrap() as usize;
    shell.save();
    let before = size();
    shell.run("live", "backup now --snapshot").ok();
    assert!(size() - before < LARGE_BYTES / 20, "bodies are uploaded once");

    let restore = format!("restore {target} --key-file key");
    let steps = shell.run("early", &format!("{restore} --at {moment}")).ok();
    assert!(steps.contains("--hostname mail.example.org"), "{steps}");
    let restored = shell.start("early");
    assert_eq!(["INBOX", "Archive"].map(|folder| content(&mut login(&restored, ANN), folder)), [early, large]);
    let keys = |data| shell.run(data, "domain dkim list example.org").ok();
    assert_eq!(keys("early"), keys("live"));
    shell.fails("early", "backup now", 1, "paused since the restore");
    drop(restored);

    expunge(&mut imap, "Archive", "1");
    shell.run("live", &format!("undelete {ANN} --purge --folder Archive --yes")).ok();
    shell.run("live", "backup now --snapshot").ok();
    assert_eq!(shell.json("live", "backup prune")["objects"], 0);
    shell.run("live", "backup prune --keep 0s --yes").ok();
    assert!(size() < before - LARGE_BYTES / 3, "the purged message has left the backup");
    shell.fails("pruned", &format!("{restore} --at {moment}"), 1, "reaches back only to");
    let late = content(&mut imap, "INBOX");
    drop(node);

    shell.run("late", &restore).ok();
    let restored = shell.start("late");
    assert_eq!(content(&mut login(&restored, ANN), "INBOX"), late);
    assert_eq!(shell.json("late", &format!("undelete {ANN} --list")).as_array().unwrap().len(), 2);
    assert!(shell.run("late", &format!("backup set {target}")).ok().contains("kept for 9 d"));
    shell.run("late", "backup now").ok();
    let generations = || shell.json("none", &format!("backup list {target} --key-file key")).as_array().unwrap().len();
    assert_eq!(generations(), 2);
    shell.run("late", "backup prune --keep 0s --yes").ok();
    assert_eq!(generations(), 1);
    shell.run("late", "backup verify").ok();
}

#[test]
fn in_a_directory() {
    every_moment_is_restored_until_it_is_pruned(&Shell::new(None), "target");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn on_garage() {
    let s3 = S3::garage();
    every_moment_is_restored_until_it_is_pruned(&Shell::new(Some(s3)), "s3://mail");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn on_seaweedfs() {
    let s3 = S3::seaweedfs();
    every_moment_is_restored_until_it_is_pruned(&Shell::new(Some(s3)), "s3://mail/a/prefix");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_recovery_starts_a_generation_that_follows_by_itself() {
    let shell = Shell::new(None);
    let (node, _) = shell.start_live();
    shell.run("live", "backup set target --key-file key").ok();
    shell.save();
    node.stop();
    shell.run("live", "cluster recover --yes").ok();
    let node = shell.start("live");
    shell.save();
    assert_eq!(shell.json("live", "backup list").as_array().unwrap().len(), 2);
    append(&mut login(&node, ANN), "INBOX", "", &letter("after", 100));
    let appended = chrono::Utc::now().to_rfc3339();
    wait_until("the message is saved", PATIENCE, || {
        std::thread::park_timeout(std::time::Duration::from_millis(500));
        shell.json("live", "status")["backup"]["saved_until"].as_str() > Some(&appended)
    });
    assert_eq!(shell.json("restored", "restore target --key-file key")["messages"], 1);
}

/// `tests/formats/backup.sh` has made it.
#[test]
#[ignore = "needs xz"]
fn a_backup_of_version_1_is_restored() {
    require(&["xz"]);
    let shell = Shell::new(None);
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/formats/backup-1.tar.xz");
    Program::new("tar", shell.home.path()).args(["-xf", archive]).run().ok();
    shell.run("none", "backup verify target --key-file key").ok();
    shell.run("live", "restore target --key-file key").ok();
    let node = shell.start("live");
    let mut imap = login(&node, ANN);
    imap.ok("EXAMINE INBOX").unwrap();
    let text = imap.ok("FETCH 1:* BODY.PEEK[]").unwrap().text();
    assert!(text.contains("in the snapshot") && text.contains("in the log"), "{text}");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn giving_up_history_needs_yes_and_is_audited() {
    let shell = Shell::new(None);
    let _live = shell.start_live();
    shell.run("live", "backup set target --key-file key").ok();
    shell.run("live", "backup now").ok();
    for command in ["backup set target --keep 6m", "backup prune --keep 2m", "undelete --retention 6m"] {
        shell.fails("live", command, 1, "--yes");
        shell.run("live", &format!("{command} --yes")).ok();
    }
    shell.run("live", "backup off").ok();
    shell.fails("live", "backup set target --keep 5m", 1, "Restores will reach back only 5 min");
    shell.run("live", "backup prune --keep 1d --yes").ok();
    let id = "0".repeat(32);
    shell.run("live", &format!("undelete {ANN} --purge --id {id} --yes"));
    let audit = shell.run("live", "audit").ok();
    for part in ["target --keep 360s", "backup prune --keep 86400s", &format!("--purge --id {id}")] {
        assert!(audit.contains(part), "{part}: {audit}");
    }
}
