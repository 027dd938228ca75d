//! Asks the running Dovecot for a login's folders and POP3 ids. No message and no flag changes. As for any client,
//! Dovecot updates its indexes and gives UIDs to new mail.

use super::super::plan::FolderSettings;
use super::super::programs::Doveadm;
use serde::Deserialize;
use std::collections::HashSet;
use std::io::{self, BufRead, BufReader, Write};
use std::process::{Child, Command, Stdio};

/// A POP3 session would otherwise save ids, move mail out of `new`, read each message, lock out the user, or hide
/// messages.
const POP3_OVERRIDES: [&str; 5] = [
    "pop3_save_uidl=no",
    "pop3_no_flag_updates=yes",
    "pop3_fast_size_lookups=yes",
    "pop3_lock_session=no",
    "pop3_deleted_flag=",
];

/// Why Dovecot gave no answer.
#[derive(Debug, thiserror::Error)]
pub enum Unanswered {
    #[error("doveadm: {0}")]
    Io(#[from] io::Error),
    #[error("unexpected output of doveadm: {0}")]
    Output(#[from] serde_json::Error),
    #[error("{0}")]
    Refused(String),
    #[error("Dovecot listed nothing")]
    Silent,
}

#[derive(Deserialize)]
struct Row {
    mailbox: String,
    /// A string in 2.3.
    messages: serde_json::Value,
}

/// The login's own folders, without their namespace's prefix, and how many messages each has.
pub fn folders(doveadm: &Doveadm, settings: &FolderSettings, login: &str) -> Result<Vec<(String, u64)>, Unanswered> {
    let mut command = doveadm.command();
    set(&mut command, &settings.overrides);
    // With the prefix `INBOX.`, a lone `*` matches nothing.
    command.args(["-f", "json", "mailbox", "status", "-u", login, "messages", "INBOX"]);
    let output = command.args(settings.own_prefixes.iter().map(|prefix| format!("{prefix}*"))).output()?;
    if !output.status.success() {
        let errors = String::from_utf8_lossy(&output.stderr);
        return Err(errors.lines().last().map_or(Unanswered::Silent, |line| Unanswered::Refused(line.to_owned())));
    }

    let mut rows: Vec<Row> = serde_json::from_slice(&output.stdout)?;
    let mut seen = HashSet::new();
    rows.retain(|row| seen.insert(row.mailbox.clone()));
    if rows.is_empty() {
        return Err(Unanswered::Silent);
    }

    let mut folders = Vec::new();
    for Row { mailbox, messages } in rows {
        if !settings.other_prefixes.iter().any(|prefix| mailbox.starts_with(prefix)) {
            let names = settings.own_prefixes.iter().filter_map(|prefix| mailbox.strip_prefix(prefix));
            let name = names.max_by_key(|name| name.len()).unwrap_or(&mailbox);
            let count =
                messages.as_str().map_or_else(|| serde_json::from_value(messages.clone()), serde_json::from_str);
            folders.push((name.to_owned(), count?));
        }
    }
    Ok(folders)
}

/// The ids that `UIDL` lists.
pub fn pop3_ids(doveadm: &Doveadm, settings: &FolderSettings, login: &str) -> Result<HashSet<String>, Unanswered> {
    let mut command = doveadm.command();
    // `exec` does not pass its own options on.
    let options = Vec::from_iter(command.get_args().map(ToOwned::to_owned));
    command.args(["exec", "pop3"]).args(options);
    set(&mut command, &settings.overrides);
    set(&mut command, &POP3_OVERRIDES);
    command.args(["-u", login]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());

    let mut session = command.spawn()?;
    let ids = uidl(&mut session);
    // An orderly end runs autoexpunge, which the userdb may set in spite of the overrides.
    session.kill()?;
    session.wait()?;
    ids
}

fn uidl(session: &mut Child) -> Result<HashSet<String>, Unanswered> {
    let (Some(input), Some(output)) = (&mut session.stdin, &mut session.stdout) else { return Err(Unanswered::Silent) };
    input.write_all(b"UIDL\r\n")?;

    let mut ids = HashSet::new();
    for line in BufReader::new(output).lines() {
        let line = line?;
        match line.split_once(' ').unwrap_or((&line, "")) {
            (".", _) => return Ok(ids),
            ("-ERR", reason) => return Err(Unanswered::Refused(reason.to_owned())),
            ("+OK", _) => {}
            (_, id) => drop(ids.insert(id.to_owned())),
        }
    }
    Err(Unanswered::Silent)
}

fn set(command: &mut Command, settings: &[impl AsRef<str>]) {
    command.args(settings.iter().flat_map(|setting| ["-o", setting.as_ref()]));
}
