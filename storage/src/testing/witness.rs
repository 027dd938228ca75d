//! A witness holds exactly the bodies after its released index, through power cuts, snapshots and a salvage (C11).

use super::checks;
use super::crash::{ALWAYS, World};
use super::driver::{Driver, GROUP, wait};
use super::flaws::{append, propose};
use super::transfer::{node, node_with_cards, receive, transfer};
use super::workload::{Step, body, body_bytes, script, seeds};
use crate::bodies::place;
use crate::disk::Disk;
use crate::snapshot::Position;
use crate::{GroupState, Held, Release};
use model::{BodyHash, GroupId};
use std::collections::BTreeSet;
use std::io;

const TICKS: [Step; 3] = [Step::Tick, Step::Tick, Step::Tick];

fn empty_witness(seed: u64) -> (World, Driver) {
    let world = World::new(ALWAYS, seed);
    let driver = world.open().unwrap();
    driver.store.become_witness().unwrap();
    (world, driver)
}

/// As [`node`]: the first body is that of entry 3.
fn witness(numbers: impl IntoIterator<Item = u64>) -> (World, Driver) {
    let (world, driver) = empty_witness(1);
    let mut steps = script(1, 2);
    steps.extend((1..).zip(numbers).map(|(at, number)| propose(at, append(1, body(number, false)))));
    steps.extend([Step::Apply, Step::Tick]);
    driver.play(&steps).unwrap();
    (world, driver)
}

fn state(driver: &Driver) -> GroupState {
    driver.store.state(GROUP).unwrap()
}

fn hash(number: u64) -> BodyHash {
    body(number, false).hash
}

fn release(driver: &Driver, upto: u64) {
    state(driver).release(upto, &BTreeSet::new()).unwrap();
    driver.play(&TICKS).unwrap();
}

fn search_strays(driver: &Driver) {
    (0..=crate::limits::STRAY_SWEEP_ROUNDS).for_each(|_| driver.store.tick().unwrap());
}

/// Asserts that these are all the files of mail on the disk.
#[track_caller]
fn assert_has_only(world: &World, numbers: impl IntoIterator<Item = u64>) {
    let is_mail = |path: &String| {
        ["mail/", "queue/", "staging/"].iter().any(|directory| path.starts_with(directory))
            || (path.starts_with("bodies/") && path.len() > 60)
    };
    let found: BTreeSet<String> = world.disk.paths().into_keys().filter(is_mail).collect();
    assert_eq!(found, BTreeSet::from_iter(numbers.into_iter().map(|number| place(&hash(number)))));
}

#[track_caller]
fn assert_holds_unreleased(driver: &Driver) {
    let state = state(driver);
    let (released, applied) = (state.released().unwrap_or(0), state.applied().map_or(0, |(index, _)| index));
    let proposed = driver.observer.proposed.lock();
    for entry in proposed.iter().take(applied as usize).skip(released as usize) {
        for body in entry.command.bodies() {
            assert_eq!(driver.store.bodies().open_here(&body.hash).unwrap().hash().unwrap(), body.hash);
        }
    }
    assert_eq!(driver.store.bodies().missing(), []);
}

/// Releases now and then, at times ahead of the log.
fn play_and_release(driver: &Driver, steps: &[Step], released: &mut Option<u64>) -> io::Result<()> {
    for (at, step) in (0_u64..).zip(steps) {
        driver.play(std::slice::from_ref(step))?;
        if at % 7 == 6 {
            driver.store.state(GROUP)?.release(at / 2, &BTreeSet::new())?;
            *released = Some(at / 2);
            driver.store.tick()?;
        }
    }
    Ok(())
}

