//! Starts the commands of backup and restore as tasks, which outlast their request.

use super::{Admin, audit};
use crate::backup::Run;
use mail_api::admin::{AdminError, BackupReply};
use mail_api::execute;

execute! { admin: Admin;
    BackupSet as command => start(admin, command).await,
    BackupOff as command => start(admin, command).await,
    BackupNow as command => start(admin, command).await,
    BackupList as command => start(admin, command).await,
    BackupVerify as command => start(admin, command).await,
    BackupPrune as command => start(admin, command).await,
    BackupRestore as command => start(admin, command).await,
    BackupPoll { task } => Ok(admin.services.backup.poll(task).await?),
    BackupRetention => Ok(admin.services.backup.retention_seconds().await?),
}

async fn start(admin: &Admin, command: impl Run) -> Result<BackupReply, AdminError> {
    let backup = &admin.services.backup;
    let audited = audit::for_task(admin).await?;
    Ok(backup.execute(command, &admin.services.mailboxes, audited).await?)
}
