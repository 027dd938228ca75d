//! Executes the `auth` commands, and reports the state of login sources.

mod configure;
mod jobs;
pub(super) mod links;
mod login_test;

pub(super) use jobs::SyncJobs;

use super::Admin;
use super::errors::unreadable;
use crate::limits::sources::TIME_LIMIT_MARGIN;
use cluster::runtime::timeout;
use mail::sources::sync::SyncOptions;
use mail::sources::{Pending, SourceError, Sources, time_limit};
use mail_api::admin::{AdminError, SECRET_MASK, SIGN_ON_CALLBACK, Source, SourceItem, SyncState, SyncStatus};
use mail_api::execute;
use model::ReadError;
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
        jobs::start(admin, source, SyncOptions { dry_run, force }).await
    },
    AuthJob(id) => jobs::find(admin.refreshed().await, &id).await,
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
