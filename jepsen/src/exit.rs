//! Exit codes. CI repeats an inconclusive run and skips one that cannot run, so no error may share their codes.

use crate::report::Ended;
use std::panic;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};

static HAS_PANICKED: AtomicBool = AtomicBool::new(false);

/// How the program ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// No violation was found.
    Success = 0,
    /// A checker found a violation.
    Violation = 1,
    /// The harness failed, or the cluster did not form. clap uses the same code for a wrong command line.
    Error = 2,
    /// A fault never fired, too little was acknowledged, or a checker gave up. `EX_TEMPFAIL` of sysexits.h.
    Inconclusive = 75,
    /// The process lacks the privileges for network namespaces. Automake's code for a skipped test.
    Skipped = 77,
}

impl From<Ended> for Exit {
    fn from(ended: Ended) -> Exit {
        match ended {
            Ended::Valid => Exit::Success,
            Ended::Violated => Exit::Violation,
            Ended::Inconclusive => Exit::Inconclusive,
        }
    }
}

/// Runs the program. An error, or a panic on any thread, joined or not, ends it with [`Exit::Error`].
pub fn run(program: fn() -> anyhow::Result<Exit>) -> ExitCode {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        HAS_PANICKED.store(true, Ordering::Relaxed);
        print(panic);
    }));
    let exit = match panic::catch_unwind(program) {
        Ok(Ok(exit)) if !HAS_PANICKED.load(Ordering::Relaxed) => exit,
        Ok(Err(error)) => {
            eprintln!("jepsen: {error:#}");
            Exit::Error
        }
        Ok(Ok(_)) | Err(_) => {
            eprintln!("jepsen: the harness panicked");
            Exit::Error
        }
    };
    ExitCode::from(exit as u8)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::thread;

    #[test]
    fn a_panic_on_any_thread_overrides_the_verdict() {
        let with_lost_thread = || {
            drop(thread::spawn(|| panic!("planted")).join());
            Ok(Exit::Inconclusive)
        };
        assert_eq!(run(with_lost_thread), ExitCode::from(2));
        assert_eq!(run(|| panic!("planted")), ExitCode::from(2));
    }
}
