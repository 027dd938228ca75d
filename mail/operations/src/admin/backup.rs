//! Starts the commands of backup and restore as tasks, which outlast their request.

use super::effects::{Holdings, Rehearsal, Watch};
use super::{Admin, Services, audit};
use crate::backup::{DryRun, Run, Running};
use futures::FutureExt;
use mail_api::admin::{AdminError, BackupReply, Caller, command};
use mail_api::execute;
use mail_core::directory::Directory;
use mail_flow::undelete::ActingObject;
use model::directory::DirectoryCommand;
use model::mailbox::journal::{self, KindRow};
use model::mailbox::object::{self, ObjectRow};
use model::overlay::Overlay;
use model::{AccountId, ModSeq, Read, ReadError, Reply, Txn, UnixMillis, codec, key};
use std::sync::Arc;

execute! { admin: Admin, caller: Caller;
    BackupSet as command => start(admin, command).await,
    BackupOff as command => start(admin, command).await,
    BackupNow as command => start(admin, command).await,
    BackupList as command => start(admin, command).await,
    BackupVerify as command => start(admin, command).await,
    BackupPrune as command => start(admin, command).await,
    BackupRestore as command => restore(admin, caller, command).await,
    BackupPoll { task } => Ok(admin.services.backup.poll(task).await?),
    BackupRetention => Ok(admin.services.backup.retention_seconds().await?),
}

async fn start(admin: &Admin, command: impl Run) -> Result<BackupReply, AdminError> {
    let backup = &admin.services.backup;
    let audited = audit::for_task(admin).await?;
    Ok(backup.execute(command, audited).await?)
}

async fn restore(admin: &Admin, caller: &Caller, command: command::BackupRestore) -> Result<BackupReply, AdminError> {
    let request = &command.request;
    let watch = Watch::begin(admin, caller, &[&request.address], request.dry_run).await?;
    let dry_run = watch.rehearsal().map(|rehearsal| Arc::clone(rehearsal) as Arc<dyn DryRun>);

    let audited = audit::for_task(admin).await?;
    let watched = |running: Running| {
        let with_effects = async move {
            let mut reply = running.await?;
            if let BackupReply::Restored(report) = &mut reply {
                report.effects = watch.finish().await;
            }
            Ok(reply)
        };
        audited(with_effects.boxed())
    };

    let Services { backup, mailboxes, directory, .. } = &admin.services;
    Ok(backup.restore_account(command, (mailboxes.clone(), directory.clone()), dry_run, watched).await?)
}

impl DryRun for Rehearsal {
    fn directory(&self) -> &Directory {
        Rehearsal::directory(self)
    }

    fn change_directory(&self, command: &DirectoryCommand) -> Result<Reply, ReadError> {
        self.apply(command)
    }

    fn add_objects(
        &self,
        account: AccountId,
        shard: &dyn Read,
        objects: Vec<ActingObject>,
        now: UnixMillis,
    ) -> Result<(), ReadError> {
        let mut rows = Overlay::new(shard);
        for ActingObject { kind, id, value } in objects {
            if object::object(shard, account, kind, &id)?.is_none() {
                let row = ObjectRow { created: ModSeq::default(), changed: ModSeq::default(), value };
                rows.put(&key::object(account, kind, &id), &codec::encode(&row));

                let counters = journal::kind(&rows, account, kind)?;
                rows.put(&key::kind(account, kind), &codec::encode(&KindRow { count: counters.count + 1, ..counters }));
            }
        }

        let after = Holdings::read(&rows, account, now)?;
        self.edit(account, |holdings| (holdings.redirects, holdings.has_reply) = (after.redirects, after.has_reply));
        Ok(())
    }
}
