//! Executes the `auth` commands, and reports the state of login sources.
//!
//! A synchronisation on request runs in a task of its own, so that it outlasts its request, and its log entries carry
//! no audit records.

mod configure;
pub(super) mod links;
mod login_test;

use super::Admin;
use super::errors::unreadable;
use crate::admin::console::jobs::{new_id, on_its_node};
use crate::admin::console::peers::Question;
use crate::limits::admin::{SYNC_JOBS_MAX, SYNC_REPLY_WAIT};
use crate::limits::sources::TIME_LIMIT_MARGIN;
use cluster::runtime::{spawn, timeout};
use mail_api::admin::{AdminError, SECRET_MASK, SIGN_ON_CALLBACK, Source, SourceItem, SyncJob, SyncState, SyncStatus};
use mail_api::execute;
use mail_logins::sources::sync::SyncOptions;
use mail_logins::sources::{Pending, SourceError, Sources, time_limit};
use model::ReadError;
use parking_lot::Mutex;
use std::collections::BTreeMap;

execute! { admin: Admin;
    AuthList => list(admin.refreshed().await),
    AuthShow(name) => item(admin, named(admin.refreshed().await, &name)?),
    AuthAdd(change) => configure::add(admin.refreshed().await, change).await,
    AuthSet(change) => configure::set(admin.refreshed().await, change).await,
    AuthRemove(name) => configure::remove(admin.refreshed().await, &name).await,
    AuthTest { address, password } => login_test::run(admin.refreshed().await, &address, password.as_deref()).await,
    AuthSync { name, dry_run, force } => {
        let source = named(admin.refreshed().await, &name)?;
        start(admin, source, SyncOptions { dry_run, force }).await
    },
    AuthJob(id) => find(admin.refreshed().await, &id).await,
    AuthLink { address, subject } => links::link(admin.refreshed().await, &address, subject).await,
    AuthUnlink { address, source } => links::unlink(admin.refreshed().await, &address, source).await,
}

/// The names of all PAM and LDAP sources, each with what is wrong with its synchronisation. Blocks.
pub(super) fn sync_problems(sources: &Sources) -> Result<BTreeMap<String, Option<String>>, ReadError> {
    let judge = |source: &Source| Ok((source.name.clone(), problem(source, &sources.sync_status(&source.name)?)));
    sources.all()?.iter().filter(|source| source.has_passwords()).map(judge).collect()
}

fn list(admin: &Admin) -> Result<Vec<SourceItem>, AdminError> {
    admin.services.sources.all().map_err(unreadable)?.iter().map(|source| item(admin, source.clone())).collect()
}

fn item(admin: &Admin, mut source: Source) -> Result<SourceItem, AdminError> {
    if let Some(secret) = source.options.secret() {
        secret.0 = SECRET_MASK.to_owned();
    }
    let sync = source.has_passwords().then(|| admin.services.sources.sync_status(&source.name));
    let sync = sync.transpose().map_err(unreadable)?;
    let problem = sync.as_ref().and_then(|status| problem(&source, status));
    Ok(SourceItem { redirect_uri: redirect_uri(admin, &source), source, sync, problem })
}

fn problem(Source { name, domains, .. }: &Source, status: &SyncStatus) -> Option<String> {
    let cause = status.error.as_deref().unwrap_or_default();
    let deferred = "so mail to unknown addresses is deferred";
    Some(match status.state {
        SyncState::Ok if domains.iter().all(|domain| status.domains.contains(domain)) => return None,
        SyncState::Ok | SyncState::Never => {
            format!("the login source {name} is not synchronised yet, {deferred}; run: mailnode auth sync {name}")
        }
        SyncState::Unavailable => format!(
            "the login source {name} is unavailable, {deferred}: {cause}; fix that, then run: mailnode auth sync {name}"
        ),
        SyncState::Stopped => format!("the synchronisation of the login source {name} has stopped: {cause}"),
    })
}

fn named(admin: &Admin, name: &str) -> Result<Source, AdminError> {
    let source = admin.services.sources.named(name).map_err(unreadable)?;
    source.ok_or_else(|| AdminError::not_found(format!("{name}: no such login source")).see("mailnode auth list"))
}

fn redirect_uri(admin: &Admin, source: &Source) -> Option<String> {
    let origin = admin.services.local_node.webmail_origin().filter(|_| !source.has_passwords())?;
    Some(origin + SIGN_ON_CALLBACK)
}

async fn within_time_limit<T>(source: &Source, request: Pending<'_, T>) -> Result<T, SourceError> {
    let limit = time_limit(source);
    let late = |_| Err(SourceError::Unavailable(format!("no answer within the timeout of {} s", limit.as_secs())));
    timeout(limit + TIME_LIMIT_MARGIN, request).await.unwrap_or_else(late)
}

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
