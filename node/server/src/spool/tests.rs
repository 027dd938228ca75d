//! The spool on a real file system.

use super::*;
use crate::limits::spool::{PENDING_PER_USER_MAX, RECIPIENTS_MAX, UNFINISHED_AGE_MAX};
use cluster::{Clock as _, SystemClock};
use std::fs::Permissions;
use std::io::{Read, Write};
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::PathBuf;
use tempfile::TempDir;

const MESSAGE: &str = "Subject: s\r\n\r\ntext\r\n";

fn data_in(parent_mode: u32) -> (TempDir, PathBuf) {
    let parent = tempfile::tempdir().unwrap();
    fs::set_permissions(parent.path(), Permissions::from_mode(parent_mode)).unwrap();
    let data = parent.path().join("data");
    fs::create_dir(&data).unwrap();
    (parent, data)
}

fn shared() -> (TempDir, Spool, PathBuf) {
    let (parent, data) = data_in(0o755);
    (parent, Spool::open_for_node(&data).unwrap(), data.with_extension("spool"))
}

fn to_root() -> Envelope {
    Envelope { sender: Some("ann".into()), recipients: vec!["root".into()], ..Envelope::default() }
}

fn send(spool: &Spool, message: &str) -> String {
    let mut draft = spool.draft(&to_root()).unwrap();
    draft.write(message.as_bytes()).unwrap();
    draft.commit().unwrap()
}

fn count(directory: &Path) -> usize {
    fs::read_dir(directory).unwrap().filter(|entry| entry.as_ref().unwrap().file_name() != place::STATE_NAME).count()
}

#[test]
fn a_new_message_is_noticed_without_a_listing() {
    let (_parent, spool, _) = shared();
    let arrivals = Arrivals::new().unwrap();
    assert!(arrivals.watch(&spool));
    let mut draft = spool.draft(&to_root()).unwrap();
    draft.write(MESSAGE.as_bytes()).unwrap();
    arrivals.take();
    spool.reopen();
    assert!(spool.pending(None).unwrap().is_empty() && !arrivals.take());
    draft.commit().unwrap();
    assert_eq!((arrivals.take(), arrivals.take()), (true, false));
}

#[test]
fn a_message_is_read_as_a_copy_that_its_owner_cannot_change() {
    let (parent, spool, directory) = shared();
    let name = send(&Spool::of(&parent.path().join("./data/")), MESSAGE);
    assert_eq!(fs::metadata(&directory).unwrap().mode() & 0o7777, 0o3733);
    assert_eq!(fs::metadata(directory.join(&name)).unwrap().mode() & 0o7777, 0o640);
    assert_eq!(spool.pending(None).unwrap(), [name.as_str()]);
    assert_eq!(spool.waiting().unwrap()[0].envelope, to_root());
    let mut spooled = spool.read(&name).unwrap().unwrap();
    fs::write(directory.join(&name), "changed").unwrap();
    let mut text = String::new();
    spooled.content.read_to_string(&mut text).unwrap();
    assert_eq!((text.as_str(), spooled.size), (MESSAGE, MESSAGE.len() as u64));
    assert_eq!(spooled.uid, rustix::process::geteuid().as_raw());
    spooled.file.remove().unwrap();
    spooled.file.remove().unwrap();
    assert_eq!(count(&directory), 0);
}

#[test]
fn files_that_sendmail_did_not_leave_so_are_set_aside() {
    let changes: [fn(&Path); 7] = [
        |file| fs::hard_link(file, file.parent().unwrap().with_file_name("link")).unwrap(),
        |file| fs::set_permissions(file, Permissions::from_mode(0o666)).unwrap(),
        |file| fs::write(file, "root:secret:1\n").unwrap(),
        |file| fs::write(file, fs::read_to_string(file).unwrap().replacen('\n', "1\n", 1)).unwrap(),
        |file| File::options().append(true).open(file).unwrap().write_all(b"bare\n").unwrap(),
        |file| File::options().append(true).open(file).unwrap().set_len(1 << 30).unwrap(),
        |file| {
            let elsewhere = file.parent().unwrap().with_file_name("elsewhere");
            fs::rename(file, &elsewhere).unwrap();
            symlink(elsewhere, file).unwrap();
        },
    ];
    for (number, change) in changes.into_iter().enumerate() {
        let (_parent, spool, directory) = shared();
        let name = send(&spool, MESSAGE);
        change(&directory.join(&name));
        assert!(spool.read(&name).unwrap().is_none(), "change {number}");
        assert_eq!(count(&directory), 1, "change {number}");
        assert!(spool.pending(None).unwrap().is_empty(), "change {number}");
    }
}

