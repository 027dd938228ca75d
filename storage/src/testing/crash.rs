//! The crash test: a script of commands, the power cut after every single operation, and the invariants afterwards.

use super::checks;
use super::driver::{Driver, GROUP, Observer, decode};
use super::transfer::transfer;
use super::workload::{Step, effort, script, seeds};
use crate::Store;
use crate::disk::SimDisk;
use crate::rows::SimRows;
use crate::sim::{Power, mutants};
use std::sync::Arc;

pub const ALWAYS: u64 = u64::MAX;

pub struct World {
    pub power: Power,
    pub disk: SimDisk,
    rows: SimRows,
    pub observer: Arc<Observer>,
}

impl World {
    pub fn new(allowed: u64, seed: u64) -> Self {
        let power = Power::new(allowed, seed);
        World { disk: SimDisk::new(power.clone()), rows: SimRows::new(power.clone()), power, observer: Arc::default() }
    }

    pub fn open(&self) -> std::io::Result<Driver> {
        let store = Store::open_simulated(Arc::new(self.disk.clone()), Arc::new(self.rows.clone()), decode())?;
        Ok(Driver { store, observer: self.observer.clone() })
    }

    pub fn crash(&self, allowed: u64) {
        self.disk.recover();
        self.rows.recover();
        self.power.restore(allowed);
    }

    /// Everything that must hold after a start, then after going on, then after everything old is purged.
    pub fn check(&self, more: &[Step]) -> Result<(), String> {
        let driver = self.open().map_err(|error| format!("the start failed: {error}"))?;
        let store = &driver.store;
        checks::acknowledged(store, &self.observer)?;
        checks::rows_agree(store, &self.observer)?;
        checks::bodies_whole(store)?;
        let go_on =
            |step: &Step| driver.play(std::slice::from_ref(step)).map_err(|error| format!("going on failed: {error}"));
        // Files may be ahead of rows that a crash took, until the entries that made them are applied again, and names follow
        // in the background.
        go_on(&Step::Apply)?;
        checks::bodies_whole(store)?;
        driver.settle().map_err(|error| format!("names are not brought in line: {error}"))?;
        checks::files_agree(store, &self.disk.paths())?;
        more.iter().try_for_each(go_on)?;
        [Step::Apply, Step::Tick].iter().try_for_each(go_on)?;
        checks::rows_agree(store, &self.observer)?;
        checks::bodies_whole(store)?;
        checks::files_agree(store, &self.disk.paths())?;
        [Step::Purge, Step::Tick, Step::Tick, Step::Tick].iter().try_for_each(go_on)?;
        checks::bodies_whole(store)?;
        checks::nothing_left_over(store, &self.disk.paths())?;
        let size = store.log(GROUP).map_err(|error| error.to_string())?.size();
        if size.entries > 0 { Err(format!("the log is not bounded: {size:?}")) } else { Ok(()) }
    }
}

/// Steps of a run between two crashes.
const BETWEEN: usize = 6;

/// Cuts the power after every operation of a script, and again in the two runs that follow, which apply what was lost, bring
/// some names in line and go on with new entries.
fn crash_everywhere(seed: u64, steps: usize) -> Result<(), String> {
    let script = script(seed, steps + 2 * BETWEEN);
    let (script, more) = script.split_at(steps - 3);
    let (more, between) = more.split_at(3);
    let ticks = [Step::Tick, Step::Tick, Step::Tick];
    let whole = World::new(ALWAYS, seed);
    let opened = {
        let driver = whole.open().map_err(|error| error.to_string())?;
        let opened = whole.power.used();
        driver.play(script).map_err(|error| format!("without a crash: {error}"))?;
        opened
    };
    let operations = whole.power.used();
    whole.check(more).map_err(|why| format!("seed {seed} without a crash: {why}"))?;
    for allowed in (0..opened).step_by(97).chain(opened..operations) {
        let world = World::new(allowed, seed ^ allowed.wrapping_mul(0x9e37_79b9));
        if let Ok(driver) = world.open() {
            // The power goes out somewhere in here.
            let _ = driver.play(script);
        }
        for steps in between.chunks(BETWEEN) {
            // The power may go out in the start already.
            let again = world.power.random(120);
            world.crash(again);
            if let Ok(driver) = world.open() {
                let _ =
                    driver.play(&[Step::Apply]).and_then(|()| driver.play(steps)).and_then(|()| driver.play(&ticks));
            }
        }
        world.crash(ALWAYS);
        world
            .check(more)
            .map_err(|why| format!("seed {seed}, power cut after {allowed} of {operations} operations: {why}"))?;
    }
    Ok(())
}

