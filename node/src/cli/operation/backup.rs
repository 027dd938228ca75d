//! `backup`: sets, runs, lists, verifies and prunes the backup.

use super::backup_access::{self, AccessOptions, here, on_node, target};
use super::status::count;
use crate::cli::arguments::{Consent, Listing};
use crate::cli::consent;
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::listing::{json, print};
use crate::cli::time::{period, warn_if_short};
use clap::{Args, Subcommand};
use indicatif::HumanBytes;
use mail_api::admin::{BackupAccess, BackupItem, BackupSaved, BackupSet, BackupTask, BackupVerified, Command, command};
use mail_core::units::plausible::{KEPT_MAIL_SECONDS_MIN, PERIOD_SECONDS_MIN};
use mail_operations::backup::{BackupError, Repository, list, verify};
use node_server::terminal::printable::printable;
use node_server::terminal::{Destructive, table};
use std::path::Path;

const SET_HELP: &str = "\
The backup then follows every change. Options that are left out keep their values.
Without --key-file, a key is generated and shown once. Nothing can be restored without it.
S3 needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment of this command.
In a cluster, a directory must be shared by all nodes under the same path.

Examples:
  mailnode backup set /mnt/backup/mail
  mailnode backup set s3://bucket/mail --endpoint https://s3.example.net --keep 90d";

#[derive(Debug, Subcommand)]
pub enum BackupCommand {
    /// Start the continuous backup, or change its settings
    #[command(after_help = SET_HELP)]
    Set {
        /// Directory, or s3://BUCKET[/PREFIX]
        #[arg(value_parser = target)]
        target: String,
        #[command(flatten)]
        access: AccessOptions,
        /// Interval of snapshots, which shorten a restore [default: 7d]
        #[arg(long, value_name = "DURATION", value_parser = parse_period)]
        every: Option<u64>,
        /// How far back a restore must reach [default: 30d]
        #[arg(long, value_name = "DURATION", value_parser = parse_period)]
        keep: Option<u64>,
        #[command(flatten)]
        consent: Consent,
    },
    /// Stop the backup; the target keeps what it has
    #[command(add = Destructive)]
    Off(Consent),
    /// Upload all changes now, and wait until they are saved
    Now {
        /// Also take snapshots
        #[arg(long)]
        snapshot: bool,
        /// Upload everything again, as a new generation
        #[arg(long, conflicts_with = "snapshot")]
        full: bool,
        #[command(flatten)]
        listing: Listing,
    },
    /// Show the times that can be restored
    List(Inspected),
    /// Read the whole backup and check it; the exit code is 1 if it is damaged
    Verify(Inspected),
    /// Delete what has expired; this also runs daily
    #[command(add = Destructive)]
    Prune {
        /// How far back a restore must reach, for this run [default: as set]
        #[arg(long, value_name = "DURATION", value_parser = seconds)]
        keep: Option<u64>,
        /// Only show how much would be deleted
        #[arg(long)]
        dry_run: bool,
        #[command(flatten)]
        consent: Consent,
        #[command(flatten)]
        listing: Listing,
    },
}

#[derive(Debug, Args)]
pub struct Inspected {
    /// Another backup than the cluster's; with --key-file, no node is needed
    #[arg(value_parser = target)]
    pub target: Option<String>,
    #[command(flatten)]
    pub access: AccessOptions,
    #[command(flatten)]
    pub listing: Listing,
}

fn seconds(text: &str) -> Result<u64, String> {
    let seconds = mail_core::units::duration(text).map(|duration| duration.as_secs());
    let seconds = seconds.filter(|seconds| *seconds <= 100 * 366 * 86_400);
    seconds.ok_or_else(|| "expected a duration such as 12h or 30d, up to 100y".into())
}

fn parse_period(text: &str) -> Result<u64, String> {
    Some(seconds(text)?).filter(|seconds| *seconds > 0).ok_or_else(|| "expected at least 1s".into())
}