#[test]
fn a_fifo_a_directory_and_a_renamed_file_hold_up_no_mail() {
    let (_parent, spool, directory) = shared();
    let [fifo, folder, renamed] = ["a", "b", "c"].map(|digit| digit.repeat(32));
    let (kind, mode) = (rustix::fs::FileType::Fifo, rustix::fs::Mode::from_raw_mode(0o640));
    rustix::fs::mknodat(rustix::fs::CWD, directory.join(&fifo), kind, mode, 0).unwrap();
    fs::create_dir_all(directory.join(&folder).join("content")).unwrap();
    fs::rename(directory.join(send(&spool, MESSAGE)), directory.join(&renamed)).unwrap();
    let good = send(&spool, MESSAGE);
    assert_eq!(spool.waiting().unwrap().len(), 1);
    for name in [fifo.as_str(), folder.as_str(), renamed.as_str(), "../data"] {
        assert!(spool.read(name).unwrap().is_none(), "{name}");
    }
    assert_eq!(spool.pending(None).unwrap(), [good]);
}

#[test]
fn stale_files_are_deleted_unless_their_writer_lives() {
    let (_parent, spool, directory) = shared();
    let (draft, complete) = (spool.draft(&to_root()).unwrap(), send(&spool, MESSAGE));
    for name in ["new-abandoned", "refused-1"] {
        fs::write(directory.join(name), "").unwrap();
    }
    for (later, left) in [(UNFINISHED_AGE_MAX / 2, 4), (UNFINISHED_AGE_MAX * 2, 2)] {
        assert_eq!(spool.pending(Some(SystemClock.now() + later.as_millis() as u64)).unwrap(), [complete.as_str()]);
        assert_eq!(count(&directory), left);
    }
    drop(draft);
    assert_eq!(count(&directory), 1);
}

#[test]
fn one_users_backlog_does_not_starve_another() {
    let mut oldest = scan::Oldest::default();
    (0..5_000).rev().for_each(|second| oldest.add(1_000, (second, 0, format!("flood {second}"))));
    oldest.add(0, (9_000, 0, "alarm".into()));
    let names = oldest.round_robin();
    assert_eq!(names[..3], ["flood 0", "alarm", "flood 1"]);
    assert_eq!(names.len(), PENDING_PER_USER_MAX + 1);
}

#[test]
fn without_a_safe_place_outside_the_spool_is_inside_and_is_still_read_later() {
    let (parent, data) = data_in(0o1777);
    assert_eq!(Spool::of(&data).draft(&to_root()).unwrap_err().kind(), io::ErrorKind::NotFound);
    let (outside, trap) = (data.with_extension("spool"), parent.path().join("trap"));
    fs::create_dir(&trap).unwrap();
    fs::set_permissions(&trap, Permissions::from_mode(0o3733)).unwrap();
    symlink(&trap, &outside).unwrap();
    let spool = Spool::open_for_node(&data).unwrap();
    let first = send(&spool, MESSAGE);
    assert!(data.join("spool").join(&first).exists());
    fs::remove_file(&outside).unwrap();
    fs::rename(&trap, &outside).unwrap();
    assert!(outside.join(send(&spool, MESSAGE)).exists());
    assert_eq!(spool.pending(None).unwrap().len(), 2);
    assert!(spool.read(&first).unwrap().is_some());
}

#[test]
fn envelopes_and_sizes_beyond_the_limits_are_refused() {
    let (_parent, spool, directory) = shared();
    for envelope in [
        Envelope::default(),
        Envelope { recipients: vec!["a".into(); RECIPIENTS_MAX + 1], ..to_root() },
        Envelope { sender: Some("a\r\nRCPT TO:<b>".into()), ..to_root() },
        Envelope { full_name: Some("a\nBcc: b".into()), ..to_root() },
        Envelope { notify: Some("often".into()), ..to_root() },
    ] {
        assert_eq!(spool.draft(&envelope).unwrap_err().kind(), io::ErrorKind::InvalidInput);
    }
    let huge = vec![0; mail_core::limits::MESSAGE_BYTES_MAX as usize + 1];
    assert_eq!(spool.draft(&to_root()).unwrap().write(&huge).unwrap_err().kind(), io::ErrorKind::InvalidInput);
    assert_eq!(count(&directory), 0);
}

#[test]
fn a_closed_spool_takes_nothing_and_keeps_its_mail_for_the_next_node() {
    let (parent, spool, _) = shared();
    let (data, name) = (parent.path().join("data"), send(&spool, MESSAGE));
    let unfinished = spool.draft(&to_root()).unwrap();
    Spool::close(&data).unwrap();
    assert_eq!(unfinished.commit().unwrap_err().kind(), io::ErrorKind::NotFound);
    // The pickup goes on listing while the node leaves.
    spool.pending(Some(SystemClock.now())).unwrap();
    assert!(spool.draft(&to_root()).unwrap_err().to_string().contains("removed from its cluster"));
    assert_eq!(spool.waiting().unwrap().len(), 1);
    assert_eq!(Spool::open_for_node(&data).unwrap().pending(None).unwrap(), [name]);
    assert!(spool.draft(&to_root()).is_ok());
}

