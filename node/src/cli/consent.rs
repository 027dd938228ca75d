//! The question before a command does what cannot be undone. Only a terminal is asked: a script has nobody to answer,
//! and goes on as before there was a question.

use super::arguments::Consent;
use super::exit::Failure;
use super::status::duration;
use super::time::period;
use mail_api::admin::{Descriptor, Retained, Risk, command};
use node_server::admin::Client;
use std::io::{self, BufRead, IsTerminal};
use std::path::Path;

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

/// Asks if a command gives up history that is kept now. A script is warned, since a unit is easily mistyped.
///
/// # Errors
/// As [`ask`], and when the node does not say what it keeps.
pub fn ask_for_history(data: &Path, consent: Consent, command: &Descriptor) -> Result<(), Failure> {
    let Risk::KeepsOnly(retained, seconds) = command.risk else { return Ok(()) };
    if consent.yes {
        return Ok(());
    }
    let (kept, consequence) = match retained {
        Retained::Backups => (
            Client::connect(data)?.call(command::BackupRetention)?,
            format!("Restores will reach back only {}.", period(seconds)),
        ),
        Retained::DeletedMail => {
            let kept = Client::connect(data)?.call(command::UndeleteRetention { seconds: None })?;
            (Some(kept), format!("Mail that was deleted more than {} ago will be erased for good.", duration(seconds)))
        }
    };
    if kept.is_none_or(|kept| kept <= seconds) {
        return Ok(());
    }
    if !io::stdin().is_terminal() {
        eprintln!("mailnode: warning: {consequence}");
    }
    ask(consent, &consequence)
}

/// Says what will happen and reads one line.
pub fn is_confirmed(consequence: &str) -> io::Result<bool> {
    eprint!("{consequence}\nType {ANSWER} to continue: ");
    let mut answer = String::new();
    io::stdin().lock().read_line(&mut answer)?;
    Ok(answer.trim() == ANSWER)
}
