//! Reports the failure of a command and chooses its exit code.

pub use node_server::terminal::Exit;

use node_server::admin::ClientError;
use node_server::config::LogFormat;
use node_server::observe::logging;
use node_server::terminal::printable::printable;
use serde_json::Map;
use std::fmt::Display;

/// Why a command was not carried out.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// The node or the way to it.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The question was not answered with yes.
    #[error("nothing was changed")]
    NotConfirmed,
    /// There is no terminal to ask before this consequence.
    #[error("{0}\nnothing was changed: this cannot be undone, so confirm it with --yes")]
    NeedsYes(String),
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
            Failure::Client(error) if error.is_refusal() => Exit::Refused,
            Failure::NotConfirmed | Failure::NeedsYes(_) => Exit::Refused,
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
            eprintln!("{}", logging::json_line("ERROR", &error.to_string(), Map::new()));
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
