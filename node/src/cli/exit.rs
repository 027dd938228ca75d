//! Exit codes, for scripts. Documented in `mailnode --help`; a number once given keeps its meaning.

use crate::admin::{AdminError, ClientError};
use crate::config::LogFormat;
use crate::printable::printable;
use crate::telemetry;
use serde_json::Map;
use std::fmt::Display;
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

/// Why a command was not carried out.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// The node or the way to it.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The question was not answered with yes.
    #[error("nothing was changed")]
    NotConfirmed,
    /// This end.
    #[error(transparent)]
    Local(#[from] std::io::Error),
}

impl Failure {
    /// Says it on standard error and gives the code.
    pub fn tell(self) -> Exit {
        let exit = match &self {
            // The reader has seen enough, as `head` does.
            Failure::Local(error) if error.kind() == std::io::ErrorKind::BrokenPipe => return Exit::Done,
            Failure::Client(ClientError::Node(AdminError::Refused(_))) | Failure::NotConfirmed => Exit::Refused,
            Failure::Client(ClientError::Node(_)) => Exit::Unavailable,
            Failure::Client(_) => Exit::Unreachable,
            Failure::Local(_) => Exit::Usage,
        };
        tell(&self, exit)
    }
}

/// As [`tell`], for a node: where its log is JSON, everything on standard error is.
pub fn tell_in(format: LogFormat, error: &impl Display, exit: Exit) -> Exit {
    match format {
        LogFormat::Text => tell(error, exit),
        LogFormat::Json => {
            eprintln!("{}", telemetry::json_line("ERROR", &error.to_string(), Map::new()));
            exit
        }
    }
}

/// Says an error on standard error.
pub fn tell(error: &impl Display, exit: Exit) -> Exit {
    // Errors repeat what a node, a peer or a file said. Line ends stay: some errors are lists.
    for line in error.to_string().lines() {
        eprintln!("mailnode: {}", printable(line));
    }
    exit
}
