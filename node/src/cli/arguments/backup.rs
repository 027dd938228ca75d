//! Arguments of `backup` and `restore`.

use super::{Consent, Listing};
use crate::cli::time::parse_time;
use clap::{Args, Subcommand};
use std::path::PathBuf;

const SET_HELP: &str = "\
The backup then follows every change. Options that are left out keep their values.
Without --key-file, a key is generated and shown once. Nothing can be restored without it.
S3 needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment of this command.
In a cluster, a directory must be shared by all nodes under the same path.

Examples:
  mailnode backup set /mnt/backup/mail
  mailnode backup set s3://bucket/mail --endpoint https://s3.example.net --keep 90d";

pub const RESTORE_HELP: &str = "\
Without --account, fills an empty data directory. The result is a cluster of one node, with its
queue on hold and its backup paused.
With --account, adds to the running cluster the mail that the account lacks: what it had at --at,
or else at any time in the backup. Nothing is removed or overwritten.

Examples:
  mailnode restore /mnt/backup/mail --key-file backup.key
  mailnode restore /mnt/backup/mail --account ann@example.org --at \"2027-01-31 14:30\"";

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
        #[arg(long, value_name = "DURATION", value_parser = period)]
        every: Option<u64>,
        /// How far back a restore must reach [default: 30d]
        #[arg(long, value_name = "DURATION", value_parser = period)]
        keep: Option<u64>,
        #[command(flatten)]
        consent: Consent,
    },
    /// Stop the backup; the target keeps what it has
    Off,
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

#[derive(Debug, Args)]
pub struct AccessOptions {
    /// File with the backup's key: at least 32 random characters
    #[arg(long, value_name = "FILE", requires = "target")]
    pub key_file: Option<PathBuf>,
    /// URL of the S3 service [default: AWS_ENDPOINT_URL]
    #[arg(long, value_name = "URL", requires = "target")]
    pub endpoint: Option<String>,
    /// S3 region [default: AWS_REGION, or us-east-1]
    #[arg(long, requires = "target")]
    pub region: Option<String>,
}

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
    /// With --account, only count what is missing
    #[arg(long, requires = "account")]
    pub dry_run: bool,
    /// Restore what is readable of a damaged backup; the exit code is 1 if damage was met
    #[arg(long)]
    pub skip_damaged: bool,
    #[command(flatten)]
    pub listing: Listing,
}

/// One spelling for each target; a path is made absolute, since the node has another working directory.
fn target(text: &str) -> Result<String, String> {
    let path = text.strip_prefix("file://").unwrap_or(text);
    if let Some(place) = text.strip_prefix("s3://").filter(|place| !place.contains('@')) {
        return Ok(format!("s3://{}", place.trim_end_matches('/')));
    }
    if path.is_empty() || path.split('/').next().is_some_and(|first| first.contains(':')) {
        return Err("expected a directory or s3://BUCKET[/PREFIX]".into());
    }
    let absolute: PathBuf = std::path::absolute(path).map_err(|error| error.to_string())?.components().collect();
    absolute.into_os_string().into_string().map_err(|_| "the path is not valid UTF-8".into())
}

fn seconds(text: &str) -> Result<u64, String> {
    let seconds = mail::units::duration(text).map(|duration| duration.as_secs());
    let seconds = seconds.filter(|seconds| *seconds <= 100 * 366 * 86_400);
    seconds.ok_or_else(|| "expected a duration such as 12h or 30d, up to 100y".into())
}

fn period(text: &str) -> Result<u64, String> {
    Some(seconds(text)?).filter(|seconds| *seconds > 0).ok_or_else(|| "expected at least 1s".into())
}
