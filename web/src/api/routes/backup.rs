//! The backup, and the restore of one account.

use super::shared::within;
use crate::api::prelude::*;
use crate::limits::API_BACKUP_SECONDS_MAX;
use mail_api::admin::{
    AccountRestore, BackupAccess, BackupCommand, BackupItem, BackupJob, BackupReply, BackupStatus, BackupTarget,
    ConsoleCommand, ConsoleReply, RestoreOptions,
};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

inputs! {
    /// What is left out comes from the cluster's backup.
    #[derive(Default)]
    struct BackupLocation {
        /// An absolute path on the nodes, or `s3://BUCKET[/PREFIX]`.
        url: String,
        endpoint: Option<String>,
        region: Option<String>,
        access_key_id: Option<String>,
        secret_access_key: Option<String>,
        /// The key that encrypts the backup.
        key: Option<String>,
    }
    struct NewBackup {
        target: BackupLocation,
        /// The interval of snapshots.
        every_seconds: Option<u64>,
        /// The retention.
        keep_seconds: Option<u64>,
    }
    /// Without a target, the cluster's own backup.
    struct BackupChoice { target: Option<BackupLocation> }
    struct BackupRun {
        #[serde(default)]
        snapshot: bool,
        /// Uploads everything again.
        #[serde(default)]
        full: bool,
    }
    struct Pruning {
        /// Overrides the retention for this run.
        keep_seconds: Option<u64>,
        #[serde(default)]
        dry_run: bool,
    }
    struct Restore {
        address: String,
        /// The moment, in milliseconds since 1970. Without it, mail of any time is restored.
        at: Option<u64>,
        #[serde(default)]
        skip_damaged: bool,
        #[serde(default)]
        dry_run: bool,
        target: Option<BackupLocation>,
    }
}

#[derive(Serialize, ToSchema)]
struct BackupState {
    status: Option<BackupStatus>,
}

#[derive(Serialize, ToSchema)]
struct BackupSet {
    /// Set if the node has generated the key. It is not shown again, and nothing can be restored without it.
    new_key: Option<String>,
    every_seconds: u64,
    keep_seconds: u64,
}

#[derive(Serialize, ToSchema)]
struct BackupOff {
    /// Why the last changes could not be saved.
    unsaved: Option<String>,
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/backup", "showBackup", "Show the state of the backup", async |call, _: Nothing| {
            Ok(BackupState { status: status(&call).await? })
        }),
        put("/backup", "setBackup", "Start or change the continuous backup", set),
        delete("/backup", "stopBackup", "Stop the backup", async |call, _: Nothing| {
            match finish(&call, BackupCommand::Off).await? {
                BackupReply::Off(unsaved) => Ok(BackupOff { unsaved }),
                _ => Err(Problem::unexpected_reply()),
            }
        }),
        get("/backup/generations", "listGenerations", "List what can be restored", |call, _: Nothing| {
            list(call, BackupChoice { target: None })
        }),
        post("/backup/inspect", "inspectBackup", "List the generations of any backup", list),
        post("/backup/now", "backUpNow", "Save everything acknowledged", |call, BackupRun { snapshot, full }| {
            start(call, BackupCommand::Now { snapshot, full })
        }),
        post("/backup/verify", "verifyBackup", "Read and check a backup", async |call, BackupChoice { target }| {
            start(call, BackupCommand::Verify(target.map(access).transpose()?)).await
        }),
        post("/backup/prune", "pruneBackup", "Delete what has expired", |call, Pruning { keep_seconds, dry_run }| {
            start(call, BackupCommand::Prune { keep_seconds, dry_run })
        }),
        post("/backup/restore", "restoreAccount", "Restore the missing mail of an account", restore),
        get("/backup/jobs/{id}", "showBackupJob", "Follow a job", async |call, _: Nothing| {
            job(&call, ConsoleCommand::Job(call.path("id"))).await
        }),
    ]
}

/// Returns after the first reply. A command that fails at once fails the request.
async fn start(call: Call, command: BackupCommand) -> Result<BackupJob, Problem> {
    let reply = send(&call, command).await?;
    job(&call, ConsoleCommand::Detach(reply)).await
}

