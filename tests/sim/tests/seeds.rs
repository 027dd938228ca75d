//! Simulated clusters: seeds that once found something, each twice, and a range of others.

use sim::{Outcome, Settings};

/// Each is run twice, without mail sessions, because the simulation had none when these seeds failed. All but 7 and 42
/// found bugs.
const NAMED: [u64; 13] = [1, 7, 13, 40, 42, 130, 401, 747, 1160, 1407, 204_062, 253_881, 262_209];
/// Others, each once. `sim --seeds` runs more.
const SEEDS: u64 = 20;
/// A simulated task that blocks runs the others on its own stack, and without optimisation each level takes half a megabyte.
const STACK_BYTES: usize = 64 * 1024 * 1024;

fn run(seed: u64, settings: Settings) -> Outcome {
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES).spawn(move || sim::run(seed, settings));
    thread.expect("a thread").join().expect("the seed ends")
}

/// The faults that the named seeds were chosen for.
fn without_sick_nodes() -> Settings {
    Settings { sickness_percent: 0, divergence_percent: 0, ..Settings::default() }
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn named_seeds_have_one_trace_and_break_no_promise() {
    for seed in NAMED {
        run_twice(seed, 0, 0);
    }
}

#[test]
fn seeds_with_mail_sessions_have_one_trace_and_break_no_promise() {
    // 174: a leader was given a proposal whose body an entry before it had taken away. 134477: a leaving node lost the
    // directory before it had given up a shard that it led.
    [0, 1, 2, 174, 134_477].into_iter().for_each(|seed| run_twice(seed, 100, 0));
}

#[test]
fn seeds_with_failing_disks_have_one_trace_and_break_no_promise() {
    [1, 2, 3, 4].into_iter().for_each(|seed| run_twice(seed, 50, 100));
}

#[test]
fn damaged_files_and_rows_are_never_served_and_are_repaired() {
    let settings = Settings { damage_percent: 100, admin_percent: 0, ..without_sick_nodes() };
    let (first, second) = (run(3, settings), run(3, settings));
    assert_eq!(first, second, "two runs differ");
    assert_eq!(first.violations, Vec::<String>::new());
    assert!(first.faults.keys().any(|fault| fault.ends_with(" body")), "{:?}", first.faults);
    assert!(first.faults.contains_key("changed row") && first.faults.contains_key("all copies damaged"));
}

#[test]
fn a_queue_goes_on_when_its_node_loses_and_regains_the_lead_between_two_looks() {
    assert_eq!(
        run(7805, Settings { damage_percent: 0, admin_percent: 0, ..without_sick_nodes() }).violations,
        Vec::<String>::new()
    );
}

#[test]
fn scheduled_messages_that_are_deleted_are_cancelled_and_all_others_leave() {
    let mut cancelled = 0;
    for seed in 0..8 {
        let outcome = run(seed, Settings { steps: 30, jmap_percent: 100, admin_percent: 0, ..without_sick_nodes() });
        assert_eq!(outcome.violations, Vec::<String>::new(), "seed {seed}");
        cancelled += outcome.faults.get("scheduled message cancelled by deletion").copied().unwrap_or(0);
    }
    assert!(cancelled > 0);
}

#[test]
fn a_deleted_message_that_falls_due_after_a_clock_jump_is_cancelled() {
    let outcome = run(1095, Settings { damage_percent: 0, ..without_sick_nodes() });
    assert_eq!(outcome.violations, Vec::<String>::new());
}

#[test]
fn a_seed_with_an_administrator_has_one_trace_and_breaks_no_promise() {
    let settings = Settings { admin_percent: 100, ..without_sick_nodes() };
    let (first, second) = (run(0, settings), run(0, settings));
    assert_eq!(first, second, "two runs differ");
    assert_eq!(first.violations, Vec::<String>::new());
    assert!(first.faults.contains_key("account removed"));
    assert!(first.faults.contains_key("certificate renewed"));
    assert!(first.faults.contains_key("spam filter trained"));
    assert!(first.faults.contains_key("held mail released"));
    assert!(first.faults.contains_key("mail stayed on hold"));
}

#[test]
fn a_backup_during_faults_has_one_trace_and_restores_the_rows_of_the_replicas() {
    let settings = Settings { backup_percent: 100, upgrade_percent: 0, ..without_sick_nodes() };
    let (first, second) = (run(3, settings), run(3, settings));
    assert_eq!(first, second, "two runs differ");
    assert_eq!(first.violations, Vec::<String>::new());
    assert!(first.faults.contains_key("backup compared with a replica"));
}

#[test]
fn rolling_upgrades_during_faults_break_no_promise() {
    for seed in 0..4 {
        let outcome = run(seed, Settings { upgrade_percent: 100, admin_percent: 0, ..without_sick_nodes() });
        assert_eq!(outcome.violations, Vec::<String>::new(), "seed {seed}");
        assert_eq!(outcome.faults.get("rolling upgrade"), Some(&1), "seed {seed}");
    }
}

#[test]
fn diverged_histories_have_one_trace_and_lose_no_mail() {
    let settings = Settings { divergence_percent: 100, ..Settings::default() };
    let outcome = run(0, settings);
    assert_eq!(outcome.violations, Vec::<String>::new());
    assert_eq!(outcome, run(0, settings), "two runs differ");
    assert!(outcome.faults.contains_key("divergence"));
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn histories_that_both_have_a_quorum_merge() {
    for seed in [285, 313, 392, 439] {
        let outcome = run(seed, Settings { divergence_percent: 100, ..Settings::default() });
        assert_eq!(outcome.violations, Vec::<String>::new(), "seed {seed}");
        assert!(outcome.faults.contains_key("join in a lost history"), "seed {seed}");
    }
}

#[test]
fn a_seed_with_sick_nodes_has_one_trace_and_breaks_no_promise() {
    let settings = Settings { sickness_percent: 100, ..without_sick_nodes() };
    let outcome = run(15, settings);
    assert_eq!(outcome.violations, Vec::<String>::new());
    assert_eq!(outcome, run(15, settings), "two runs differ");
    assert!(outcome.faults.contains_key("rollback"));
}

fn run_twice(seed: u64, sessions_percent: u64, disk_errors_percent: u64) {
    let settings = Settings {
        sessions_percent,
        jmap_percent: 0,
        admin_percent: 0,
        damage_percent: 0,
        disk_errors_percent,
        ..without_sick_nodes()
    };
    let (first, second) = (run(seed, settings), run(seed, settings));
    assert_eq!(first, second, "seed {seed}: two runs differ");
    assert_eq!(first.violations, Vec::<String>::new(), "seed {seed}");
}

#[test]
fn seeds_break_no_promise() {
    // Two threads: the machines that check this have two cores, and a seed has one.
    let half = |remainder: u64| {
        move || {
            (1_000..1_000 + SEEDS).filter(|seed| seed % 2 == remainder).for_each(|seed| {
                let outcome = run(seed, Settings::default());
                assert_eq!(outcome.violations, Vec::<String>::new(), "seed {seed}");
            })
        }
    };
    let both = [half(0), half(1)].map(std::thread::spawn);
    both.into_iter().for_each(|half| half.join().expect("every seed is fine"));
}
