//! A wrong key, lost objects and failing targets give a clear error and change nothing.

use super::*;
use tests::disk::Disk;

const RESTORE: &str = "restore target --key-file key";

#[test]
fn a_wrong_key_or_a_bad_object_restores_nothing() {
    let shell = Shell::new(None);
    let (_node, mut imap) = shell.start_live();
    append(&mut imap, "INBOX", "", &letter("first", 100));
    shell.run("live", "backup set target --key-file key").ok();
    shell.save();
    append(&mut imap, "INBOX", "", &letter("second", 100));
    shell.save();
    shell.run("live", "backup off").ok();
    Program::new("cp", shell.home.path()).args(["-r", "target", "copy"]).run().ok();
    expunge(&mut imap, "INBOX", "1:2");
    fs::write(shell.path("wrong"), KEY.replace('a', "b")).unwrap();
    shell.fails("empty", "restore copy --key-file wrong", 1, "wrong key");
    shell.fails("live", "backup set copy --key-file wrong", 1, "wrong key");
    shell.fails("empty", "restore nowhere --key-file key", 1, "no backup found");
    shell.fails("live", RESTORE, 1, "is not empty");

    let objects = files(&shell.path("copy"));
    let newest = |kind: &Path| objects.iter().rfind(|path| path.parent().unwrap().ends_with(kind)).unwrap();
    let restore = "restore copy --key-file key";
    let shard = newest("packs".as_ref()).ancestors().nth(2).unwrap();
    let of_shard = ["snapshots", "log", "rows", "catalogs", "packs"].map(|kind| newest(&shard.join(kind)));
    for object in of_shard.into_iter().chain([newest("checkpoints".as_ref()), newest("copy".as_ref())]) {
        let sound = fs::read(object).unwrap();
        for words in ["is damaged", "is missing"] {
            if words == "is damaged" {
                flip(object)
            } else {
                fs::remove_file(object).unwrap()
            }
            shell.fails("empty", restore, 1, words);
            shell.fails("empty", "backup verify copy --key-file key", 1, words);
            shell.fails("live", &format!("{restore} --account {ANN}"), 1, words);
            assert!(!shell.path("empty").exists() && content(&mut imap, "INBOX").is_empty(), "{object:?}");
        }
        fs::write(object, sound).unwrap();
    }

    let upload = of_shard[1].file_name().unwrap().to_str().unwrap().rsplit_once('-').unwrap().0;
    flip(&shard.join(format!("packs/{upload}-0")));
    shell.fails("rest", &format!("{restore} --skip-damaged"), 1, &format!("UID 2 in INBOX of {ANN} is lost"));
    let rest = shell.start("rest");
    let mut imap = login(&rest, ANN);
    imap.ok("SELECT INBOX").unwrap();
    assert!(imap.ok("FETCH 1 BODY[]").unwrap().text().contains("Subject: first"));
    shell.run("rest", &format!("{RESTORE} --account {ANN}")).ok();
    assert_eq!(content(&mut imap, "INBOX").len(), 2, "a sound backup repairs the rest");
    let _other = shell.start("other");
    shell.fails("other", "backup set copy --key-file key", 1, "holds the backup of another cluster");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_damaged_generation_is_reported_and_replaces_no_older_one() {
    let shell = Shell::new(None);
    let (node, mut imap) = shell.start_live();
    append(&mut imap, "INBOX", "", &letter("first", 100));
    shell.run("live", "backup set target --key-file key").ok();
    shell.save();
    shell.run("live", "backup now --full").ok();
    flip(files(&shell.path("target")).iter().rfind(|path| path.parent().unwrap().ends_with("packs")).unwrap());
    shell.fails("live", "backup prune --keep 0s --yes", 1, "older data is not pruned");
    shell.fails("live", "backup verify", 1, "backup now --full");
    assert!(shell.run("live", "status").ok().contains("the backup is damaged"));
    append(&mut imap, "INBOX", "", &letter("just-before-the-stop", 100));
    let expected = if node.stop().1.contains("not in the backup yet") { "restored" } else { "and 2 messages" };
    shell.fails("salvaged", &format!("{RESTORE} --skip-damaged"), 1, expected);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_absent_target_stops_no_mail_and_loses_no_moment() {
    let shell = Shell::new(None);
    let (node, mut imap) = shell.start_live();
    shell.run("live", "backup set target --key-file key").ok();
    shell.save();
    let progress = shell.path("live").join("backup-progress");
    tests::cluster::wait_until("the progress is stored", tests::cluster::PATIENCE, || progress.exists());
    fs::rename(shell.path("target"), shell.path("unmounted")).unwrap();
    append(&mut imap, "INBOX", "", &letter("first", 100));
    let moment = chrono::Utc::now().to_rfc3339();
    shell.fails("live", "backup now", 4, "mounted");
    // More than a log keeps without a backup.
    let filler = letter("filler", 30_000);
    (0..150).for_each(|_| append(&mut imap, "INBOX", "", &filler));
    node.stop();
    let _node = shell.start("live");
    shell.fails("live", "backup now", 4, "mounted");
    let status = shell.run("live", "status").ok();
    assert!(status.contains("last good backup") && status.contains("the backup is failing"), "{status}");
    fs::rename(shell.path("unmounted"), shell.path("target")).unwrap();
    shell.save();
    assert_eq!(shell.json("live", "status")["backup"]["problem"], Value::Null);
    assert_eq!(shell.json("early", &format!("{RESTORE} --at {moment}"))["messages"], 1);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_gap_is_listed_and_a_restore_into_it_is_incomplete() {
    let shell = Shell::new(None);
    let (_node, mut imap) = shell.start_live();
    shell.run("live", "backup set target --key-file key").ok();
    shell.save();
    fs::rename(shell.path("target"), shell.path("unmounted")).unwrap();
    append(&mut imap, "INBOX", "", &letter("first", 100));
    let moment = chrono::Utc::now().to_rfc3339();
    // More than a log keeps for a backup.
    let filler = letter("filler", 30_000);
    (0..11_000).for_each(|_| append(&mut imap, "INBOX", "", &filler));
    let mut messages = 11_001;
    // A log is compacted when it grows.
    tests::cluster::wait_until("the log is given up", PATIENCE, || {
        (0..50).for_each(|_| append(&mut imap, "INBOX", "", &filler));
        messages += 50;
        shell.json("live", "status")["log_entries"].as_u64().unwrap() < 10_000
    });
    fs::rename(shell.path("unmounted"), shell.path("target")).unwrap();
    shell.save();
    assert!(shell.run("live", "backup list").ok().contains("\ngap from "));
    shell.fails("inside", &format!("{RESTORE} --at {moment}"), 1, "ann@example.org is in shard");
    let end = shell.json("live", "backup list")[0]["gaps"][0]["until"].as_str().unwrap().to_owned();
    assert_eq!(shell.json("after", &format!("{RESTORE} --at {end}"))["messages"], messages);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_full_target_keeps_what_it_has() {
    let disk = Disk::mount(16);
    let (shell, target) = (Shell::new(None), disk.data().display().to_string());
    let (_node, mut imap) = shell.start_live();
    shell.run("live", &format!("backup set {target} --key-file key")).ok();
    shell.save();
    let filler = disk.fill();
    append(&mut imap, "INBOX", "", &letter("too-much", 3_000_000));
    shell.fails("live", "backup now", 4, "No space left");
    assert_eq!(shell.json("live", "backup verify")["bodies"], 0);
    fs::remove_file(filler).unwrap();
    shell.save();
    assert_eq!(shell.json("live", "backup verify")["bodies"], 1);
}

#[test]
fn s3_is_refused_without_keys_before_any_request() {
    let (shell, service) = (Shell::new(None), std::net::TcpListener::bind("127.0.0.1:0").unwrap());
    let line = format!("restore s3://mail --key-file key --endpoint http://{}", service.local_addr().unwrap());
    let said = shell.program("empty", &line).environment("AWS_ACCESS_KEY_ID", "").run().fails_with(2);
    service.set_nonblocking(true).unwrap();
    assert!(said.contains("AWS_SECRET_ACCESS_KEY") && service.accept().is_err(), "{said}");
}
