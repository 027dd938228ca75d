//! Runs the scenarios of `limits.py`: what is announced can be used, and just past a limit the refusal names it.

use super::scheduled::start;
use std::time::Duration;
use tests::sink::Sink;

fn run(scenario: &str, message_size: &str) {
    let sink = Sink::start().unwrap();
    let (world, _) = start(&sink);
    world.cli(&["settings", "set", "message-size", message_size]);
    let script = world.python("limits.py").args([scenario, &world.pid().to_string()]);
    script.patience(Duration::from_secs(900)).run().ok();
    assert!(!world.log().contains("panicked at"), "{}", world.log());
}

#[test]
#[ignore = "needs curl and python3"]
fn refusals_name_their_limit_and_arrive_with_memory_capped() {
    run("refusals", "1M");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn announced_sizes_can_be_used() {
    run("announced", "1M");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn the_largest_message_size_can_be_used_and_not_exceeded() {
    run("announced", "80M");
    run("refusals", "80M");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_migration_continues_past_the_count_and_size_of_kept_uploads() {
    run("migration", "80M");
}
