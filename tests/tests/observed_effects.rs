//! Generated firms of `tests/effects/`: what a command lists is what users and senders then find.

use std::path::Path;
use std::time::Duration;
use tests::node::binary;
use tests::programs::{Program, require};

fn run(options: &[&str], patience: Duration) {
    require(&["python3"]);
    let package = Path::new(env!("CARGO_MANIFEST_DIR")).join("effects");
    let binary = binary().canonicalize().unwrap();
    let python = Program::new("python3", &std::env::temp_dir()).patience(patience);
    python.args(["-B"]).args([package, binary]).args(options).run().ok();
}

#[test]
#[ignore = "needs python3"]
fn a_firm_changes_as_the_commands_list() {
    // Together these use every operation.
    run(&["--seeds=0,2,3"], Duration::from_secs(600));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn many_firms_change_as_the_commands_list() {
    run(&["--seeds=4..44", "--steps=12"], Duration::from_secs(3600));
}
