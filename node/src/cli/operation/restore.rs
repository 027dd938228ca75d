//! `restore`: everything into an empty data directory, or one account into the running cluster.

use super::backup_access::{self, AccessOptions, here, on_node, target};
use super::status::count;
use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::listing::{json, print};
use crate::cli::people::import::about;
use crate::cli::time::parse_time;
use clap::Args;
use cluster::{Clock, SystemClock};
use mail_api::admin::{AccountRestore, BackupAccess, RestoreOptions, RestoreReport, command};
use mail_operations::backup::{BackupError, Repository, RestorePoint, restore_cluster};
use node_server::backup::SCRATCH;
use node_server::backup::restoring::{Restoring, is_vacant};
use node_server::privileges;
use node_server::terminal::Destructive;
use node_server::terminal::printable::printable;
use std::io;
use std::path::Path;
use std::sync::Arc;
use storage::{Options, Store};

pub const RESTORE_HELP: &str = "\
Without --account, fills an empty data directory. The result is a cluster of one node, with its
queue on hold and its backup and alerts paused.
With --account, adds to the running cluster the mail that the account lacks: what it had at --at,
or else at any time in the backup. Nothing is removed or overwritten. A removed account returns with
a new password, and disabled if it was disabled; a redirect that was ended stays ended.

Examples:
  mailnode restore /mnt/backup/mail --key-file backup.key
  mailnode restore /mnt/backup/mail --account ann@example.org --at \"2027-01-31 14:30\"";

#[derive(Debug, Args)]
pub struct RestoreArguments {
    /// Directory, or s3://BUCKET[/PREFIX]
    #[arg(value_parser = target)]
    pub target: String,
    #[command(flatten)]
    pub access: AccessOptions,
    /// Moment to restore: an age (2h, 3d), a local time, or RFC 3339
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    pub at: Option<u64>,
    /// Restore only this account, into the running cluster
    #[arg(long, value_name = "ADDRESS")]
    pub account: Option<String>,
    /// Give --account the mail of the account that had this address, even if that was another person's
    #[arg(long, value_name = "ADDRESS", requires = "account")]
    pub from: Option<String>,
    /// With --account, show what is missing and what would change, and change nothing
    #[arg(long, requires = "account")]
    pub dry_run: bool,
    /// Restore what is readable of a damaged backup; the exit code is 1 if damage was met
    #[arg(long, add = Destructive)]
    pub skip_damaged: bool,
    #[command(flatten)]
    pub listing: Listing,
}

pub fn run(data: &Path, arguments: RestoreArguments) -> Result<Exit, Failure> {
    let RestoreArguments { target, access, at, account, from, dry_run, skip_damaged, listing } = arguments;
    if let Some(at) = at.filter(|at| *at > SystemClock.now()) {
        return Ok(tell(&format!("{} is in the future", mail_core::time::rfc3339(at)), Exit::Usage));
    }
    let (access, options) = (backup_access::read(target, access)?, RestoreOptions { at, skip_damaged });
    let Some(address) = account else { return everything(data, &access, options, listing) };
    let command = command::BackupRestore { access, request: AccountRestore { address, from, options, dry_run } };
    let report = on_node(data, command)?;
    let summary = format!("{} {}\n", if dry_run { "would restore" } else { "restored" }, contents(&report));
    let password = report.password.as_ref().map_or_else(String::new, |password| format!("password: {password}\n"));
    show(&report, &(summary + &password + &crate::cli::effects::text(&report.effects, dry_run)), listing)
}

/// What one account has got.
fn contents(report: &RestoreReport) -> String {
    let mut parts = Vec::from_iter((report.accounts > 0).then(|| "the account".to_owned()));
    parts.extend([count(report.messages, "message", "messages"), count(report.folders, "folder", "folders")]);

    let kinds = &report.object_kinds;
    parts.extend(counts(&[
        (report.events, "event", "events"),
        (kinds.calendars, "calendar", "calendars"),
        (kinds.contacts, "contact", "contacts"),
        (kinds.address_books, "address book", "address books"),
        (kinds.filters, "filter", "filters"),
        (kinds.settings, "setting", "settings"),
    ]));
    parts.join(", ")
}

/// Each number above 0, with its singular or plural.
pub fn counts(numbers: &[(u64, &str, &str)]) -> Vec<String> {
    numbers.iter().filter(|(number, ..)| *number > 0).map(|&(number, one, many)| count(number, one, many)).collect()
}

