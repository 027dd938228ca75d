//! Sieve (RFC 5228): the language in which the owner of an account says what happens to new mail.
//!
//! [`compile`] makes a [`Script`] of a text or says what is wrong with it; [`run`] runs it for one message and returns what to do with the
//! message. Nothing is done here: the caller stores, sends and remembers. Both are bounded in time and memory.
//!
//! A command is one entry of `commands::COMMANDS`, a test one of `test_commands::TESTS`; an extension has its name in `extension`.
#![forbid(unsafe_code)]

mod account;
mod added_field;
mod commands;
mod compile;
mod error;
mod extension;
mod lexer;
pub mod limits;
mod matching;
mod new_mail;
mod outcome;
mod run;
mod syntax;
mod test_commands;

pub use account::{Account, Library, Occasion};
pub use compile::{Reach, Script, compile, compile_new};
pub use error::{Position, ScriptError};
pub use extension::extensions;
pub use new_mail::{NewMail, Purpose};
pub use outcome::{
    Action, Duplicate, Edited, Mailbox, Note, Origin, Outcome, Piece, Redirect, Rejection, RunError, Store,
};
pub use run::{Author, run, run_all, run_for_author};
