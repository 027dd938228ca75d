//! Simulated clusters: the groups of `tests/named-seeds.txt`, and ranges of other seeds. What a given number
//! reaches changes with the timing of the product, so the gate runs `branches.rs` instead.

use crate::named::{run_once, run_twice, twice};
use sim::{Settings, run};
use std::collections::BTreeSet;

/// Seeds with the default settings. `sim --seeds` runs more.
const SEEDS: u64 = 20;

fn without_sick_nodes() -> Settings {
    Settings { sickness_percent: 0, divergence_percent: 0, ..Settings::default() }
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn named_seeds_have_one_trace_and_break_no_promise() {
    run_twice("first");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn seeds_with_mail_sessions_have_one_trace_and_break_no_promise() {
    run_twice("sessions");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn seeds_with_failing_disks_have_one_trace_and_break_no_promise() {
    let settings = Settings {
        jmap_percent: 0,
        admin_percent: 0,
        damage_percent: 0,
        disk_errors_percent: 100,
        ..without_sick_nodes()
    };
    for seed in 1..=4 {
        assert_eq!(twice(seed, settings).violations, Vec::<String>::new(), "seed {seed}");
    }
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn damaged_files_and_rows_are_never_served_and_are_repaired() {
    run_twice("damage");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn a_queue_goes_on_when_its_node_loses_and_regains_the_lead_between_two_looks() {
    run_once("regained-lead");
}

#[test]
#[ignore = "long: .ci/full simulation"]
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
#[ignore = "long: .ci/full simulation"]
fn a_deleted_message_that_falls_due_after_the_faults_is_cancelled() {
    run_once("late-cancellation");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn a_seed_with_an_administrator_has_one_trace_and_breaks_no_promise() {
    run_twice("admin");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn an_administrator_and_mail_clients_together_break_no_promise() {
    run_once("mixed");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn a_backup_during_faults_has_one_trace_and_restores_the_rows_of_the_replicas() {
    run_twice("backup");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn rolling_upgrades_during_faults_break_no_promise() {
    for seed in 0..4 {
        let outcome = run(seed, Settings { upgrade_percent: 100, admin_percent: 0, ..without_sick_nodes() });
        assert_eq!(outcome.violations, Vec::<String>::new(), "seed {seed}");
        assert_eq!(outcome.faults.get("rolling upgrade"), Some(&1), "seed {seed}");
    }
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn diverged_histories_have_one_trace_and_lose_no_mail() {
    run_twice("divergence");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn histories_that_both_have_a_quorum_merge() {
    run_once("two-quorums");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn a_seed_with_sick_nodes_has_one_trace_and_breaks_no_promise() {
    run_twice("sickness");
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn five_machines_lose_whichever_zone_status_names() {
    let few_clients = Settings { sessions_percent: 0, jmap_percent: 0, admin_percent: 0, ..without_sick_nodes() };
    let settings = Settings { upgrade_percent: 0, damage_percent: 0, changes_percent: 0, ..few_clients };
    // It has 3 + 1 + 1 machines.
    let outcome = run(0, Settings { machines: 5, zones_percent: 100, ..settings });
    assert_eq!(outcome.violations, Vec::<String>::new());
    assert!(outcome.faults.contains_key("loss of an expendable zone"));
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn a_witness_keeps_mail_for_an_absent_full_node_and_has_one_trace() {
    let few_clients = Settings { sessions_percent: 0, jmap_percent: 0, admin_percent: 0, ..without_sick_nodes() };
    let outcome = twice(0, Settings { witness_percent: 100, damage_percent: 0, changes_percent: 0, ..few_clients });
    assert_eq!(outcome.violations, Vec::<String>::new());
    assert!(outcome.faults.contains_key("destroyed disk"));
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn a_promoted_witness_gets_every_body_and_has_one_trace() {
    let few_clients = Settings { sessions_percent: 0, jmap_percent: 0, admin_percent: 0, ..without_sick_nodes() };
    let outcome = twice(2, Settings { witness_percent: 100, damage_percent: 0, changes_percent: 0, ..few_clients });
    assert_eq!(outcome.violations, Vec::<String>::new());
    assert!(outcome.faults.contains_key("witness promoted"));
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn calendars_and_cards_lose_no_change_and_have_one_trace() {
    let few_clients = Settings { sessions_percent: 0, jmap_percent: 0, admin_percent: 0, ..without_sick_nodes() };
    let mut reached = BTreeSet::new();
    for seed in 0..3 {
        let outcome = twice(seed, Settings { dav_percent: 100, upgrade_percent: 0, ..few_clients });
        assert_eq!(outcome.violations, Vec::<String>::new(), "seed {seed}");
        reached.extend(outcome.marks);
    }
    let edits = ["conditional PUT", "conditional PUT refused", "card edited by JMAP"];
    for mark in edits.into_iter().chain(["event moved", "event deleted", "invitation", "sync cut by its limit"]) {
        assert!(reached.contains(mark), "no seed reaches {mark}");
    }
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn masked_addresses_work_on_every_node_and_have_one_trace() {
    let few_clients = Settings { sessions_percent: 0, jmap_percent: 0, admin_percent: 0, ..without_sick_nodes() };
    let mut reached = BTreeSet::new();
    for seed in 0..2 {
        let outcome = twice(seed, Settings { masks_percent: 100, ..few_clients });
        assert_eq!(outcome.violations, Vec::<String>::new(), "seed {seed}");
        reached.extend(outcome.marks);
    }
    assert!(reached.contains("mask made"));
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn reminders_and_muted_mail_come_once_and_have_one_trace() {
    let with_jmap = Settings { sessions_percent: 0, jmap_percent: 100, admin_percent: 0, ..without_sick_nodes() };
    let mut reached = BTreeSet::new();
    for seed in 5..7 {
        let outcome = twice(seed, Settings { reminders_percent: 100, upgrade_percent: 0, ..with_jmap });
        assert_eq!(outcome.violations, Vec::<String>::new(), "seed {seed}");
        reached.extend(outcome.marks);
    }
    assert!(reached.contains("reminder came"));
    assert!(reached.contains("muted answer archived"));
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn diverged_histories_lose_no_event_and_mislead_no_sync() {
    let outcome = run(0, Settings { dav_percent: 100, divergence_percent: 100, ..Settings::default() });
    assert_eq!(outcome.violations, Vec::<String>::new());
    assert!(outcome.faults.contains_key("sync token refused"));
}

#[test]
#[ignore = "long: .ci/full simulation"]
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
