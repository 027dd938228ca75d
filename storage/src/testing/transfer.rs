//! Snapshot transfers: they work on bounded parts of a shard, resume after an interruption, and leave no body behind.

use super::checks;
use super::crash::{ALWAYS, World};
use super::driver::{Driver, GROUP, Observer, wait};
use super::flaws::{append, propose};
use super::workload::{Step, body, destroy_card, effort, put_card, script};
use crate::bodies::place;
use crate::disk::Disk;
use crate::limits::{ABANDONED_ROUNDS_MAX, MANIFEST_PAGE_BODIES, PAGE_ROWS};
use crate::snapshot::{Cursor, Position};
use crate::{Install, Snapshot};
use model::{AccountId, BodyHash, GroupId};
use std::io;

const BATCH_BODIES: usize = 2;
const CLEAN_UP: [Step; 5] = [Step::Tick, Step::Purge, Step::Tick, Step::Tick, Step::Tick];

pub struct Received {
    pub install: Install,
    position: Position,
    fetched: usize,
}

impl Received {
    fn finish(self) -> io::Result<()> {
        wait(|done| self.install.finish(self.position, done))
    }
}

pub fn transfer(source: &Driver, target: &Driver) -> io::Result<()> {
    receive(source, target)?.finish()
}

fn snapshot(source: &Driver) -> Snapshot {
    wait(|done| source.store.state(GROUP).unwrap().snapshot(done)).unwrap()
}

fn manifest_pages(snapshot: &Snapshot) -> Vec<Vec<BodyHash>> {
    let page = |after| snapshot.manifest(after).unwrap();
    std::iter::successors(Some(page(None)), |before| before.last().map(|last| page(Some(*last)))).collect()
}

pub fn receive(source: &Driver, target: &Driver) -> io::Result<Received> {
    let (snapshot, install) = (snapshot(source), target.store.state(GROUP)?.install()?);
    let mut cursor = Cursor::default();
    while let Some(chunk) = snapshot.read(&mut cursor)? {
        install.write(&chunk)?;
    }
    install.add_to_manifest(&manifest_pages(&snapshot).concat())?;
    let (mut after, mut fetched) = (None, 0);
    while let Some(batch) = install.batch(after, BATCH_BODIES)? {
        for hash in &batch.missing {
            let body = source.store.bodies().open_body(hash)?;
            let mut bytes = vec![0; body.len() as usize];
            body.read_at(0, &mut bytes)?;
            let mut staged = target.store.bodies().stage();
            staged.write(&bytes)?;
            assert!(staged.finish_as(*hash)?);
        }
        fetched += batch.missing.len();
        after = Some(batch.last);
        install.place(batch)?;
    }
    Ok(Received { install, position: snapshot.position().clone(), fetched })
}

/// A node whose INBOX has the bodies with these numbers.
pub fn node(numbers: impl IntoIterator<Item = u64>) -> (World, Driver) {
    let world = World::new(ALWAYS, 1);
    let driver = world.open().unwrap();
    let mut steps = script(1, 2);
    steps.extend((1..).zip(numbers).map(|(at, number)| propose(at, append(1, body(number, false)))));
    steps.extend([Step::Apply, Step::Tick]);
    driver.play(&steps).unwrap();
    (world, driver)
}

/// The target has the state of `expected`, and no other file.
fn assert_has_only(world: &World, target: &Driver, expected: &Driver) {
    target.play(&CLEAN_UP).unwrap();
    checks::rows_agree(&target.store, &Observer::of(&expected.observer)).unwrap();
    checks::bodies_whole(&target.store).unwrap();
    checks::files_agree(&target.store, &world.disk.paths()).unwrap();
    checks::nothing_left_over(&target.store, &world.disk.paths()).unwrap();
}

