//! `account import`: reads and checks a whole file, has the node check it, then has the good lines made, batch by batch.
//! Reports by line; the same command continues an import that was cut short.

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::json;
use crate::cli::run::{call, unexpected};
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use mail_api::admin::{Command, Page, command};
use mail_core::units::count;
use mail_operations::admin::people::account_lines::{Accounts, Entry, check_lines, next_batch};
use model::directory::row::Credentials;
use node_server::accounts_file::passwd::Quota;
use node_server::accounts_file::{self, FileFormat, Quotas};
use node_server::admin::{Client, ImportItem, ImportOutcome};
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::terminal::printable::printable;
use node_server::text_file;
use serde::Serialize;
use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd;
use std::path::Path;
use zeroize::Zeroizing;

/// What became of the file.
#[derive(Default, Serialize)]
struct Report {
    made: usize,
    already_there: usize,
    wrong: Vec<WrongLine>,
    /// Lines that are imported although their password is easy to guess.
    weak_passwords: Vec<WrongLine>,
    /// Lines that are imported although their hash is easy to break.
    weak_hashes: Vec<WrongLine>,
    /// What new accounts may do beyond their own domains.
    privileges: Vec<WrongLine>,
    /// Columns and lines that were skipped, and a guessed encoding.
    notes: Vec<String>,
    /// Lists, routes and the like that already name a new address.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

/// A line with an error or a warning.
#[derive(Serialize)]
struct WrongLine {
    line: usize,
    address: String,
    reason: String,
}

/// Imports a file into the node of `data`.
pub fn run(
    data: &Path,
    file: &Path,
    format: Option<FileFormat>,
    encoding: Option<&'static encoding_rs::Encoding>,
    without_passwords: bool,
    dry_run: bool,
    how: Listing,
) -> Result<Exit, Failure> {
    let mut quotas = Quotas::new();
    let parsed = read(file)
        .and_then(|bytes| crate::cli::transfer::encoding::convert(bytes, encoding))
        .and_then(|bytes| accounts_file::parse_with_quotas(&bytes, format, &mut quotas).map_err(io::Error::other));
    let Accounts { mut lines, mut notes, may_lack_passwords } = parsed.map_err(|error| about(file, &error))?;
    let items = lines.iter_mut().filter_map(|line| line.item.as_mut().ok());
    let (lacking, others): (Vec<_>, Vec<_>) = items.partition(|item| item.password.is_none() && item.hash.is_none());
    if !lacking.is_empty() && (without_passwords || may_lack_passwords) {
        notes.push("accounts without a password need `mailnode account password-link` or a login source".to_owned());
        lacking.into_iter().for_each(|item| item.hash = Some(Credentials::external("").argon2));
    } else if !lacking.is_empty() && others.is_empty() {
        notes.push("the file has no passwords; to create the accounts anyway, add --without-passwords".to_owned());
    }
    let items = lines.iter_mut().filter_map(|line| line.item.as_mut().ok());
    complete(data, items.map(|item| &mut item.address).collect())?;
    for note in &notes {
        writeln!(io::stderr(), "{}", printable(&format!("{}: note: {note}", file.display())))?;
    }
    let mut report = Report { notes, ..Report::default() };
    let entries = check_lines(lines, |line, address, reason| report.wrong(line, address, reason));
    let mut client = Client::connect(data)?;

    let mut fresh = Vec::new();
    in_batches(
        &mut client,
        entries,
        "checking",
        |accounts| command::AccountCheck { accounts },
        |entry, outcome| match outcome {
            ImportOutcome::Made => fresh.push(entry),
            other => report.add(entry, other),
        },
    )?;
    let wrong_at_check = report.name_wrong_lines(file, 0)?;
    report.warn_of_weak_passwords(file, &fresh)?;
    report.warn_of_privileges(file, &fresh)?;
    let addresses = Vec::from_iter(fresh.iter().flat_map(|entry| entry.item.addresses()));
    report.warnings = migration::inherited(&mut client, &addresses)?;
    for warning in &report.warnings {
        writeln!(io::stderr(), "{}", printable(&format!("{}: warning: {warning}", file.display())))?;
    }
    if dry_run {
        report.made = fresh.len();
        return report.show(how, "would be created");
    }
    // The node closes a connection that has been idle meanwhile.
    client = Client::connect(data)?;
    let (total, mut limited) = (fresh.len(), Vec::<(String, Quota)>::new());
    let written = in_batches(
        &mut client,
        fresh,
        "importing",
        |accounts| command::AccountImport { accounts },
        |entry, outcome| {
            let quota = quotas.get(&entry.line).filter(|_| outcome == ImportOutcome::Made);
            limited.extend(quota.map(|quota| (entry.item.address.clone(), *quota)));
            report.add(entry, outcome);
        },
    );
    // Also after a failure: the next run leaves these accounts unchanged.
    let written = written.and(limited.into_iter().try_for_each(|(of, quota)| {
        client.call(command::QuotaSet { of, bytes: quota.bytes, messages: quota.messages }).map_err(Failure::from)
    }));
    report.name_wrong_lines(file, wrong_at_check)?;
    if let Err(failure) = written {
        let total = count(total, "account", "accounts");
        eprintln!("mailnode: stopped after {} of {total}; run the command again to resume", report.made);
        return Err(failure);
    }
    report.show(how, "created")
}

/// Gives names without a domain that of `default-domain`, or else the only one. Among several, it does not guess.
pub(in crate::cli) fn complete(data: &Path, mut names: Vec<&mut String>) -> Result<(), Failure> {
    names.retain(|name| !name.is_empty() && !name.contains('@'));
    if names.is_empty() {
        return Ok(());
    }
    let setting = call(data, command::SettingsList)?.into_iter().find(|setting| setting.name == "default-domain");
    let domain = match setting.and_then(|setting| setting.value.into_iter().next()) {
        Some(domain) => domain,
        None => match call(data, command::DomainList(Page::default()))?.as_slice() {
            [only] => only.name.clone(),
            _ => return Ok(()),
        },
    };
    for name in names {
        *name = format!("{name}@{domain}");
    }
    Ok(())
}

impl Report {
    fn add(&mut self, entry: Entry, outcome: ImportOutcome) {
        match outcome {
            ImportOutcome::Made => self.made += 1,
            ImportOutcome::AlreadyThere => self.already_there += 1,
            ImportOutcome::Wrong(reason) => self.wrong(entry.line, entry.item.address, reason),
        }
    }

