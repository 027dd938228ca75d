//! Synchronisations on request. Each runs in a task of its own, so that it outlasts its request, and its log entries
//! carry no audit records.

use crate::admin::Admin;
use crate::admin::console::jobs::{new_id, on_its_node};
use crate::admin::console::peers::Question;
use crate::limits::admin::{SYNC_JOBS_MAX, SYNC_REPLY_WAIT};
use cluster::runtime::{spawn, timeout};
use mail::sources::sync::SyncOptions;
use mail_api::admin::{AdminError, Source, SyncJob};
use parking_lot::Mutex;

/// The jobs of this node, in the order of their last update.
#[derive(Default)]
pub struct SyncJobs(Mutex<Vec<SyncJob>>);

impl SyncJobs {
    pub fn get(&self, id: &str) -> Option<SyncJob> {
        self.0.lock().iter().find(|job| job.id == id).cloned()
    }

    fn begin(&self, job: SyncJob) -> Result<(), AdminError> {
        let mut jobs = self.0.lock();
        if jobs.len() >= SYNC_JOBS_MAX {
            let busy =
                || AdminError::unavailable(format!("at most {SYNC_JOBS_MAX} synchronisations can run at a time"));
            let oldest = jobs.iter().position(|job| !job.is_running()).ok_or_else(busy)?;
            jobs.remove(oldest);
        }
        jobs.push(job);
        Ok(())
    }

    fn end(&self, job: SyncJob) {
        let mut jobs = self.0.lock();
        jobs.retain(|known| known.id != job.id);
        jobs.push(job);
    }
}

pub async fn start(admin: &Admin, source: Source, options: SyncOptions) -> Result<SyncJob, AdminError> {
    if !source.has_passwords() {
        return Err(AdminError::refused(format!("{}: an OpenID provider has no list of users", source.name)));
    }
    let id = new_id(admin);
    let mut job = SyncJob { id: id.clone(), source: source.name.clone(), ..SyncJob::default() };
    admin.sync_jobs.begin(job.clone())?;
    let (jobs, sources) = (admin.sync_jobs.clone(), admin.services.sources.clone());
    let task = spawn(admin.services.stop.clone().run_until_cancelled_owned(async move {
        match sources.sync(&source, options).await {
            Ok(report) => job.report = Some(report),
            Err(error) => job.error = Some(error.to_string()),
        }
        jobs.end(job);
    }));
    // A short run needs no polling.
    let _ = timeout(SYNC_REPLY_WAIT, task).await;
    find(admin, &id).await
}

pub async fn find(admin: &Admin, id: &str) -> Result<SyncJob, AdminError> {
    on_its_node(admin, id, Question::SyncJob(id.to_owned()), admin.sync_jobs.get(id)).await
}