pub fn run(data: &Path, arguments: BackupCommand) -> Result<Exit, Failure> {
    match arguments {
        BackupCommand::Set { target, access, every, keep, consent } => {
            warn_if_short("--every", every, PERIOD_SECONDS_MIN);
            warn_if_short("--keep", keep, KEPT_MAIL_SECONDS_MIN);
            let access = backup_access::read(target, access)?;
            set(data, command::BackupSet { access, every_seconds: every, keep_seconds: keep }, consent)
        }
        BackupCommand::Off(consent) => {
            consent::ask(consent, "Nothing that changes from now on will be backed up.")?;
            match on_node(data, command::BackupOff)? {
                Some(reason) => Ok(tell(&format!("warning: the last changes are not saved: {reason}"), Exit::Done)),
                None => Ok(Exit::Done),
            }
        }
        BackupCommand::Now { snapshot, full, listing } => {
            saved(&on_node(data, command::BackupNow { snapshot, full })?, listing)
        }
        BackupCommand::List(inspected) => inspect(data, inspected, command::BackupList, list, listed),
        BackupCommand::Verify(inspected) => inspect(data, inspected, command::BackupVerify, verify, verified),
        BackupCommand::Prune { keep, dry_run, consent, listing } => {
            warn_if_short("--keep", keep, KEPT_MAIL_SECONDS_MIN);
            let command = command::BackupPrune { keep_seconds: keep, dry_run };
            consent::ask_for_history(data, consent, &command.describe())?;
            let size = on_node(data, command)?;
            warn_of_versions(size.versioned);
            let (verb, objects) =
                (if dry_run { "would delete" } else { "deleted" }, count(size.objects, "object", "objects"));
            if listing.json { json(&size) } else { print(&format!("{verb} {objects}, {}\n", HumanBytes(size.bytes))) }
        }
    }
}

fn set(data: &Path, command: command::BackupSet, consent: Consent) -> Result<Exit, Failure> {
    let url = printable(&command.access.target.url).into_owned();
    if let Err(reason) = mail_operations::backup::check_outside(&command.access.target.url, data) {
        return Ok(tell(&printable(&reason), Exit::Usage));
    }
    consent::ask_for_history(data, consent, &command.describe())?;
    let BackupSet { new_key, every_seconds, keep_seconds, versioned, warning } = on_node(data, command)?;
    if let Some(warning) = warning {
        tell(&format!("warning: {warning}"), Exit::Done);
    }
    warn_of_versions(versioned);
    let (every, keep) = (period(every_seconds), period(keep_seconds));
    print(&format!("backing up to {url}, with a snapshot every {every}, kept for {keep}\n"))?;
    let Some(key) = new_key else { return Ok(Exit::Done) };
    print(&format!(
        "key: {key}\nStore the key away from these machines now. It is not shown again, and nothing can be restored without it.\n"
    ))
}

fn warn_of_versions(versioned: Option<bool>) {
    if versioned == Some(true) {
        let warning = "warning: the bucket is versioned: pruned objects stay in it as old versions, which take space and \
            contain deleted mail. Add a lifecycle rule that expires noncurrent versions";
        tell(&warning, Exit::Done);
    }
}

fn inspect<C: BackupTask>(
    data: &Path,
    Inspected { target, access, listing }: Inspected,
    command: fn(Option<BackupAccess>) -> C,
    operation: fn(&Repository) -> Result<C::Outcome, BackupError>,
    show: fn(C::Outcome, Listing) -> Result<Exit, Failure>,
) -> Result<Exit, Failure> {
    node_server::privileges::keep_files_private();
    match target.map(|url| backup_access::read(url, access)).transpose()? {
        Some(access) if access.key.is_some() => show(here(&access, std::env::temp_dir(), operation)?, listing),
        access => show(on_node(data, command(access))?, listing),
    }
}

fn saved(BackupSaved { until, unreadable }: &BackupSaved, how: Listing) -> Result<Exit, Failure> {
    let fields = serde_json::json!({ "until": until, "unreadable": unreadable });
    if how.json { json(&fields) } else { print(&format!("saved up to {until}\n")) }?;
    let lacking = format!("damaged messages not in the backup: {unreadable}; see: mailnode verify");
    Ok(if *unreadable == 0 { Exit::Done } else { tell(&lacking, Exit::Refused) })
}

fn listed(items: Vec<BackupItem>, how: Listing) -> Result<Exit, Failure> {
    if how.json {
        return json(&items);
    }
    let head = ["GENERATION", "FROM", "UNTIL", "OBJECTS", "SIZE"].map(str::to_owned).to_vec();
    let gaps = items.iter().flat_map(|item| &item.gaps);
    let gaps: String = gaps.map(|gap| format!("gap from {} until {}\n", gap.from, gap.until)).collect();
    print(&(table(&std::iter::once(head).chain(items.into_iter().map(row)).collect::<Vec<_>>()) + &gaps))
}

fn verified(verified: BackupVerified, how: Listing) -> Result<Exit, Failure> {
    if how.json { json(&verified) } else { print(&verdict(&verified)) }?;
    Ok(if verified.problems.is_empty() { Exit::Done } else { Exit::Refused })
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
