//! Backup commands that outlast their request. The node cancels one that nobody polls, so a task polls in the client's
//! place and keeps the result. Jobs live in the memory of one node.

use super::prelude::*;
use crate::limits::API_JOBS_KEPT_MAX;
use mail_api::admin::{BackupCommand, BackupReply, BackupSize, BackupVerified, RestoreReport};
use ring::rand::{SystemRandom, generate};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// With the names of their callers; the one that was updated last is at the end.
#[derive(Default)]
pub struct Jobs(Mutex<Vec<(String, BackupJob)>>);

/// A backup command. When it has ended, `error` or the result of its kind is set.
#[derive(Clone, Default, Serialize, ToSchema)]
pub struct BackupJob {
    /// For `GET /backup/jobs/{id}` on the same node.
    id: String,
    running: bool,
    /// Transferred by this node while the job was last seen running.
    bytes: u64,
    error: Option<String>,
    saved: Option<BackupSaved>,
    verified: Option<BackupVerified>,
    pruned: Option<BackupSize>,
    restored: Option<RestoreReport>,
}

#[derive(Clone, Serialize, ToSchema)]
struct BackupSaved {
    /// Everything acknowledged before this time is saved (RFC 3339).
    until: String,
    /// Bodies that no replica can read.
    unreadable: u64,
}

impl BackupJob {
    /// Returns the task to poll, while there is one.
    fn update(&mut self, reply: Result<BackupReply, Problem>) -> Option<u32> {
        let mut running = None;
        match reply {
            Ok(BackupReply::Running { task, bytes }) => (running, self.bytes) = (Some(task), bytes),
            Ok(BackupReply::Saved { until, unreadable }) => self.saved = Some(BackupSaved { until, unreadable }),
            Ok(BackupReply::Verified(verified)) => self.verified = Some(verified),
            Ok(BackupReply::Pruned(size)) => self.pruned = Some(size),
            Ok(BackupReply::Restored(report)) => self.restored = Some(report),
            Err(Problem::Failed(_, detail)) => self.error = Some(detail),
            _ => self.error = Some("unexpected reply".to_owned()),
        }
        self.running = running.is_some();
        running
    }
}

impl Jobs {
    pub fn find(&self, caller: &str, id: &str) -> Option<BackupJob> {
        self.lock().iter().find(|(owner, job)| owner == caller && job.id == id).map(|(_, job)| job.clone())
    }

    fn store(&self, caller: &str, job: &BackupJob) {
        let mut jobs = self.lock();
        jobs.retain(|(_, known)| known.id != job.id);
        if jobs.len() >= API_JOBS_KEPT_MAX {
            jobs.remove(0);
        }
        jobs.push((caller.to_owned(), job.clone()));
    }

    fn lock(&self) -> MutexGuard<'_, Vec<(String, BackupJob)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns after the first reply. A command that fails at once fails the request.
pub async fn start(call: Call, command: BackupCommand) -> Result<BackupJob, Problem> {
    let random = generate(&SystemRandom::new()).map_err(|_| Kind::Internal.because("no random numbers"))?;
    let mut job = BackupJob { id: format!("{:016x}", u64::from_be_bytes(random.expose())), ..BackupJob::default() };
    let mut running = job.update(Ok(send(&call, command).await?));
    let (caller, first) = (call.caller()?.name, job.clone());
    call.jobs.store(&caller, &job);
    tokio::spawn(async move {
        while let Some(task) = running {
            running = job.update(send(&call, BackupCommand::Poll { task }).await);
            call.jobs.store(&caller, &job);
        }
    });
    Ok(first)
}

/// Waits for the result, for commands that transfer little.
pub async fn finish(call: &Call, mut command: BackupCommand) -> Result<BackupReply, Problem> {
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
