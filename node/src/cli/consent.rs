//! The question before a destructive command. Only a terminal is asked: a script has nobody to answer. It goes on where
//! the change can be undone ([`ask`]), and needs `--yes` where it cannot ([`require`]).
//!
//! Revoking a credential only asks. A new one replaces it, and a script that shuts somebody out must not stall.

use super::arguments::Consent;
use super::exit::Failure;
use super::operation::status::duration;
use super::run::call;
use super::time::period;
use mail_api::admin::{Descriptor, Retained, Risk, command};
use node_server::admin::Client;
use node_server::terminal::printable::printable;
use std::io::{self, BufRead, IsTerminal};
use std::path::Path;

/// What has to be typed.
const ANSWER: &str = "yes";

/// Asks on a terminal, unless `--yes` was given.
///
/// # Errors
/// [`Failure::NotConfirmed`] when the answer is another.
pub fn ask(consent: Consent, consequence: &str) -> Result<(), Failure> {
    ask_about(consent, || consequence.to_owned())
}

/// As [`ask`], for a consequence that must be looked up. A script does not wait for that.
///
/// # Errors
/// As [`ask`].
pub fn ask_about(consent: Consent, consequence: impl FnOnce() -> String) -> Result<(), Failure> {
    if !is_asked(consent) {
        return Ok(());
    }
    // It repeats names that users have chosen.
    let lines = Vec::from_iter(consequence().lines().map(|line| printable(line).into_owned()));
    if is_confirmed(&lines.join("\n"))? { Ok(()) } else { Err(Failure::NotConfirmed) }
}

/// As [`ask`], for what cannot be undone.
///
/// # Errors
/// As [`ask`], and [`Failure::NeedsYes`] without a terminal.
pub fn require(consent: Consent, consequence: &str) -> Result<(), Failure> {
    if is_unattended(consent) {
        return Err(Failure::NeedsYes(consequence.to_owned()));
    }
    ask(consent, consequence)
}

/// Stops a script before it removes an account or a domain that `undelete` would not keep.
///
/// # Errors
/// [`Failure::NeedsYes`], and when the node does not say what it keeps.
pub fn require_unless_retained(client: &mut Client, consent: Consent, name: &str) -> Result<(), Failure> {
    if is_unattended(consent) && client.call(command::UndeleteRetention { seconds: None })? == 0 {
        return Err(Failure::NeedsYes(format!("{name} will be removed for good, because undelete-retention is 0.")));
    }
    Ok(())
}

/// Stops a script before `--cancel-meetings`, whose mail cannot be taken back.
///
/// # Errors
/// [`Failure::NeedsYes`].
pub fn require_for_cancellations(consent: Consent, organiser: &str) -> Result<(), Failure> {
    if is_unattended(consent) {
        return Err(Failure::NeedsYes(format!("The future meetings of {organiser} will be cancelled by mail.")));
    }
    Ok(())
}

/// Whether nobody has agreed, and nobody can be asked.
pub fn is_unattended(consent: Consent) -> bool {
    !consent.yes && !io::stdin().is_terminal()
}

/// Whether there is somebody to ask.
pub fn is_asked(consent: Consent) -> bool {
    !consent.yes && io::stdin().is_terminal()
}

/// Requires consent if a command gives up history that is kept now.
///
/// # Errors
/// As [`require`], and when the node does not say what it keeps.
pub fn ask_for_history(data: &Path, consent: Consent, command: &Descriptor) -> Result<(), Failure> {
    let Risk::KeepsOnly(retained, seconds) = command.risk else { return Ok(()) };
    if consent.yes {
        return Ok(());
    }
    let (kept, consequence) = match retained {
        Retained::Backups => {
            (call(data, command::BackupRetention)?, format!("Restores will reach back only {}.", period(seconds)))
        }
        Retained::DeletedMail => {
            let kept = call(data, command::UndeleteRetention { seconds: None })?;
            (Some(kept), format!("Mail that was deleted more than {} ago will be erased for good.", duration(seconds)))
        }
    };
    if kept.is_none_or(|kept| kept <= seconds) {
        return Ok(());
    }
    require(consent, &consequence)
}

/// Says what will happen and reads one line.
pub fn is_confirmed(consequence: &str) -> io::Result<bool> {
    eprint!("{consequence}\nType {ANSWER} to continue: ");
    let mut answer = String::new();
    io::stdin().lock().read_line(&mut answer)?;
    Ok(answer.trim() == ANSWER)
}