    fn wrong(&mut self, line: usize, address: String, reason: String) {
        self.wrong.push(WrongLine { line, address, reason });
    }

    /// Names wrong lines from the `from`th on, and says how many there are by now.
    fn name_wrong_lines(&mut self, file: &Path, from: usize) -> io::Result<usize> {
        let mut out = io::stderr().lock();
        let new = self.wrong.get_mut(from..).unwrap_or_default();
        new.sort_by_key(|wrong| wrong.line);
        for WrongLine { line, address, reason } in new {
            let address = if address.is_empty() { String::new() } else { format!(" {address}:") };
            let named = format!("{}:{line}:{address} {reason}", file.display());
            // The file is somebody else's.
            writeln!(out, "{}", printable(&named))?;
        }
        Ok(self.wrong.len())
    }

    fn warn_of_weak_passwords(&mut self, file: &Path, entries: &[Entry]) -> io::Result<()> {
        for entry in entries {
            let (list, what, reason) = match (entry.weakness, entry.hash_weakness) {
                (Some(weak), _) => (&mut self.weak_passwords, "password accepted", weak.to_string()),
                (_, Some(weak)) => (&mut self.weak_hashes, "hash accepted until the first login", weak.to_owned()),
                (None, None) => continue,
            };
            let (line, address) = (entry.line, entry.item.address.clone());
            let warning = format!("{}:{line}: {address}: warning: weak {what} ({reason})", file.display());
            writeln!(io::stderr(), "{}", printable(&warning))?;
            list.push(WrongLine { line, address, reason });
        }
        Ok(())
    }

