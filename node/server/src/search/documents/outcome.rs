//! How the extraction of a document has ended: the child's exit codes, and the counters on `/metrics`.

use mail_core::metrics::Counter;
use std::sync::LazyLock;

/// See the module.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// All its text was read.
    Extracted,
    /// It is another kind of file, such as a plain zip archive.
    Unsupported,
    /// It needs a password.
    Encrypted,
    /// It cannot be parsed, at least in part.
    Malformed,
    /// It, or its text, exceeds a limit.
    TooLarge,
    /// The child crashed, or ran out of memory or time.
    Aborted,
    /// The child did not work or was interrupted, and the document will be tried again.
    Deferred,
}

/// Above the codes of panics and other general failures.
const FIRST_EXIT_CODE: i32 = 110;

static COUNTS: LazyLock<[Counter; Outcome::ALL.len()]> = LazyLock::new(Default::default);

impl Outcome {
    /// All, in the order of their numbers.
    pub const ALL: [Outcome; 7] = [
        Outcome::Extracted,
        Outcome::Unsupported,
        Outcome::Encrypted,
        Outcome::Malformed,
        Outcome::TooLarge,
        Outcome::Aborted,
        Outcome::Deferred,
    ];

    /// Its name in logs and on `/metrics`.
    pub fn name(self) -> &'static str {
        match self {
            Outcome::Extracted => "extracted",
            Outcome::Unsupported => "unsupported",
            Outcome::Encrypted => "encrypted",
            Outcome::Malformed => "malformed",
            Outcome::TooLarge => "too-large",
            Outcome::Aborted => "aborted",
            Outcome::Deferred => "deferred",
        }
    }

    /// How often it has occurred since the process started.
    pub fn count(self) -> u64 {
        COUNTS[self as usize].get()
    }

    pub(super) fn record(self) {
        COUNTS[self as usize].increment();
    }

    pub(super) fn exit_code(self) -> i32 {
        FIRST_EXIT_CODE + self as i32
    }
}