/// A node whose account has cards with the bodies 0 to 3, from entry 3 on.
pub fn node_with_cards() -> (World, Driver) {
    let (world, driver) = node([]);
    let mut steps = Vec::from_iter((0..4).map(|number| propose(1 + number, put_card(AccountId(1), number))));
    steps.extend([Step::Apply, Step::Tick]);
    driver.play(&steps).unwrap();
    (world, driver)
}

#[test]
fn the_files_of_resources_come_and_go_with_entries_and_snapshots() {
    let ((source_world, source), (world, target)) = (node_with_cards(), node([]));
    let has = |driver: &Driver| [0, 1].map(|number| driver.store.bodies().contains(&body(number, true).hash).unwrap());
    transfer(&source, &target).unwrap();
    assert_has_only(&world, &target, &source);
    assert_eq!(has(&target), [true, true]);
    source.play(&[propose(5, destroy_card(AccountId(1), 0)), Step::Apply, Step::Tick]).unwrap();
    transfer(&source, &target).unwrap();
    assert_has_only(&world, &target, &source);
    assert_has_only(&source_world, &source, &source);
    assert_eq!([has(&source), has(&target)], [[false, true]; 2]);
}

/// Receivers of earlier releases fail on a hash that is listed twice.
#[test]
fn a_manifest_lists_each_body_once_in_bounded_pages() {
    let pages = manifest_pages(&snapshot(&node((0..20).chain(0..20)).1));
    assert!(pages.iter().all(|page| page.len() <= MANIFEST_PAGE_BODIES));
    let mut expected: Vec<BodyHash> = (0..20).map(|number| body(number, false).hash).collect();
    expected.sort();
    assert_eq!(pages.concat(), expected);
}

#[test]
fn only_the_last_batch_of_a_snapshot_stays_staged() {
    let ((_, source), (world, target)) = (node(0..40), node(0..10));
    let received = receive(&source, &target).unwrap();
    assert_eq!(received.fetched, 30);
    assert!(world.disk.list("staging").unwrap().len() <= BATCH_BODIES);
    received.finish().unwrap();
    assert_has_only(&world, &target, &source);
}

#[test]
fn a_large_folder_is_installed_in_bounded_steps() {
    let ((_, source), (_, target)) = (node(0..40), node(0..10));
    let redo_rows = || target.store.state(GROUP).unwrap().shared().meta.lock().redo_next as usize;
    let before = redo_rows();
    transfer(&source, &target).unwrap();
    // One more for the directories of each of the two accounts.
    assert_eq!(redo_rows() - before, 40_usize.div_ceil(PAGE_ROWS) + 2);
}

#[test]
fn a_snapshot_repairs_every_page_of_a_folder() {
    let ((_, source), (world, target)) = (node(0..11), node(0..10));
    for path in world.disk.paths().keys().filter(|path| path.contains("/cur/")) {
        world.disk.rename(path, &format!("{path}S")).unwrap();
    }
    transfer(&source, &target).unwrap();
    assert_has_only(&world, &target, &source);
}

#[test]
fn a_transfer_resumes_after_a_restart_and_drops_obsolete_bodies() {
    let ((_, first), (_, second), (world, target)) = (node(0..20), node(10..35), node([]));
    drop(receive(&first, &target).unwrap());
    target.play(&CLEAN_UP).unwrap();
    drop(target);
    world.crash(ALWAYS);
    let target = world.open().unwrap();
    target.play(&CLEAN_UP).unwrap();
    let received = receive(&second, &target).unwrap();
    assert_eq!(received.fetched, 15);
    received.finish().unwrap();
    assert_has_only(&world, &target, &second);
}

