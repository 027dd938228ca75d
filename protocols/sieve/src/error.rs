//! An error in a script, with the place where its author looks for it.

use crate::limits::sieve::{ACTIONS_MAX, FIELDS_ADDED_MAX, SHOWN_CHARACTERS_MAX};
use std::fmt;

/// A place in a script; both numbers begin at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// The line.
    pub line: u32,
    /// The character in it.
    pub column: u32,
}

/// Why a script cannot be compiled, or a warning about one that can.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{at}: {text}")]
pub struct ScriptError {
    /// Where.
    pub at: Position,
    /// A sentence for the script's author.
    pub text: String,
    /// Whether it is about something that this server does not have, or that `require` does not name: with `ihave` that is an error
    /// only when it is reached (RFC 5463 section 4).
    pub(super) is_missing: bool,
}

/// Why an action cannot follow the earlier ones.
#[derive(Debug, thiserror::Error)]
pub(super) enum Conflict {
    #[error("a script is limited to {ACTIONS_MAX} actions per message")]
    Actions,
    #[error("a script may redirect a message to at most {0} addresses")]
    Redirects(usize),
    #[error("a script may add at most {FIELDS_ADDED_MAX} header fields")]
    Fields,
    #[error("reject cannot be combined with storing, redirecting or replying to the message")]
    Reject,
    #[error("only one vacation response is allowed per message")]
    Vacations,
}

impl ScriptError {
    pub(super) fn new(at: Position, text: impl Into<String>) -> ScriptError {
        ScriptError { at, text: text.into(), is_missing: false }
    }

    pub(super) fn missing(at: Position, text: impl Into<String>) -> ScriptError {
        ScriptError { at, text: text.into(), is_missing: true }
    }
}

/// A string of a script as errors repeat it: in quotes, and not all of a long one.
pub(super) fn quoted(text: &str) -> String {
    match text.char_indices().nth(SHOWN_CHARACTERS_MAX) {
        Some((end, _)) => format!("{:?}...", &text[..end]),
        None => format!("{text:?}"),
    }
}

impl fmt::Display for Position {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "line {}, column {}", self.line, self.column)
    }
}
