//! Reports tests that cannot run on this machine.

use std::fs::OpenOptions;
use std::io::{self, Write};
use std::{env, thread};

/// Reports that the current test, or a part of it, did not run. The line goes to standard error, past the harness's
/// capture, and to the file that `MAILNODE_SKIPS` names, which `.cargo/runner` sums up and `.ci/skips` judges.
///
/// # Panics
/// When that file cannot be written.
pub fn skip(reason: &str) {
    let line = format!("{}: {reason}\n", thread::current().name().unwrap_or_default());
    // Nothing is left to do when standard error is closed.
    let _ = io::stderr().write_all(format!("\n!!! SKIPPED {line}").as_bytes());
    if let Some(path) = env::var_os("MAILNODE_SKIPS") {
        let file = OpenOptions::new().create(true).append(true).open(path);
        file.and_then(|mut file| file.write_all(line.as_bytes())).expect("MAILNODE_SKIPS can be written");
    }
}