#[test]
fn no_power_cut_makes_a_witness_lose_a_held_body_or_keep_a_released_one() {
    for seed in seeds(2) {
        let steps = script(seed, 30);
        for allowed in 0_u64.. {
            println!("seed {seed}, power cut after {allowed} operations");
            let ((world, driver), mut released) = (empty_witness(seed ^ allowed.wrapping_mul(0x9e37_79b9)), None);
            world.power.restore(allowed);
            let is_complete = play_and_release(&driver, &steps, &mut released).is_ok();
            drop(driver);
            world.crash(world.power.random(400));
            if let Ok(driver) = world.open() {
                // The power may go out again.
                let _ = driver.apply().and_then(|()| driver.play(&TICKS));
            }
            world.crash(ALWAYS);
            let driver = world.open().unwrap();
            assert!(driver.store.is_witness() && state(&driver).released() >= released);
            checks::acknowledged(&driver.store, &world.observer).unwrap();
            assert_holds_unreleased(&driver);
            driver.play(&[Step::Apply, Step::Tick, Step::Purge, Step::Tick, Step::Tick]).unwrap();
            checks::rows_agree(&driver.store, &world.observer).unwrap();
            assert_holds_unreleased(&driver);
            release(&driver, 100);
            assert_has_only(&world, []);
            if is_complete {
                break;
            }
        }
    }
}

#[test]
fn a_release_removes_bodies_before_the_log_is_purged_and_stops_below_a_missed_one() {
    let (world, driver) = witness([0, 1, 2, 0]);
    assert_eq!(driver.store.held().bodies, 4);
    state(&driver).release(6, &[hash(2), hash(8)].into()).unwrap();
    driver.play(&TICKS).unwrap();
    assert_eq!(state(&driver).released(), Some(4));
    assert_has_only(&world, [0, 2]);
    // Also below one of an entry that is not applied.
    driver.play(&[propose(9, append(1, body(5, false)))]).unwrap();
    state(&driver).release(9, &[hash(5)].into()).unwrap();
    assert_eq!(state(&driver).released(), Some(6));
    release(&driver, 9);
    driver.apply().unwrap();
    assert_has_only(&world, []);
    assert!(!state(&driver).holds_bodies() && driver.store.held() == Held::default());
    assert!(driver.store.cease_witness().is_err());
}

#[test]
fn a_file_that_no_row_leads_to_is_removed() {
    let (world, driver) = witness([0]);
    world.disk.create(&place(&hash(1))).unwrap().write_at(0, &body_bytes(1)).unwrap();
    search_strays(&driver);
    assert_has_only(&world, [0]);
}

#[test]
fn no_file_is_a_stray_while_there_are_no_rows() {
    let (world, driver) = empty_witness(1);
    world.disk.create(&place(&hash(1))).unwrap().write_at(0, &body_bytes(1)).unwrap();
    search_strays(&driver);
    assert_has_only(&world, [1]);
}

#[test]
fn the_body_of_an_unapplied_entry_is_no_stray_after_a_restart() {
    let (world, driver) = witness([0]);
    // The body is in its place already, so nothing is staged.
    driver.play(&[propose(2, append(1, body(0, false)))]).unwrap();
    release(&driver, 3);
    drop(driver);
    world.crash(ALWAYS);
    let driver = world.open().unwrap();
    search_strays(&driver);
    driver.apply().unwrap();
    search_strays(&driver);
    assert_has_only(&world, [0]);
}

#[test]
fn the_bodies_of_an_arriving_snapshot_are_no_strays() {
    let ((_, source), (world, driver)) = (node(0..3), empty_witness(1));
    release(&driver, 3);
    let _received = receive(&source, &driver).unwrap();
    search_strays(&driver);
    assert_has_only(&world, 1..3);
}

#[test]
fn the_releases_of_several_groups_cost_as_much_as_one_and_are_durable() {
    let (world, driver) = empty_witness(1);
    let operations = |groups: &[GroupId], upto: u64| {
        let release = |group: &GroupId| {
            let state = driver.store.state(*group).unwrap();
            Release { state, upto, missed: BTreeSet::new() }
        };
        let (releases, before) = (Vec::from_iter(groups.iter().map(release)), world.power.used());
        driver.store.release(releases).unwrap();
        world.power.used() - before
    };
    let groups = [GroupId(5), GROUP, GroupId(4)];
    assert_eq!(operations(&[GROUP], 2), operations(&groups, 7));
    drop(driver);
    world.crash(ALWAYS);
    let driver = world.open().unwrap();
    assert_eq!(groups.map(|group| driver.store.state(group).unwrap().released()), [Some(7); 3]);
}