fn everything(data: &Path, access: &BackupAccess, options: RestoreOptions, how: Listing) -> Result<Exit, Failure> {
    if data.join(storage::WITNESS_FILE).exists() {
        let advice = "a restore makes a full node, so name an empty data directory with --data";
        return Ok(tell(&format!("{} belongs to a witness; {advice}", data.display()), Exit::Refused));
    }
    if !is_vacant(data).map_err(|error| about(data, &error))? {
        let advice = "name an empty data directory with --data, or restore one account with --account";
        return Ok(tell(&format!("{} is not empty; {advice}", data.display()), Exit::Refused));
    }
    if access.key.is_none() {
        return Ok(tell(&"give the key of the backup with --key-file", Exit::Usage));
    }
    privileges::keep_files_private();
    let existed = data.exists();
    if existed {
        privileges::become_owner(data).map_err(io::Error::other)?;
    }
    let restored = here(access, data.join(SCRATCH), |repository| {
        let point = RestorePoint::find(repository, options)?;
        let restoring = Restoring::begin(data).map_err(|error| about(data, &error))?;
        match fill(data, repository, access, point) {
            Ok(report) => Ok(restoring.finish().map(|()| report)?),
            Err(error) => Err(give_up(restoring, data, error)),
        }
    });
    if restored.is_err() && !existed {
        let _ = std::fs::remove_dir(data);
    }
    let report = restored?;
    show(&report, &next_steps(&report, &access.target.url), how)
}

/// Keeps the downloaded bodies if the same command may succeed later, or if they are an earlier run's too.
fn give_up(restoring: Restoring, data: &Path, error: BackupError) -> BackupError {
    let is_temporary = matches!(error, BackupError::Target(_) | BackupError::Unavailable(_));
    let kept =
        if is_temporary || restoring.is_resumed() { restoring.suspend() } else { restoring.discard().map(|()| false) };
    let data = data.display();
    match kept {
        Err(failure) => BackupError::Unavailable(format!("{error}; cannot clean up {data}: {failure}")),
        Ok(_) if !is_temporary => error,
        Ok(false) => BackupError::Unavailable(format!("nothing was restored into {data}: {error}")),
        Ok(true) => BackupError::Unavailable(format!(
            "the restore into {data} is incomplete: {error}; run the command again to continue"
        )),
    }
}

fn fill(
    data: &Path,
    repository: &Repository,
    access: &BackupAccess,
    point: RestorePoint,
) -> Result<RestoreReport, BackupError> {
    let (decode, progress) = (Arc::new(cluster::decode_record), Box::new(|_, _| ()));
    let block_cache_bytes = Some(storage::limits::BLOCK_CACHE_BYTES_MIN);
    let store = Store::open(Options { data: data.to_owned(), decode, progress, block_cache_bytes, witness: false })
        .map_err(io::Error::other)?;
    // Nobody frees space meanwhile, so a full disk is an error.
    store.give_up_waiting();
    let report = restore_cluster(repository, access.target.clone(), point, &store, &SystemClock);
    let closed = store.close();
    report.and_then(|report| Ok(closed.map(|()| report)?))
}

fn next_steps(report: &RestoreReport, url: &str) -> String {
    let (accounts, messages) =
        (count(report.accounts, "account", "accounts"), count(report.messages, "message", "messages"));
    let until = report.until.as_ref().map_or(String::new(), |until| format!(", complete up to {until}"));
    let mut text = format!("restored {accounts} and {messages}{until}\n");
    if let Some(first) = report.hostnames.first() {
        text += &format!(
            "The cluster ran as {}. This node takes the machine's name, unless you keep an old one and its certificate:\n\
            put hostname = \"{first}\" into the configuration file, or start it with --hostname {first}\n",
            report.hostnames.join(", ")
        );
    }
    text += "Start the node. Unless this is a trial, then:\n";
    text += "- end again the access that was ended after the backup's last moment\n";
    if report.held > 0 {
        let held = count(report.held, "message", "messages");
        text +=
            &format!("- review the queue ({held} on hold), and run: mailnode queue release --all --skip-quarantined\n");
    }
    text += &format!("- resume the backup: mailnode backup set {}\n", printable(url));
    text + "Alerts are paused until you resume the backup or release the queue, or run: mailnode alert resume\n"
}

fn show(report: &RestoreReport, summary: &str, how: Listing) -> Result<Exit, Failure> {
    let lines = |label: &str, lines: &[String]| -> String {
        lines.iter().map(|line| format!("{label}: {}\n", printable(line))).collect()
    };
    let text = lines("problem", &report.problems) + summary + &lines("note", &report.notes);
    if how.json { json(report) } else { print(&text) }?;
    Ok(if report.problems.is_empty() { Exit::Done } else { Exit::Refused })
}
