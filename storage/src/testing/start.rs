//! The start after a kill: its work on the disk before the group serves does not grow with the names that wait, and whatever
//! happens while they are brought in line, another kill among it, leaves rows, bodies and names right.

use super::driver::{Driver, GROUP, Observer};
use super::flaws::{World, append, propose};
use super::transfer::transfer;
use super::workload::{Step, body, body_bytes, effort, script};
use super::{checks, crash};
use crate::disk::{Disk, Errno, Failure};
use crate::key;
use crate::rows::Column;
use model::Flags;
use model::mailbox::{MailboxCommand, StoreMode};
use model::{AccountId, FolderId, UidSet};
use std::sync::Arc;

const ACCOUNT: AccountId = AccountId(1);
const INBOX: FolderId = FolderId(1);
const OTHER: FolderId = FolderId(2);

fn uids(first: u32, last: u32) -> UidSet {
    UidSet::from_ranges([(first, last)])
}

fn copy(uids: UidSet, destination: FolderId, remove: bool) -> MailboxCommand {
    MailboxCommand::Copy { account: ACCOUNT, source: INBOX, destination, uids, remove }
}

fn store(uids: UidSet, flags: Flags) -> MailboxCommand {
    let (mode, keywords) = (StoreMode::Add, Vec::new());
    MailboxCommand::Store { account: ACCOUNT, folder: INBOX, uids, mode, flags, keywords, unchanged_since: None }
}

fn expunge(uids: UidSet) -> MailboxCommand {
    MailboxCommand::Expunge { account: ACCOUNT, folder: INBOX, uids: Some(uids) }
}

fn rename(from: &str, to: &str) -> MailboxCommand {
    MailboxCommand::RenameFolder { account: ACCOUNT, from: from.into(), to: to.into() }
}

/// Has the node apply commands, each by itself.
fn command(driver: &Driver, first: u64, commands: impl IntoIterator<Item = MailboxCommand>) -> std::io::Result<()> {
    let mut numbered = (first..).zip(commands);
    numbered.try_for_each(|(at, command)| driver.play(&[propose(at, command), Step::Apply]))
}

/// Fills INBOX with `2^doublings` messages of one body whose names are in line and synced. Then, within a second, copies all
/// of them and gives all new flags.
fn busy_until_the_kill(driver: &Driver, doublings: u32) {
    driver.play(&script(1, 2)).unwrap();
    command(driver, 1, [append(1, body(1, false))]).unwrap();
    command(driver, 2, (0..doublings).map(|at| copy(uids(1, 1 << at), INBOX, false))).unwrap();
    driver.settle().unwrap();
    driver.play(&[Step::Tick]).unwrap();
    let all = uids(1, 2 << doublings);
    command(driver, 80, [store(all.clone(), Flags::SEEN)]).unwrap();
    // One round of renames is done and not synced.
    driver.play(&[Step::Tick]).unwrap();
    command(driver, 81, [copy(uids(1, 1 << doublings), INBOX, false), store(all, Flags::FLAGGED)]).unwrap();
}

#[test]
fn a_start_does_not_look_at_every_name_that_waits() {
    let operations = [3, 9].map(|doublings| {
        let world = World::new(1);
        let driver = world.open().unwrap();
        busy_until_the_kill(&driver, doublings);
        drop(driver);
        let before = world.flawed.operations();
        let driver = world.open().unwrap();
        let operations = world.flawed.operations() - before;
        assert!(driver.store.state(GROUP).unwrap().has_names_due());
        checks::rows_agree(&driver.store, &world.observer).unwrap();
        checks::bodies_whole(&driver.store).unwrap();
        world.check(&driver).unwrap();
        operations
    });
    assert_eq!(operations[0], operations[1], "operations of a start with 16 messages and with 1,024");
}

#[test]
fn each_kill_before_a_sync_leaves_as_much_to_do_as_the_one_before() {
    let world = World::new(1);
    world.open().unwrap().play(&[script(1, 2).as_slice(), &[Step::Apply]].concat()).unwrap();
    let work = MailboxCommand::CreateFolder { account: ACCOUNT, name: "Work".into(), special_use: None };
    command(&world.open().unwrap(), 90, [work]).unwrap();
    let redo = key::under(key::local(GROUP, key::Local::Redo));
    let written_bytes = [(); 8].map(|()| {
        let state = world.open().unwrap().store.state(GROUP).unwrap();
        state.settle_once().unwrap();
        state.shared().core.rows.last(Column::Local, &redo.start..&redo.end).unwrap().unwrap().1.len()
    });
    assert_eq!(written_bytes, [written_bytes[0]; 8]);
    world.check(&world.open().unwrap()).unwrap();
}