    fn warn_of_privileges(&mut self, file: &Path, entries: &[Entry]) -> io::Result<()> {
        for Entry { line, item, privileges, .. } in entries {
            for reason in privileges {
                let warning = format!("{}:{line}: {}: warning: {reason}", file.display(), item.address);
                writeln!(io::stderr(), "{}", printable(&warning))?;
                self.privileges.push(WrongLine { line: *line, address: item.address.clone(), reason: reason.clone() });
            }
        }
        Ok(())
    }

    fn show(&self, how: Listing, made: &str) -> Result<Exit, Failure> {
        if how.json {
            json(self)?;
        } else {
            let mut out = io::stdout().lock();
            writeln!(
                out,
                "{} {made}, {} already present, {} invalid",
                self.made,
                self.already_there,
                self.wrong.len()
            )?;
        }
        Ok(if self.wrong.is_empty() { Exit::Done } else { Exit::Refused })
    }
}

fn read(file: &Path) -> io::Result<Zeroizing<Vec<u8>>> {
    let opened =
        if file == Path::new("-") { File::from(io::stdin().as_fd().try_clone_to_owned()?) } else { File::open(file)? };
    text_file::file_bytes(opened, IMPORT_FILE_BYTES_MAX)
}

/// Adds the path to an error.
pub(in crate::cli) fn about(file: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("{}: {error}", file.display()))
}

/// Sends accounts batch by batch and hands on what became of each.
fn in_batches<C: Command<Reply = Vec<ImportOutcome>>>(
    client: &mut Client,
    entries: Vec<Entry>,
    doing: &'static str,
    command: fn(Vec<ImportItem>) -> C,
    mut done: impl FnMut(Entry, ImportOutcome),
) -> Result<(), Failure> {
    let bar = progress_bar(entries.len(), doing);
    let mut entries = entries.into_iter().peekable();
    while entries.peek().is_some() {
        let batch = next_batch(&mut entries);
        let accounts = batch.iter().map(|entry| entry.item.clone()).collect();
        let outcomes = client.call(command(accounts))?;
        if outcomes.len() != batch.len() {
            return Err(unexpected());
        }
        bar.inc(batch.len() as u64);
        batch.into_iter().zip(outcomes).for_each(|(entry, outcome)| done(entry, outcome));
    }
    bar.finish_and_clear();
    Ok(())
}

/// On a terminal only.
fn progress_bar(of: usize, doing: &'static str) -> ProgressBar {
    let bar = ProgressBar::with_draw_target(Some(of as u64), ProgressDrawTarget::stderr());
    let style = ProgressStyle::with_template("{msg:9} [{bar:32}] {pos} of {len}, {eta} left");
    bar.with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()).progress_chars("##-")).with_message(doing)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entries(file: &str) -> (Vec<Entry>, Report) {
        let mut report = Report::default();
        let lines = accounts_file::parse(file.as_bytes(), None).unwrap().lines;
        (check_lines(lines, |line, address, reason| report.wrong(line, address, reason)), report)
    }

    #[test]
    fn a_wrong_name_has_one_reason() {
        let rows = ["A\tB", "A\u{7}B", &"A".repeat(300)].map(|name| format!("a@example.org,{name},secret-word\n"));
        let (_, report) = entries(&format!("address,name,password\n{}", rows.concat()));
        let reasons = Vec::from_iter(report.wrong.iter().map(|wrong| wrong.reason.replace("the name ", "")));
        assert_eq!(reasons, ["contains a tab", "contains the control character U+0007", "is longer than 256 bytes"]);
    }

    #[test]
    fn an_address_that_comes_twice_is_wrong_the_second_time() {
        let (entries, report) = entries(
            "address,password,aliases\n\
             ann@example.org,secret-word,a@example.org\n\
             ANN@example.org,secret-word,\n\
             a@example.org,secret-word,\n\
             bob@example.org,secret-word,A@example.org\n\
             cy@example.org,secret-word,c@example.org\n",
        );
        assert_eq!(entries.iter().map(|entry| entry.line).collect::<Vec<_>>(), [2, 6]);
        let wrong: Vec<_> = report.wrong.iter().map(|wrong| (wrong.line, wrong.reason.as_str())).collect();
        let (ann, alias) = ("ann@example.org already appears on line 2", "a@example.org already appears on line 2");
        assert_eq!(wrong, [(3, ann), (4, alias), (5, alias)]);
    }
}
