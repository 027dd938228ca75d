//! `backup`: sets, runs, lists, verifies and prunes the backup.

use super::arguments::{BackupCommand as Arguments, Consent, Inspected, Listing};
use super::backup_access::{self, here, on_node};
use super::consent;
use super::exit::{Exit, Failure, tell};
use super::listing::{json, print};
use super::run::unexpected;
use super::status::count;
use indicatif::HumanBytes;
use mail_api::admin::{BackupAccess, BackupCommand, BackupItem, BackupReply, BackupVerified};
use mail_operations::backup::{BackupError, Repository, list, verify};
use node_server::admin::{AdminCommand, AdminReply, Client};
use node_server::terminal::printable::printable;
use node_server::terminal::table;
use std::path::Path;

pub fn run(data: &Path, arguments: Arguments) -> Result<Exit, Failure> {
    match arguments {
        Arguments::Set { target, access, every, keep, consent } => {
            let access = backup_access::read(target, access)?;
            if let Some(keep) = keep
                && kept_seconds(data)?.is_some_and(|kept| keep < kept)
            {
                confirm_keep(consent, keep)?;
            }
            set(data, access, every, keep)
        }
        Arguments::Off => match on_node(data, BackupCommand::Off)? {
            BackupReply::Off(Some(reason)) => {
                Ok(tell(&format!("warning: the last changes are not saved: {reason}"), Exit::Done))
            }
            _ => Ok(Exit::Done),
        },
        Arguments::Now { snapshot, full, listing } => {
            show(on_node(data, BackupCommand::Now { snapshot, full })?, listing)
        }
        Arguments::List(inspected) => {
            inspect(data, inspected, BackupCommand::List, |backup| list(backup).map(BackupReply::Listed))
        }
        Arguments::Verify(inspected) => {
            inspect(data, inspected, BackupCommand::Verify, |backup| verify(backup).map(BackupReply::Verified))
        }
        Arguments::Prune { keep, dry_run, consent, listing } => {
            if let Some(keep) = keep.filter(|_| !dry_run)
                && kept_seconds(data)?.is_none_or(|kept| keep < kept)
            {
                confirm_keep(consent, keep)?;
            }
            let reply = on_node(data, BackupCommand::Prune { keep_seconds: keep, dry_run })?;
            let BackupReply::Pruned(size) = reply else { return Err(unexpected()) };
            let (verb, objects) =
                (if dry_run { "would delete" } else { "deleted" }, count(size.objects, "object", "objects"));
            if listing.json { json(&size) } else { print(&format!("{verb} {objects}, {}\n", HumanBytes(size.bytes))) }
        }
    }
}

/// How far back the backup reaches by its settings; `None` while it is off.
fn kept_seconds(data: &Path) -> Result<Option<u64>, Failure> {
    let AdminReply::Status(report) = Client::connect(data)?.call(AdminCommand::Status)? else {
        return Err(unexpected());
    };
    Ok(report.backup.map(|backup| backup.keep_seconds))
}

fn confirm_keep(consent: Consent, seconds: u64) -> Result<(), Failure> {
    consent::ask_or_warn(consent, &format!("Restores will reach back only {}.", period(seconds)))
}

fn set(
    data: &Path,
    access: BackupAccess,
    every_seconds: Option<u64>,
    keep_seconds: Option<u64>,
) -> Result<Exit, Failure> {
    let url = printable(&access.target.url).into_owned();
    if let Err(reason) = mail_operations::backup::check_outside(&access.target.url, data) {
        return Ok(tell(&printable(&reason), Exit::Usage));
    }
    let reply = on_node(data, BackupCommand::Set { access, every_seconds, keep_seconds })?;
    let BackupReply::Set { new_key, every_seconds, keep_seconds } = reply else { return Err(unexpected()) };
    let (every, keep) = (period(every_seconds), period(keep_seconds));
    print(&format!("backing up to {url}, with a snapshot every {every}, kept for {keep}\n"))?;
    let Some(key) = new_key else { return Ok(Exit::Done) };
    print(&format!(
        "key: {key}\nStore the key away from these machines now. It is not shown again, and nothing can be restored without it.\n"
    ))
}

fn period(seconds: u64) -> String {
    let units = [(86_400, "d"), (3_600, "h"), (60, "min")];
    let (length, unit) = units.into_iter().find(|(length, _)| seconds.is_multiple_of(*length)).unwrap_or((1, "s"));
    format!("{} {unit}", seconds / length)
}

fn inspect(
    data: &Path,
    Inspected { target, access, listing }: Inspected,
    command: fn(Option<BackupAccess>) -> BackupCommand,
    operation: fn(&Repository) -> Result<BackupReply, BackupError>,
) -> Result<Exit, Failure> {
    node_server::boot::privileges::keep_files_private();
    match target.map(|url| backup_access::read(url, access)).transpose()? {
        Some(access) if access.key.is_some() => show(here(&access, std::env::temp_dir(), operation)?, listing),
        access => show(on_node(data, command(access))?, listing),
    }
}

fn show(reply: BackupReply, how: Listing) -> Result<Exit, Failure> {
    match reply {
        BackupReply::Saved { until, unreadable } => {
            let fields = serde_json::json!({ "until": until, "unreadable": unreadable });
            if how.json { json(&fields) } else { print(&format!("saved up to {until}\n")) }?;
            let lacking = format!("damaged messages not in the backup: {unreadable}; see: mailnode verify");
            Ok(if unreadable == 0 { Exit::Done } else { tell(&lacking, Exit::Refused) })
        }
        BackupReply::Listed(items) if how.json => json(&items),
        BackupReply::Listed(items) => {
            let head = ["GENERATION", "FROM", "UNTIL", "OBJECTS", "SIZE"].map(str::to_owned).to_vec();
            let gaps = items.iter().flat_map(|item| &item.gaps);
            let gaps: String = gaps.map(|gap| format!("gap from {} until {}\n", gap.from, gap.until)).collect();
            print(&(table(&std::iter::once(head).chain(items.into_iter().map(row)).collect::<Vec<_>>()) + &gaps))
        }
        BackupReply::Verified(verified) => {
            if how.json { json(&verified) } else { print(&verdict(&verified)) }?;
            Ok(if verified.problems.is_empty() { Exit::Done } else { Exit::Refused })
        }
        _ => Err(unexpected()),
    }
}

fn row(BackupItem { generation, from, until, size, .. }: BackupItem) -> Vec<String> {
    let (from, until) = (from.unwrap_or_else(|| "incomplete".into()), until.unwrap_or_else(|| "-".into()));
    vec![generation.to_string(), from, until, size.objects.to_string(), HumanBytes(size.bytes).to_string()]
}

fn verdict(verified: &BackupVerified) -> String {
    let BackupVerified { bodies, bytes, problems, .. } = verified;
    let lines: String = problems.iter().map(|problem| format!("{}\n", printable(problem))).collect();
    let advice = match (verified.damaged_generations.is_empty(), verified.newest_is_sound) {
        (true, _) => "",
        (false, true) => "The newest generation is sound. The damaged ones stay until they expire or are pruned.\n",
        (false, false) => "To save everything again, run: mailnode backup now --full\n",
    };
    let found =
        if problems.is_empty() { "no problems".into() } else { count(problems.len() as u64, "problem", "problems") };
    format!(
        "{lines}checked {}, {}: {found}\n{advice}",
        count(*bodies, "stored body", "stored bodies"),
        HumanBytes(*bytes)
    )
}