#[test]
fn a_crash_in_a_transfer_leaves_no_torn_or_forgotten_body() {
    let (_, source) = node(0..5);
    for allowed in 0.. {
        let (world, target) = node([0]);
        world.power.restore(allowed);
        let is_complete = receive(&source, &target).is_ok();
        drop(target);
        world.crash(ALWAYS);
        let target = world.open().unwrap();
        for hash in (0..5).map(|number| body(number, false).hash) {
            let has_file = world.disk.stat(&place(&hash)).unwrap().is_some();
            assert_eq!(target.store.bodies().open_here(&hash).is_ok(), has_file, "after {allowed} operations");
        }
        // The replica catches up from the log instead.
        target.play(&[propose(9, append(1, body(1, false))), Step::Apply]).unwrap();
        assert_has_only(&world, &target, &target);
        if is_complete {
            break;
        }
    }
}

/// A sync of files removes redo rows, so the next start cannot undo those steps of the installation.
#[test]
fn files_ahead_of_their_rows_agree_once_the_replica_has_caught_up() {
    let mut were_ahead = false;
    for (seed, by_log) in (1..=effort(8, 60)).flat_map(|seed| [(seed, true), (seed, false)]) {
        let (steps, world) = (script(seed, 60), World::new(ALWAYS, seed));
        let (source, target) = (World::new(ALWAYS, seed).open().unwrap(), world.open().unwrap());
        let play = |driver: &Driver, steps| driver.play(steps).and_then(|()| driver.apply()).unwrap();
        play(&source, &steps[..40]);
        play(&target, &steps[..20]);
        let received = receive(&source, &target).unwrap();
        received.install.change_files(received.position.index).unwrap();
        target.store.tick().unwrap();
        // Any synced write makes their removal durable.
        received.install.add_to_manifest(&[body(0, false).hash]).unwrap();
        drop((received, target));
        world.crash(ALWAYS);
        let target = world.open().unwrap();
        target.play(&CLEAN_UP).unwrap();
        assert_eq!(checks::bodies_whole(&target.store), Ok(()), "seed {seed}");
        target.settle().unwrap();
        were_ahead |= checks::files_agree(&target.store, &world.disk.paths()).is_err();
        play(&source, &steps[40..]);
        if by_log {
            play(&target, &steps[20..]);
        } else {
            transfer(&source, &target).unwrap();
        }
        target.settle().unwrap();
        println!("seed {seed}, by the log: {by_log}");
        assert_has_only(&world, &target, &source);
    }
    assert!(were_ahead);
}

#[test]
fn a_manifest_holds_a_body_that_another_group_removes() {
    let (_, target) = node(0..2);
    let (other, hashes) = (GroupId(4), [0, 1].map(|number| body(number, false).hash));
    let present = || hashes.map(|hash| target.store.bodies().contains(&hash).unwrap());
    let install = target.store.state(other).unwrap().install().unwrap();
    install.add_to_manifest(&hashes[..1]).unwrap();
    target.store.erase(GROUP).unwrap();
    assert_eq!(present(), [true, false]);
    target.store.erase(other).unwrap();
    assert_eq!(present(), [false, false]);
    assert!(install.add_to_manifest(&hashes).is_err());
}

#[test]
fn a_new_replica_frees_the_bodies_of_an_abandoned_transfer() {
    let ((_, source), world) = (node(0..5), World::new(ALWAYS, 2));
    let target = world.open().unwrap();
    drop(receive(&source, &target).unwrap());
    (0..ABANDONED_ROUNDS_MAX).for_each(|_| target.store.tick().unwrap());
    assert!(target.store.bodies().contains(&body(0, false).hash).unwrap());
    assert_has_only(&world, &target, &target);
}

#[test]
fn scattered_missing_bodies_share_a_batch_until_the_transfer_is_superseded() {
    let ((_, source), (_, target)) = (node(0..40), node(0..37));
    let state = target.store.state(GROUP).unwrap();
    let install = state.install().unwrap();
    install.add_to_manifest(&manifest_pages(&snapshot(&source)).concat()).unwrap();
    let batch = install.batch(None, 3).unwrap().unwrap();
    assert_eq!(batch.missing.len(), 3);
    let _later = state.install().unwrap();
    assert!(install.place(batch).is_err() && install.batch(None, 3).is_err() && install.write(&[]).is_err());
}
