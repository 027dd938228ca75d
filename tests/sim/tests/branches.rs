//! The simulation in the gate: each kind of client, fault and scenario, whatever the number of the seed.
//!
//! A seed that damages a body today may damage none after any change of timing in the product. So these tests name no
//! seed. Their settings force a scenario or turn on the clients and faults, and they run seeds from 0 until the
//! expected marks have been reached. Usually the first seed reaches them all.

use crate::named::twice;
use sim::{Scenario, Settings, run};

/// If so many seeds miss a mark, its branch is gone or needs a scenario.
const SEEDS_MAX: u64 = 30;

/// Runs seeds until each mark has been reached by one. None may break a promise.
fn reach(settings: Settings, marks: &[&str]) {
    let mut missing = marks.to_vec();
    for seed in 0..SEEDS_MAX {
        let outcome = run(seed, settings);
        assert_eq!(outcome.violations, Vec::<String>::new(), "seed {seed} with {settings:?}");

        missing.retain(|mark| !outcome.marks.contains(mark));
        if missing.is_empty() || !faults::RECORDS_MARKS {
            return;
        }
    }
    panic!("none of {SEEDS_MAX} seeds reaches {missing:?}");
}

fn without_sick_nodes() -> Settings {
    Settings { sickness_percent: 0, divergence_percent: 0, links_percent: 0, ..Settings::default() }
}

fn few_clients() -> Settings {
    Settings { sessions_percent: 0, jmap_percent: 0, admin_percent: 0, ..without_sick_nodes() }
}

#[test]
fn a_seed_has_one_trace_whatever_its_clients_and_faults() {
    let users = Settings { sessions_percent: 100, jmap_percent: 100, ..few_clients() };
    let sick =
        Settings { sickness_percent: 100, dav_percent: 100, masks_percent: 100, reminders_percent: 100, ..users };
    let operated = Settings { admin_percent: 100, mixed_percent: 0, backup_percent: 100, ..few_clients() };
    let damaged = Settings { damage_percent: 100, disk_errors_percent: 100, witness_percent: 100, ..few_clients() };
    let diverged = Settings { divergence_percent: 100, ..Settings::default() };

    for settings in [sick, operated, damaged, diverged] {
        assert_eq!(twice(0, settings).violations, Vec::<String>::new(), "{settings:?}");
    }
}

#[test]
fn a_node_with_a_sick_disk_hands_over_and_returns() {
    reach(few_clients().playing(Scenario::Disk), &["scenario: sick disk"]);
}

#[test]
fn a_wrong_clock_erases_bounces_and_doubles_nothing() {
    reach(few_clients().playing(Scenario::Clock), &["scenario: wrong clock"]);
    reach(few_clients().playing(Scenario::BootAhead), &["scenario: boot ahead"]);
}

#[test]
fn a_node_with_old_data_elects_no_leader_that_lacks_mail() {
    reach(few_clients().playing(Scenario::OldData), &["scenario: old data", "rollback"]);
}

#[test]
fn a_node_that_catches_up_is_not_counted_on() {
    reach(few_clients().playing(Scenario::Behind), &["scenario: far behind"]);
}

#[test]
fn a_retry_makes_no_second_copy() {
    reach(few_clients().playing(Scenario::Retry), &["scenario: retry"]);
}

#[test]
fn a_client_that_goes_on_from_a_part_of_its_copy_loses_nothing() {
    reach(few_clients().playing(Scenario::HangUp), &["a client finds a part of its COPY"]);
}

#[test]
fn a_witness_keeps_mail_for_an_absent_full_node() {
    reach(few_clients().playing(Scenario::LostFullNode), &["destroyed disk"]);
}

#[test]
fn a_promoted_witness_gets_every_body() {
    reach(few_clients().playing(Scenario::Promotion), &["witness promoted"]);
}