async fn job(call: &Call, command: ConsoleCommand) -> Result<BackupJob, Problem> {
    ask!(call, AdminCommand::Console(command), AdminReply::Console(ConsoleReply::Job(job)) => *job)
}

/// Waits for the result, for commands that transfer little.
async fn finish(call: &Call, mut command: BackupCommand) -> Result<BackupReply, Problem> {
    loop {
        match send(call, command).await? {
            BackupReply::Running { task, .. } => command = BackupCommand::Poll { task },
            reply => return Ok(reply),
        }
    }
}

async fn send(call: &Call, command: BackupCommand) -> Result<BackupReply, Problem> {
    ask!(call, AdminCommand::Backup(command), AdminReply::Backup(reply) => reply)
}

async fn status(call: &Call) -> Result<Option<BackupStatus>, Problem> {
    ask!(call, AdminCommand::Status, AdminReply::Status(report) => report.backup)
}

async fn set(call: Call, new: NewBackup) -> Result<BackupSet, Problem> {
    let every_seconds = within("every_seconds", new.every_seconds, 1..=API_BACKUP_SECONDS_MAX)?;
    let keep_seconds = within("keep_seconds", new.keep_seconds, 1..=API_BACKUP_SECONDS_MAX)?;
    let access = access(new.target)?;
    let about_target = format!(" {}: ", access.target.url);
    match finish(&call, BackupCommand::Set { access, every_seconds, keep_seconds }).await {
        Ok(BackupReply::Set { new_key, every_seconds, keep_seconds }) => {
            Ok(BackupSet { new_key, every_seconds, keep_seconds })
        }
        Ok(_) => Err(Problem::unexpected_reply()),
        // The target is tried before anything is stored. A 503 would tell clients that the outcome is unknown.
        Err(Problem::Failed(Kind::Unavailable, why)) if why.contains(&about_target) => Err(Kind::Refused.because(why)),
        Err(problem) => Err(problem),
    }
}

async fn list(call: Call, BackupChoice { target }: BackupChoice) -> Result<Items<BackupItem>, Problem> {
    match finish(&call, BackupCommand::List(target.map(access).transpose()?)).await? {
        BackupReply::Listed(items) => Ok(Items::all(items)),
        _ => Err(Problem::unexpected_reply()),
    }
}

async fn restore(call: Call, given: Restore) -> Result<BackupJob, Problem> {
    let Restore { address, at, skip_damaged, dry_run, target } = given;
    if at.is_some_and(|at| u128::from(at) > UNIX_EPOCH.elapsed().unwrap_or_default().as_millis()) {
        return Err(Kind::Refused.because("at: the time is in the future"));
    }
    let target = match target {
        Some(target) => target,
        None => {
            let own = status(&call).await?.ok_or_else(|| Kind::Refused.because("no backup is set; name a target"))?;
            BackupLocation { url: own.target, ..BackupLocation::default() }
        }
    };
    let request = AccountRestore { address, options: RestoreOptions { at, skip_damaged }, dry_run };
    start(call, BackupCommand::RestoreAccount { access: access(target)?, request }).await
}

/// Spells the URL as the command line does, since targets are compared as text.
fn access(location: BackupLocation) -> Result<BackupAccess, Problem> {
    let BackupLocation { url, endpoint, region, access_key_id, secret_access_key, key } = location;
    if access_key_id.is_some() != secret_access_key.is_some() {
        return Err(Kind::Refused.because("access_key_id and secret_access_key belong together"));
    }
    let url = match url.strip_prefix("s3://") {
        // A login in the URL would reach the logs.
        Some(place) if !place.contains('@') => format!("s3://{}", place.trim_end_matches('/')),
        _ if !url.starts_with('/') => {
            return Err(Kind::Refused.because("url: expected an absolute path or s3://BUCKET[/PREFIX]"));
        }
        _ if endpoint.is_some() || region.is_some() || access_key_id.is_some() => {
            return Err(Kind::Refused.because("endpoint, region and access keys need an s3:// target"));
        }
        _ => Path::new(&url).components().collect::<PathBuf>().display().to_string(),
    };
    let target = BackupTarget { url, endpoint, region, credentials: access_key_id.zip(secret_access_key) };
    Ok(BackupAccess { target, key: key.map(String::into_bytes), other_keys: Vec::new() })
}
