//! Checks or imports a whole file of accounts. It sends the batches that the command line would, as its caller, so they
//! are checked and audited alike.

use crate::admin::errors::transient;
use crate::admin::people::account_lines::{Entry, Line, check_lines, next_batch};
use crate::admin::{Admin, rights};
use crate::limits::console::{TABLE_IMPORT_TIME, TABLE_LINES_MAX};
use cluster::runtime::{Instant, blocking};
use mail_api::admin::{
    AccountTable, AdminError, Caller, Command, ImportItem, ImportOutcome, LineOutcome, TableLine, TableReport, command,
};
use mail_logins::auth::passwords::generated;
use std::collections::BTreeSet;

struct Parsed {
    /// The lines that are valid by themselves.
    entries: Vec<Entry>,
    /// Has the other lines.
    report: TableReport,
    /// Number and address of the lines without a password. In JSON, accounts can share a line.
    filled_in: BTreeSet<(u64, String)>,
}

pub async fn import(admin: &Admin, caller: &Caller, table: AccountTable) -> Result<TableReport, AdminError> {
    // An import can be repeated as it is, and a replayed batch would have no outcomes.
    let caller = &Caller { idempotency_key: None, ..caller.clone() };
    let Parsed { entries, mut report, filled_in } = parse(admin, table.bytes, table.without_passwords).await?;
    let (mut entries, mut fresh) = (entries.into_iter().peekable(), Vec::new());
    while entries.peek().is_some() {
        let mut batch = next_batch(&mut entries);
        batch.retain(|entry| {
            let allowed =
                rights::check(admin, caller, &command::AccountCheck { accounts: vec![entry.item.clone()] }.describe());
            allowed.map_err(|error| report.lines.push(line(entry, ImportOutcome::Wrong(error.to_string())))).is_ok()
        });
        let checked = send(admin, caller, batch, |accounts| command::AccountCheck { accounts }).await?;
        let new = checked.iter().filter(|(_, outcome)| *outcome == ImportOutcome::Made);
        for (Entry { item, privileges, .. }, _) in new.clone() {
            report.notes.extend(privileges.iter().map(|privilege| format!("{}: {privilege}", item.address)));
        }
        let addresses: Vec<String> = new.flat_map(|(entry, _)| entry.item.addresses()).collect();
        if !addresses.is_empty() {
            let inherited = mail_api::call(admin, caller.clone(), command::AccountReferences { addresses }).await?;
            report.notes.extend(inherited.warnings.into_iter().map(|note| note.text));
        }
        for (entry, outcome) in checked {
            match outcome {
                ImportOutcome::Made if !table.dry_run => fresh.push(entry),
                outcome => report.lines.push(line(&entry, outcome)),
            }
        }
    }
    let (mut fresh, started) = (fresh.into_iter().peekable(), Instant::now());
    while fresh.peek().is_some() && started.elapsed() < TABLE_IMPORT_TIME {
        let made = send(admin, caller, next_batch(&mut fresh), |accounts| command::AccountImport { accounts }).await?;
        report.lines.extend(made.into_iter().map(|(entry, outcome)| line(&entry, outcome)));
    }
    report
        .lines
        .extend(fresh.map(|entry| TableLine { outcome: LineOutcome::Pending, ..line(&entry, ImportOutcome::Made) }));
    report.lines.sort_by_key(|line| line.line);
    report
        .lines
        .iter_mut()
        .for_each(|line| line.needs_password = filled_in.contains(&(line.line, line.address.clone())));
    Ok(report)
}

