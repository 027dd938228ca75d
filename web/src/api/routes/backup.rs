//! The backup, and the restore of one account.

use super::shared::within;
use crate::api::prelude::*;
use crate::limits::API_BACKUP_SECONDS_MAX;
use mail_api::admin::{
    AccountRestore, BackupAccess, BackupItem, BackupJob, BackupReply, BackupSet, BackupStatus, BackupTarget,
    BackupTask, ErrorCode, RestoreOptions,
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
        /// The address in the backup whose mail the account gets, even if that was another person's.
        from: Option<String>,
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
            Ok(BackupOff { unsaved: finish(&call, command::BackupOff).await? })
        }),
        get("/backup/generations", "listGenerations", "List what can be restored", |call, _: Nothing| {
            list(call, BackupChoice { target: None })
        }),
        post("/backup/inspect", "inspectBackup", "List the generations of any backup", list),
        post("/backup/now", "backUpNow", "Save everything acknowledged", |call, BackupRun { snapshot, full }| {
            start(call, command::BackupNow { snapshot, full })
        }),
        post("/backup/verify", "verifyBackup", "Read and check a backup", async |call, BackupChoice { target }| {
            start(call, command::BackupVerify(target.map(access).transpose()?)).await
        }),
        post("/backup/prune", "pruneBackup", "Delete what has expired", |call, Pruning { keep_seconds, dry_run }| {
            start(call, command::BackupPrune { keep_seconds, dry_run })
        }),
        post("/backup/restore", "restoreAccount", "Restore the missing mail of an account", restore),
        get("/backup/jobs/{id}", "showBackupJob", "Follow a job", async |call, _: Nothing| {
            call.run(command::BackupJob(call.path("id"))).await
        }),
    ]
}

/// Returns after the first reply. A command that fails at once fails the request.
async fn start(call: Call, command: impl BackupTask) -> Result<BackupJob, Problem> {
    let reply = call.run(command).await?;
    call.run(command::BackupDetach(reply)).await
}

/// Waits for the result, for commands that transfer little.
async fn finish<C: BackupTask>(call: &Call, command: C) -> Result<C::Outcome, Problem> {
    let mut reply = call.run(command).await?;
    while let BackupReply::Running { task, .. } = reply {
        reply = call.run(command::BackupPoll { task }).await?;
    }
    C::outcome(reply).ok_or_else(Problem::unexpected_reply)
}

async fn status(call: &Call) -> Result<Option<BackupStatus>, Problem> {
    call.run(command::Status).await.map(|report| report.backup)
}

async fn set(call: Call, new: NewBackup) -> Result<BackupSet, Problem> {
    let every_seconds = within("every_seconds", new.every_seconds, 1..=API_BACKUP_SECONDS_MAX)?;
    let keep_seconds = within("keep_seconds", new.keep_seconds, 1..=API_BACKUP_SECONDS_MAX)?;
    let access = access(new.target)?;

    match finish(&call, command::BackupSet { access, every_seconds, keep_seconds }).await {
        // The target is tried before anything is stored. A 503 would tell clients that the outcome is unknown.
        Err(Problem::Admin(error)) if error.code == Some(ErrorCode::BackupTarget) => Err(error.into_refused().into()),
        result => result,
    }
}

async fn list(call: Call, BackupChoice { target }: BackupChoice) -> Result<Items<BackupItem>, Problem> {
    finish(&call, command::BackupList(target.map(access).transpose()?)).await.map(Items::all)
}

async fn restore(call: Call, given: Restore) -> Result<BackupJob, Problem> {
    let Restore { address, from, at, skip_damaged, dry_run, target } = given;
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
    let request = AccountRestore { address, from, options: RestoreOptions { at, skip_damaged }, dry_run };
    start(call, command::BackupRestore { access: access(target)?, request }).await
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