#[test]
fn a_lowered_index_survives_a_power_cut() {
    let (world, driver) = witness([0]);
    release(&driver, 9);
    state(&driver).hold_from(4).unwrap();
    drop(driver);
    world.crash(ALWAYS);
    assert_eq!(state(&world.open().unwrap()).released(), Some(3));
}

#[test]
fn a_body_that_arrived_again_goes_with_its_release() {
    let (world, driver) = witness([0]);
    let mut again = driver.store.bodies().stage();
    again.write(&body_bytes(0)).unwrap();
    again.finish_as_file().unwrap();
    release(&driver, 3);
    assert_has_only(&world, []);
}

#[test]
fn a_body_stays_while_another_group_holds_it() {
    let ((world, driver), other) = (witness([0, 1]), GroupId(4));
    let shared = driver.store.state(other).unwrap().shared().clone();
    crate::state::held::hold_received(&shared, &[hash(1)], 7).unwrap();
    driver.store.erase(GROUP).unwrap();
    assert_has_only(&world, [1]);
    driver.store.erase(other).unwrap();
    assert_has_only(&world, []);
}

#[test]
fn a_snapshot_brings_a_witness_what_a_lagging_full_replica_needs_from_it() {
    let (_, source) = node(0..6);
    assert!(transfer(&source, &empty_witness(1).1).is_err(), "nothing is released");
    for allowed in 0_u64.. {
        let (world, driver) = empty_witness(allowed);
        release(&driver, 5);
        world.power.restore(allowed);
        let is_complete = transfer(&source, &driver).is_ok();
        drop(driver);
        world.crash(ALWAYS);
        let driver = world.open().unwrap();
        driver.play(&TICKS).unwrap();
        if state(&driver).applied().is_none() {
            transfer(&source, &driver).unwrap();
        }
        driver.play(&TICKS).unwrap();
        assert_has_only(&world, 3..6);
        if is_complete {
            let (full_world, full) = node(0..3);
            transfer(&driver, &full).unwrap();
            checks::bodies_whole(&full.store).unwrap();
            checks::files_agree(&full.store, &full_world.disk.paths()).unwrap();
        }
        release(&driver, 8);
        assert_has_only(&world, []);
        if is_complete {
            break;
        }
    }
}

#[test]
fn a_snapshot_brings_a_witness_only_the_unreleased_files_of_resources() {
    let ((_, source), (world, driver)) = (node_with_cards(), empty_witness(1));
    release(&driver, 4);
    transfer(&source, &driver).unwrap();
    driver.play(&TICKS).unwrap();
    assert_has_only(&world, 2..4);
}

#[test]
fn another_history_lowers_the_released_index_and_ends_later_holds() {
    let (world, driver) = witness(0..6);
    release(&driver, 6);
    let install = state(&driver).install_forked(Some(4)).unwrap().replacing_log();
    let position = Position { index: 5, position: "5".into(), membership: None };
    wait(|done| install.finish(position, done)).unwrap();
    assert_eq!(state(&driver).released(), Some(3));
    release(&driver, 5);
    assert_has_only(&world, []);
}

#[test]
fn an_entry_at_a_released_index_is_held_once_the_index_is_lowered() {
    let (world, driver) = witness([0]);
    release(&driver, 9);
    assert_eq!(state(&driver).hold_from(4).unwrap(), Some(3));
    assert_eq!(state(&driver).hold_from(7).unwrap(), Some(3));
    driver.play(&[propose(2, append(1, body(1, false))), Step::Apply]).unwrap();
    driver.play(&TICKS).unwrap();
    assert_has_only(&world, [1]);
}

