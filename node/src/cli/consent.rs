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
use node_server::admin::{Client, ClientError};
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
        Retained::Backups => (backup_retention(data)?, format!("Restores will reach back only {}.", period(seconds))),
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

fn backup_retention(data: &Path) -> Result<Option<u64>, Failure> {
    match call(data, command::BackupRetention) {
        // A node of 0.12.3 or earlier lacks the command, and closes the connection.
        Err(Failure::Client(ClientError::Broken(_))) => {
            Ok(call(data, command::Status)?.backup.map(|backup| backup.keep_seconds))
        }
        kept => kept,
    }
}

/// Says what will happen and reads one line.
pub fn is_confirmed(consequence: &str) -> io::Result<bool> {
    eprint!("{consequence}\nType {ANSWER} to continue: ");
    let mut answer = String::new();
    io::stdin().lock().read_line(&mut answer)?;
    Ok(answer.trim() == ANSWER)
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_api::admin::{BackupStatus, Command, StatusReport};
    use node_server::admin::SOCKET_NAME;
    use serde_json::{Value, json};
    use std::io::{Read, Write};
    use std::os::unix::net::UnixListener;

    /// Closes each connection whose command is not `status`, and ends with the first whose command is.
    fn serve_only_status(listener: &UnixListener, report: &StatusReport) {
        loop {
            let mut stream = listener.accept().unwrap().0;
            let mut length = [0; 4];
            stream.read_exact(&mut length).unwrap();
            let mut request = vec![0; u32::from_be_bytes(length) as usize];
            stream.read_exact(&mut request).unwrap();
            if serde_json::from_slice::<Value>(&request).unwrap()["command"] == "status" {
                let response = json!({ "version": 1, "result": command::Status::encode(report) }).to_string();
                stream.write_all(&u32::try_from(response.len()).unwrap().to_be_bytes()).unwrap();
                return stream.write_all(response.as_bytes()).unwrap();
            }
        }
    }

    #[test]
    fn a_node_of_an_earlier_release_tells_the_retention_in_its_status() {
        let backup = BackupStatus {
            target: "/backup".into(),
            paused: false,
            saved_until: None,
            age_seconds: None,
            every_seconds: 60,
            keep_seconds: 3_600,
            problem: None,
        };
        let report = StatusReport { backup: Some(backup), ..StatusReport::default() };
        let data = tempfile::tempdir().unwrap();
        let listener = UnixListener::bind(data.path().join(SOCKET_NAME)).unwrap();
        std::thread::spawn(move || serve_only_status(&listener, &report));
        assert_eq!(backup_retention(data.path()).ok(), Some(Some(3_600)));
    }
}
