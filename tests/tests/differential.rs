//! A few dozen generated cases of `tests/differential/`. The stage `differential` of `.ci/full` runs thousands.

use std::ffi::OsStr;
use std::path::Path;
use std::time::Duration;
use tests::node::binary;
use tests::programs::{Program, require, require_file, require_root, unpacked};

/// Leaves time to shrink a failing case.
const PATIENCE: Duration = Duration::from_secs(600);
const POSTFIX_MASTER: &str = "usr/lib/postfix/sbin/master";

fn run(options: &[&OsStr]) {
    require(&["python3"]);
    let package = Path::new(env!("CARGO_MANIFEST_DIR")).join("differential");
    let binary = binary().canonicalize().unwrap();
    // Not a directory of its own, which Postfix and Dovecot might be unable to enter once they give up root.
    let python = Program::new("python3", &std::env::temp_dir()).patience(PATIENCE);
    python.args(["-B"]).args([package, binary]).args(options).run().ok();
}

fn compare_with_postfix(options: &[&OsStr]) {
    require_root();
    require_file("dovecot-lmtpd", "/usr/lib/dovecot/lmtp");
    require_file("dovecot-sieve", "/usr/lib/dovecot/modules/lib90_sieve_plugin.so");
    let master = unpacked("postfix", POSTFIX_MASTER);
    let root = master.ancestors().nth(Path::new(POSTFIX_MASTER).components().count()).unwrap();
    run(&[options, &[OsStr::new("--postfix"), root.as_os_str()]].concat());
}

#[test]
#[ignore = "needs root, Postfix, Dovecot and python3"]
fn mail_ends_as_with_postfix_and_dovecot() {
    compare_with_postfix(&["--seeds=0..48".as_ref()]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn mail_is_routed_as_by_postfix() {
    compare_with_postfix(&["--seeds=32..96".as_ref(), "--routing".as_ref()]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn mail_ends_as_before_after_an_import() {
    compare_with_postfix(&["--seeds=0..48".as_ref(), "--imported".as_ref()]);
}

#[test]
#[ignore = "needs python3"]
fn no_settings_relay_for_a_stranger() {
    run(&["--seeds=48..96".as_ref(), "--relaying".as_ref()]);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn recipients_do_not_affect_each_other_and_trace_knows_their_fate() {
    run(&["--seeds=48..80".as_ref(), "--properties".as_ref()]);
}