#[test]
fn a_sync_of_files_that_began_before_another_history_moves_no_mark() {
    let (_, driver) = witness(0..6);
    driver.play(&[propose(7, append(1, body(6, false))), Step::Apply]).unwrap();
    let groups = [state(&driver).shared().clone()];
    let core = &groups[0].core;
    let move_marks = crate::state::begin_sync(core, &groups, false).unwrap();
    let install = state(&driver).install_forked(Some(4)).unwrap().replacing_log();
    let position = Position { index: 5, position: "5".into(), membership: None };
    wait(|done| install.finish(position, done)).unwrap();
    move_marks().unwrap();
    assert_eq!(state(&driver).files_synced(), Some(5));
    assert_eq!(crate::state::files_synced_at_start(core, GROUP).unwrap(), Some(5));
}

#[test]
fn a_release_after_an_erase_does_not_reach_the_next_replica() {
    let (_, driver) = witness([0]);
    let erased = state(&driver);
    driver.store.erase(GROUP).unwrap();
    erased.release(9, &BTreeSet::new()).unwrap();
    assert_eq!(state(&driver).released(), None);
}

#[test]
fn a_fork_that_is_found_late_ends_the_released_index() {
    let (_, driver) = witness(0..6);
    release(&driver, 6);
    let install = state(&driver).install().unwrap().of_unknown_fork().replacing_log();
    let position = Position { index: 5, position: "5".into(), membership: None };
    wait(|done| install.finish(position, done)).unwrap();
    assert_eq!(state(&driver).released(), None);
}

#[test]
fn another_history_brings_the_bodies_of_unapplied_entries_before_the_fork() {
    let ((_, source), (_, driver)) = (node(0..3), witness([0]));
    let snapshot = wait(|done| state(&source).snapshot(done)).unwrap();
    let install = state(&driver).install_forked(Some(5)).unwrap();
    let mut cursor = crate::snapshot::Cursor::default();
    while let Some(chunk) = snapshot.read(&mut cursor).unwrap() {
        install.write(&chunk).unwrap();
    }
    let missing = install.batch(None, 8).unwrap().unwrap().missing;
    assert_eq!(BTreeSet::from_iter(missing), BTreeSet::from([hash(1), hash(2)]));
}

#[test]
fn a_witness_sets_aside_the_lost_mail_that_it_holds() {
    let ((_, winner), (_, loser)) = (node([0]), witness(0..3));
    release(&loser, 4);
    assert!(receive(&winner, &loser).unwrap().install.set_aside_lost(Some(4)).unwrap());
    let records = loser.store.salvage_records().unwrap();
    let messages = Vec::from_iter(records.iter().filter(|record| record.is_message));
    assert_eq!(messages.len(), 1);
    assert_eq!(messages[0].damaged_file(&loser.store, hash(2)), None);
}

#[test]
fn a_witness_scrubs_and_repairs_only_what_it_holds() {
    let (world, driver) = witness(0..3);
    release(&driver, 3);
    world.disk.unlink(&place(&hash(1))).unwrap();
    let step = driver.store.scrub_bodies(GROUP, &[], &mut BTreeSet::new()).unwrap();
    assert_eq!(step.checked, [hash(1), hash(2)]);
    assert_eq!(step.suspects, BTreeSet::from([hash(1)]));
    assert_eq!(Vec::from_iter(driver.store.names_of(&[hash(0), hash(1)].into()).unwrap().into_keys()), [hash(1)]);
    driver.store.record_missing(GROUP, hash(1)).unwrap();
    let mut staged = driver.store.bodies().stage();
    staged.write(&body_bytes(1)).unwrap();
    staged.finish_as(hash(1)).unwrap();
    driver.store.repair_bodies(&[hash(0), hash(1)]).unwrap();
    assert!(world.disk.stat(&place(&hash(1))).unwrap().is_some());
    assert_holds_unreleased(&driver);
}

#[test]
fn only_a_full_replica_confirms_and_only_synced_files() {
    let (_, full) = node(0..2);
    full.play(&[propose(9, append(1, body(5, false))), Step::Apply]).unwrap();
    assert_eq!(state(&full).confirmable(), Some((4, bytes::Bytes::from("4"))));
    let _install = state(&full).install().unwrap();
    assert_eq!(state(&full).confirmable(), None);
    assert_eq!(state(&witness(0..2).1).confirmable(), None);
    assert!(full.store.become_witness().is_err());
}