/// Changes of messages whose names are not in line, of their folders, and a snapshot.
fn go_on(driver: &Driver, snapshot_first: bool) -> std::io::Result<()> {
    let snapshot = |now| if now { driver.play(&[Step::Snapshot]) } else { Ok(()) };
    let changes = [
        store(uids(100, 120), Flags::DELETED),
        expunge(uids(100, 110)),
        copy(uids(200, 230), OTHER, true),
        rename("Work", "Play"),
        copy(uids(1, 20), OTHER, false),
        store(uids(1, 250), Flags::ANSWERED),
    ];
    driver.play(&[Step::Apply])?;
    snapshot(snapshot_first)?;
    for (at, change) in (100..).zip(changes) {
        command(driver, at, [change])?;
        driver.play(&[Step::Tick])?;
    }
    snapshot(!snapshot_first)
}

#[test]
fn a_second_kill_among_the_names_loses_nothing() {
    let world = |seed, allowed| {
        let world = crash::World::new(crash::ALWAYS, seed);
        let driver = world.open().unwrap();
        busy_until_the_kill(&driver, 7);
        let work = MailboxCommand::CreateFolder { account: ACCOUNT, name: "Work".into(), special_use: None };
        command(&driver, 90, [work, copy(uids(1, 70), OTHER, false)]).unwrap();
        drop(driver);
        match seed % 2 {
            // The process is killed, or the power fails.
            0 => world.power.restore(allowed),
            _ => world.crash(allowed),
        }
        world
    };
    for seed in 0..4 {
        let whole = world(seed, crash::ALWAYS);
        let driver = whole.open().unwrap();
        let started = whole.power.used();
        go_on(&driver, seed < 2).unwrap();
        drop(driver);
        let operations = whole.power.used();
        whole.check(&[]).unwrap_or_else(|why| panic!("seed {seed}, one kill: {why}"));
        for allowed in (started..operations).step_by(effort(7 * 37, 37)) {
            let world = world(seed, allowed);
            if let Ok(driver) = world.open() {
                // The power goes out somewhere in here.
                let _ = go_on(&driver, seed < 2);
            }
            match allowed % 2 {
                0 => world.power.restore(crash::ALWAYS),
                _ => world.crash(crash::ALWAYS),
            }
            world.check(&[]).unwrap_or_else(|why| panic!("seed {seed}, second kill after {allowed} operations: {why}"));
        }
    }
}

#[test]
fn a_missing_body_is_repaired_while_names_wait() {
    let world = World::new(1);
    let driver = world.open().unwrap();
    busy_until_the_kill(&driver, 7);
    let missing = body(3, true);
    driver.play(&[propose(90, append(1, missing.clone()))]).unwrap();
    world.disk.unlink(&format!("staging/{}", missing.hash.to_hex())).unwrap();
    driver.play(&[Step::Apply]).unwrap();
    drop(driver);
    let driver = world.open().unwrap();
    assert_eq!(driver.store.bodies().missing(), [missing.hash]);
    let mut staged = driver.store.bodies().stage();
    staged.write(&body_bytes(3)).unwrap();
    staged.finish_as(missing.hash).unwrap();
    driver.store.repair_bodies(&[missing.hash]).unwrap();
    assert_eq!(driver.store.bodies().missing(), []);
    assert!(driver.store.state(GROUP).unwrap().has_names_due());
    checks::bodies_whole(&driver.store).unwrap();
    driver.settle().unwrap();
    // The staged copy stays for an hour: a session that staged the same bytes may be about to name them.
    checks::files_agree(&driver.store, &world.disk.paths()).unwrap();
}

#[test]
fn a_group_is_removed_while_names_wait() {
    let world = World::new(1);
    let driver = world.open().unwrap();
    busy_until_the_kill(&driver, 7);
    drop(driver);
    let driver = world.open().unwrap();
    driver.store.erase(GROUP).unwrap();
    let left = |path: &String| path.contains("~1") || path.starts_with("bodies/") && path.len() > 60;
    assert_eq!(world.disk.paths().into_keys().find(left), None);
    drop(driver);
    let driver = Driver { store: world.open().unwrap().store, observer: Arc::default() };
    assert_eq!(driver.store.groups(), []);
    // It may come again, as new.
    busy_until_the_kill(&driver, 7);
    checks::rows_agree(&driver.store, &driver.observer).unwrap();
}

#[test]
fn a_snapshot_is_taken_over_by_a_group_that_could_not_start() {
    let (from, to) = (World::new(1), World::new(2));
    let source = from.open().unwrap();
    source.play(&script(1, 40)).unwrap();
    source.play(&[Step::Apply]).unwrap();
    let target = to.open().unwrap();
    busy_until_the_kill(&target, 3);
    command(&target, 90, [append(1, body(2, false))]).unwrap();
    drop(target);
    let (errno, under) = (Errno::IO, "bodies/".into());
    to.flawed.fail(Failure { errno, first: 0, count: u64::MAX, under, changes_only: false });
    let target = to.open().unwrap();
    assert!(!target.store.state(GROUP).unwrap().is_recovered());
    to.flawed.heal();
    transfer(&source, &target).unwrap();
    checks::rows_agree(&target.store, &Observer::of(&from.observer)).unwrap();
    checks::bodies_whole(&target.store).unwrap();
    checks::files_agree(&target.store, &to.disk.paths()).unwrap();
}