#[test]
fn nothing_acknowledged_is_lost_by_any_crash() {
    for seed in seeds(2) {
        if let Err(why) = crash_everywhere(seed, 30) {
            panic!("{why}");
        }
    }
}

/// Each deliberate fault must be noticed by at least one of the seeds that the right store passes.
fn noticed(mutant: &'static std::thread::LocalKey<std::cell::Cell<bool>>) -> bool {
    mutant.set(true);
    let noticed = (1..=30).any(|seed| crash_everywhere(seed, 30).is_err());
    mutant.set(false);
    noticed
}

#[test]
fn completing_before_the_sync_is_noticed() {
    assert!(noticed(&mutants::EARLY_COMPLETION));
}

#[test]
fn rows_before_files_are_noticed() {
    assert!(noticed(&mutants::ROWS_BEFORE_FILES));
}

#[test]
fn forgetting_to_sync_files_is_noticed() {
    assert!(noticed(&mutants::NO_FILE_SYNC));
}

#[test]
fn the_same_seed_gives_the_same_trace() {
    let run = || {
        let world = World::new(ALWAYS, 5);
        let driver = world.open().unwrap();
        driver.play(&script(5, 40)).unwrap();
        (world.power.used(), world.disk.paths())
    };
    assert_eq!(run(), run());
}

#[test]
fn a_snapshot_moves_a_group_to_another_node() {
    for seed in 1..=20 {
        let (from, to) = (World::new(ALWAYS, seed), World::new(ALWAYS, seed + 1));
        let source = from.open().unwrap();
        source.play(&script(seed, 40)).unwrap();
        source.play(&[Step::Apply]).unwrap();
        let target = to.open().unwrap();
        // The other node lags with a state of its own that the snapshot replaces.
        target.play(&script(seed, 12)).unwrap();
        target.play(&[Step::Apply]).unwrap();
        transfer(&source, &target).unwrap();
        *to.observer.proposed.lock() = from.observer.proposed.lock().clone();
        to.observer.replied.lock().clear();
        *to.observer.durable.lock() = 0;
        checks::rows_agree(&target.store, &to.observer).unwrap();
        checks::bodies_whole(&target.store).unwrap();
        checks::files_agree(&target.store, &to.disk.paths()).unwrap();
        drop(target);
        to.crash(ALWAYS);
        to.check(&[Step::Tick]).unwrap();
    }
}

/// A crash anywhere in an installation leaves the old state or the new one, with files that agree.
#[test]
fn a_crash_while_a_snapshot_is_taken_over_leaves_one_state() {
    // The other node has nothing at all, or lags with a state of its own.
    for (seed, lag) in [(1, 12), (2, 0), (3, 12), (4, 0), (5, 20), (6, 0)].into_iter().take(effort(2, 6)) {
        let from = World::new(ALWAYS, seed);
        let source = from.open().unwrap();
        source.play(&script(seed, 40)).unwrap();
        source.play(&[Step::Apply]).unwrap();
        let mut taken_over = 0;
        for allowed in 0.. {
            let to = World { observer: from.observer.clone(), ..World::new(ALWAYS, seed ^ allowed) };
            let lagging = Driver { store: to.open().unwrap().store, observer: Arc::default() };
            lagging.play(script(seed, 40).get(..lag).unwrap()).unwrap();
            lagging.play(&[Step::Apply]).unwrap();
            let old = lagging.store.state(GROUP).unwrap().applied();
            to.power.restore(allowed);
            let finished = transfer(&source, &lagging).is_ok();
            drop(lagging);
            to.crash(ALWAYS);
            let again = Driver { store: to.open().unwrap().store, observer: Arc::default() };
            let applied = again.store.state(GROUP).unwrap().applied();
            taken_over += u64::from(applied > old);
            assert!(!finished || applied > old, "seed {seed}, {allowed} operations: a finished installation is gone");
            again.play(&[Step::Apply, Step::Tick]).unwrap();
            if finished || allowed % 2 == 0 {
                again.settle().unwrap();
            }
            if !finished {
                // What a torn attempt left must not pass for the real thing in the next.
                transfer(&source, &again).unwrap();
            }
            let paths = to.disk.paths();
            let checked = checks::rows_agree(&again.store, &Observer::of(&from.observer))
                .and_then(|()| checks::bodies_whole(&again.store))
                .and_then(|()| checks::files_agree(&again.store, &paths));
            assert_eq!(checked, Ok(()), "seed {seed}, power cut after {allowed} operations of the installation");
            if finished {
                break;
            }
        }
        assert!(taken_over > 0);
    }
}