#[test]
fn nothing_that_a_user_puts_into_the_spool_closes_it_or_keeps_it_open() {
    let plants: [fn(&Path); 4] = [
        |path| fs::write(path, "").unwrap(),
        |path| symlink("nowhere", path).unwrap(),
        |path| {
            fs::create_dir_all(path.join("content")).unwrap();
            fs::set_permissions(path, Permissions::from_mode(0o777)).unwrap();
        },
        |path| {
            fs::create_dir(path).unwrap();
            // Only root can play another user.
            let is_foreign = std::os::unix::fs::chown(path, Some(54_321), None).is_ok();
            fs::set_permissions(path, Permissions::from_mode(if is_foreign { place::CLOSED } else { 0o555 })).unwrap();
        },
    ];
    for (number, plant) in plants.into_iter().enumerate() {
        let (parent, spool, directory) = shared();
        // As before the node's first start.
        fs::remove_dir(directory.join(place::STATE_NAME)).unwrap();
        plant(&directory.join(place::STATE_NAME));
        assert!(spool.draft(&to_root()).is_ok(), "plant {number}");
        Spool::close(&parent.path().join("data")).unwrap();
        assert!(spool.draft(&to_root()).is_err(), "plant {number}");
        spool.reopen();
        assert!(spool.draft(&to_root()).is_ok(), "plant {number}");
    }
}

#[test]
fn progress_survives_a_change_of_the_ctime_and_keeps_the_order() {
    let (_parent, spool, directory) = shared();
    let (other, name) = (send(&spool, MESSAGE), send(&spool, MESSAGE));
    let file = spool.read(&name).unwrap().unwrap().file;
    for proposed_at in [Some(9_000), None] {
        let progress = Progress { spooled_at: 5_000, deferred_ms: 7, proposed_at };
        file.record(progress).unwrap();
        fs::set_permissions(directory.join(file.name()), Permissions::from_mode(0o640)).unwrap();
        assert_eq!(spool.pending(None).unwrap(), [file.name(), other.clone()]);
        assert_eq!(spool.read(&file.name()).unwrap().unwrap().file.progress(), progress);
        assert_eq!(spool.waiting().unwrap()[0].name, name);
    }
}

#[test]
fn a_refused_message_is_kept_and_can_be_sent_with_its_progress() {
    let (parent, spool, directory) = shared();
    let file = spool.read(&send(&spool, MESSAGE)).unwrap().unwrap().file;
    let progress = Progress { spooled_at: 5_000, deferred_ms: 7, proposed_at: Some(6_000) };
    file.record(progress).unwrap();
    fs::set_permissions(directory.join(file.name()), Permissions::from_mode(0o644)).unwrap();
    let left = || Spool::count_for_node(&parent.path().join("data")).unwrap();
    assert_eq!(left(), 1);
    assert!(spool.read(&file.name()).unwrap().is_none());
    assert!(spool.pending(Some(2 * SystemClock.now())).unwrap().is_empty());
    assert_eq!(left(), 1);

    let refused = Spool::refused_for_node(&parent.path().join("data")).unwrap().unwrap().first;
    fs::set_permissions(&refused, Permissions::from_mode(0o640)).unwrap();
    let original = refused.to_str().unwrap().rsplit('-').next().unwrap();
    fs::rename(&refused, directory.join(original)).unwrap();
    assert_eq!(spool.pending(None).unwrap(), [file.name()]);
    assert_eq!(spool.read(&file.name()).unwrap().unwrap().file.progress(), progress);
}

#[test]
fn a_file_with_the_longest_name_is_set_aside_too() {
    let (parent, spool, directory) = shared();
    let name = format!("{}.{}.0", "a".repeat(32), "0".repeat(220));
    fs::write(directory.join(&name), "").unwrap();
    fs::create_dir(directory.join(format!("refused-0-{}", "b".repeat(32)))).unwrap();
    assert!(spool.read(&name).unwrap().is_none());
    assert_eq!(Spool::refused_for_node(&parent.path().join("data")).unwrap().unwrap().count, 1);
    assert!(spool.pending(None).unwrap().is_empty());
}

#[test]
fn litter_is_deleted_by_a_trusted_clock_even_if_it_is_from_the_future() {
    let (_parent, spool, directory) = shared();
    let complete = send(&spool, MESSAGE);
    fs::write(directory.join("new-abandoned"), "").unwrap();
    for (at, left) in [(None, 2), (Some(SystemClock.now() / 2), 1)] {
        assert_eq!(spool.pending(at).unwrap(), [complete.as_str()]);
        assert_eq!(count(&directory), left);
    }
}
