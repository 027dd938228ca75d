//! The question before a command does what cannot be undone. Only a terminal is asked: a script has nobody to answer,
//! and goes on as before there was a question.

use super::arguments::Consent;
use super::exit::Failure;
use std::io::{self, BufRead, IsTerminal};

/// What has to be typed.
const ANSWER: &str = "yes";

/// Asks on a terminal, unless `--yes` was given.
///
/// # Errors
/// [`Failure::NotConfirmed`] when the answer is another.
pub fn ask(consent: Consent, consequence: &str) -> Result<(), Failure> {
    if consent.yes || !io::stdin().is_terminal() || is_confirmed(consequence)? {
        return Ok(());
    }
    Err(Failure::NotConfirmed)
}

/// As [`ask`], and warns a script: for a consequence that a mistyped unit can have.
///
/// # Errors
/// As [`ask`].
pub fn ask_or_warn(consent: Consent, consequence: &str) -> Result<(), Failure> {
    if !consent.yes && !io::stdin().is_terminal() {
        eprintln!("mailnode: warning: {consequence}");
    }
    ask(consent, consequence)
}

/// Says what will happen and reads one line.
pub fn is_confirmed(consequence: &str) -> io::Result<bool> {
    eprint!("{consequence}\nType {ANSWER} to continue: ");
    let mut answer = String::new();
    io::stdin().lock().read_line(&mut answer)?;
    Ok(answer.trim() == ANSWER)
}
