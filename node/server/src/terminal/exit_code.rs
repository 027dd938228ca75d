//! Exit codes, for scripts. Documented in `mailnode --help`; a number once given keeps its meaning.

use std::io::Write;

/// How the program ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// Done.
    Done,
    /// The node refused: a name that exists, is not found or is not valid.
    Refused,
    /// A wrong flag, setting or file.
    Usage,
    /// No node runs with this data directory, or it does not answer.
    Unreachable,
    /// The node cannot do it now; trying again later may help.
    Unavailable,
    /// The node could not start.
    NotStarted,
    /// The node was removed from the cluster: to start it again does not help.
    Removed,
}

impl Exit {
    /// The number.
    pub fn code(self) -> u8 {
        match self {
            Exit::Done => 0,
            Exit::Refused => 1,
            Exit::Usage => 2,
            Exit::Unreachable => 3,
            Exit::Unavailable => 4,
            Exit::NotStarted => 5,
            Exit::Removed => 6,
        }
    }

    /// Ends the process by `_exit`. `exit` would destroy RocksDB's static tables while its threads still read them.
    pub fn end_process(self) -> ! {
        // A reader that is gone changes no exit code.
        let _ = std::io::stdout().flush();
        signal_hook::low_level::exit(self.code().into())
    }
}
