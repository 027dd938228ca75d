//! Steps that a message can do without (I16). When one panics or fails, it is logged and counted, and the caller goes on
//! without its result.

use crate::metrics::Counter;
use cluster::runtime::simulation::Killed;
use futures::FutureExt as _;
use std::any::Any;
use std::fmt::Display;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::LazyLock;

/// An optional step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// A Sieve script or vacation response, and the mail that it sends.
    Script,
    /// The preview text in message lists.
    Preview,
    /// Assigning a message to a thread.
    Threading,
    /// Adding a message to the full-text index.
    Index,
    /// The sender checks, the junk score and the spam filter.
    Score,
    /// Reading a TLS or DMARC report.
    Report,
    /// Adding Delivered-To to a recipient's copy.
    DeliveredTo,
    /// Applying an invitation, a cancellation or a reply to a calendar.
    Scheduling,
}

/// Per process, like the panics that it counts.
static FAILURES: LazyLock<[Counter; Step::ALL.len()]> = LazyLock::new(Default::default);

impl Step {
    /// All, in the order of their numbers.
    pub const ALL: [Step; 8] = [
        Step::Script,
        Step::Preview,
        Step::Threading,
        Step::Index,
        Step::Score,
        Step::Report,
        Step::DeliveredTo,
        Step::Scheduling,
    ];

    /// Its name in logs and on `/metrics`.
    pub fn name(self) -> &'static str {
        match self {
            Step::Script => "script",
            Step::Preview => "preview",
            Step::Threading => "threading",
            Step::Index => "index",
            Step::Score => "score",
            Step::Report => "report",
            Step::DeliveredTo => "delivered-to",
            Step::Scheduling => "scheduling",
        }
    }

    /// How often it has failed since the process started.
    pub fn failures(self) -> u64 {
        FAILURES[self as usize].get()
    }

    /// Counts a failure that the caller logs itself.
    pub fn count_failure(self) {
        FAILURES[self as usize].increment();
    }

    /// Logs and counts a failure. `message` identifies the message: its id, or the hash of its body.
    pub fn report_failure(self, message: impl Display, error: impl Display) {
        self.count_failure();
        tracing::warn!(step = self.name(), id = %message, %error, "optional step failed, continuing without it");
    }

    /// Runs the step; `None` when it panics.
    pub fn run<T>(self, message: impl Display, work: impl FnOnce() -> T) -> Option<T> {
        self.unless_panicked(message, catch_unwind(AssertUnwindSafe(work)))
    }

    /// As [`Self::run`], for a step that waits.
    pub async fn run_async<T>(self, message: impl Display, work: impl Future<Output = T>) -> Option<T> {
        self.unless_panicked(message, AssertUnwindSafe(work).catch_unwind().await)
    }

    fn unless_panicked<T>(self, message: impl Display, result: Result<T, Box<dyn Any + Send>>) -> Option<T> {
        match result {
            Ok(value) => Some(value),
            // The simulation unwinds the tasks of a machine that it kills.
            Err(payload) if payload.is::<Killed>() => resume_unwind(payload),
            // The panic hook has logged the place and the text.
            Err(_) => {
                self.report_failure(message, "panic");
                None
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_panic_is_counted_and_leaves_no_result() {
        let (step, before) = (Step::Report, Step::Report.failures());
        assert_eq!(step.run("id", || 1), Some(1));
        assert_eq!(step.run("id", || -> u8 { panic!("at once") }), None);
        assert_eq!(step.run_async::<u8>("id", async { panic!("when polled") }).await, None);
        assert_eq!(step.failures(), before + 2);
    }

    #[test]
    fn a_simulated_kill_passes_through() {
        let unwound = catch_unwind(|| Step::Score.run("id", || resume_unwind(Box::new(Killed))));
        assert!(unwound.is_err_and(|payload| payload.is::<Killed>()));
    }
}