#[test]
fn every_ready_node_serves_every_account_while_links_are_broken() {
    let cut =
        Settings { links_percent: 100, damage_percent: 0, changes_percent: 0, upgrade_percent: 0, ..few_clients() };
    reach(cut, &["detour", "leaders avoid a broken link"]);
    reach(Settings { witness_percent: 100, ..cut }, &["detour", "link loses large packets"]);
    reach(Settings { machines: 5, zones_percent: 100, ..cut }, &["lasting cut between zones"]);
}

#[test]
fn two_quorums_merge() {
    reach(few_clients().playing(Scenario::TwoJoins), &["join in a lost history", "two joins in a lost history"]);
}

#[test]
fn diverged_histories_lose_no_mail_and_no_event() {
    let settings = Settings { dav_percent: 100, divergence_percent: 100, ..Settings::default() };
    reach(settings, &["divergence", "sync token refused"]);
}

#[test]
fn five_machines_lose_a_zone() {
    let steady = Settings { upgrade_percent: 0, damage_percent: 0, changes_percent: 0, ..few_clients() };
    reach(Settings { machines: 5, zones_percent: 100, ..steady }, &["loss of an expendable zone"]);
}

#[test]
fn machines_are_replaced_and_upgraded_during_faults() {
    reach(
        Settings { changes_percent: 100, upgrade_percent: 100, ..few_clients() },
        &["removal", "rolling upgrade", "restart of all nodes"],
    );
}

#[test]
fn damage_is_repaired() {
    let settings = Settings { damage_percent: 100, admin_percent: 0, ..without_sick_nodes() };
    reach(settings, &["body damaged", "changed row", "all copies damaged"]);
}

#[test]
fn a_backup_has_the_rows_of_the_replicas() {
    let settings = Settings { backup_percent: 100, upgrade_percent: 0, ..without_sick_nodes() };
    reach(settings, &["backup compared with a replica"]);
}

#[test]
fn an_administrator_works_during_faults() {
    let marks =
        ["account removed", "certificate renewed", "spam filter trained", "held mail released", "mail stayed on hold"];
    reach(Settings { admin_percent: 100, mixed_percent: 0, ..without_sick_nodes() }, &marks);
}

#[test]
#[ignore = "long: .ci/full simulation"]
fn a_domain_is_renamed_during_faults() {
    let settings = Settings { admin_percent: 100, mixed_percent: 0, upgrade_percent: 0, ..without_sick_nodes() };
    reach(settings, &["domain renamed"]);
}

#[test]
fn an_administrator_works_beside_mail_clients() {
    let users = Settings { sessions_percent: 100, jmap_percent: 100, ..without_sick_nodes() };
    let marks = ["account of a client changed", "snoozed Email", "greylisted host accepted by another node"];
    reach(Settings { admin_percent: 100, mixed_percent: 100, ..users }, &marks);
}

#[test]
fn deleting_a_scheduled_message_cancels_it() {
    let settings = Settings { steps: 30, jmap_percent: 100, admin_percent: 0, ..without_sick_nodes() };
    reach(settings, &["scheduled message cancelled by deletion"]);
}

#[test]
fn calendars_and_cards_lose_no_change() {
    let edits = ["conditional PUT", "conditional PUT refused", "card edited by JMAP"];
    let others = ["event moved", "event deleted", "invitation", "alarm mailed", "feed stored", "sync cut by its limit"];
    reach(Settings { dav_percent: 100, upgrade_percent: 0, ..few_clients() }, &[&edits[..], &others[..]].concat());
}

#[test]
fn masked_addresses_work_on_every_node() {
    reach(Settings { masks_percent: 100, ..few_clients() }, &["mask made"]);
}

#[test]
fn reminders_and_muted_mail_come_once() {
    let settings = Settings { jmap_percent: 100, reminders_percent: 100, upgrade_percent: 0, ..few_clients() };
    reach(settings, &["reminder came", "muted answer archived"]);
}