async fn parse(admin: &Admin, bytes: Vec<u8>, without_passwords: bool) -> Result<Parsed, AdminError> {
    let local_node = admin.services.local_node.clone();
    let parsed = blocking(move || {
        if let Some(what) = too_many(&bytes) {
            return Err(format!("more than {TABLE_LINES_MAX} {what}; split the file, or use: mailnode account import"));
        }
        let mut accounts = local_node.parse_accounts(&bytes)?;
        let without_passwords = without_passwords || accounts.may_lack_passwords;
        let filled_in = accounts.lines.iter_mut().filter(|_| without_passwords).filter_map(fill_in_password).collect();
        let mut lines = Vec::new();
        let entries = check_lines(accounts.lines, |line, address, reason| {
            // With mixed-up columns, what is not an address may be a password.
            let address = if address.contains('@') { address } else { String::new() };
            lines.push(TableLine { line: line as u64, address, reason: Some(reason), ..TableLine::default() });
        });
        Ok(Parsed { entries, report: TableReport { lines, notes: accounts.notes }, filled_in })
    });
    parsed.await.map_err(transient)?.map_err(AdminError::refused)
}

/// What the file has more of than [`TABLE_LINES_MAX`]. Asked before parsing, which takes memory for each record.
fn too_many(bytes: &[u8]) -> Option<&'static str> {
    if b"\n\r".iter().any(|mark| bytes.iter().filter(|byte| *byte == mark).count() > TABLE_LINES_MAX) {
        return Some("lines");
    }
    // A JSON array needs no line ends. The brace of `{SSHA}` opens no object; zeros are halves of UTF-16.
    let opens_object =
        |rest: &&[u8]| matches!(rest.iter().find(|byte| !byte.is_ascii_whitespace() && **byte != 0), Some(b'"' | b'}'));
    let objects = bytes.split(|byte| *byte == b'{').skip(1).filter(opens_object).count();
    (objects > TABLE_LINES_MAX).then_some("lines or JSON objects")
}

/// Gives a line without a password one that is never shown.
fn fill_in_password(line: &mut Line) -> Option<(u64, String)> {
    let item = line.item.as_mut().ok().filter(|item| item.password.is_none() && item.hash.is_none())?;
    item.password = Some(generated::password());
    Some((line.number as u64, item.address.clone()))
}

async fn send<C: Command<Reply = Vec<ImportOutcome>>>(
    admin: &Admin,
    caller: &Caller,
    batch: Vec<Entry>,
    command: fn(Vec<ImportItem>) -> C,
) -> Result<Vec<(Entry, ImportOutcome)>, AdminError> {
    let accounts = batch.iter().map(|entry| entry.item.clone()).collect();
    let outcomes = mail_api::call(admin, caller.clone(), command(accounts)).await?;
    Ok(batch.into_iter().zip(outcomes).collect())
}

fn line(entry: &Entry, outcome: ImportOutcome) -> TableLine {
    let weak_password = entry.weakness.map(|weak| format!("weak password: {weak}"));
    let weakness = weak_password.or(entry.hash_weakness.map(|weak| format!("weak hash: {weak}")));
    let (outcome, reason, warning) = match outcome {
        ImportOutcome::Made => (LineOutcome::Created, None, weakness),
        ImportOutcome::AlreadyThere => (LineOutcome::Exists, None, None),
        ImportOutcome::Wrong(reason) => (LineOutcome::Invalid, Some(reason), None),
    };
    let ImportItem { address, name, aliases, admin, disabled, .. } = entry.item.clone();
    let line = entry.line as u64;
    TableLine { line, address, name, aliases, admin, disabled, needs_password: false, outcome, reason, warning }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scheme_of_a_hash_does_not_count_as_a_line() {
        let object = r#"{"address":"a@x","hash":"{SSHA}x"}"#;
        assert_eq!(too_many(format!("{object}\n").repeat(TABLE_LINES_MAX).as_bytes()), None);
        assert_eq!(too_many(format!("{object}\n").repeat(TABLE_LINES_MAX + 1).as_bytes()), Some("lines"));
        assert_eq!(too_many(object.repeat(TABLE_LINES_MAX + 1).as_bytes()), Some("lines or JSON objects"));
    }
}
