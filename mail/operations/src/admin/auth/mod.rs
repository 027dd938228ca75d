//! Executes the `auth` commands, and reports the state of login sources.

mod configure;
mod jobs;
pub(super) mod links;
mod login_test;

pub(super) use jobs::SyncJobs;

use super::Admin;
use super::errors::unreadable;
use cluster::runtime::timeout;
use mail::limits::sources::TIME_LIMIT_MARGIN;
use mail::sources::sync::SyncOptions;
use mail::sources::{Pending, SourceError, Sources, time_limit};
use mail_api::admin::{
    AdminError, AdminReply, AuthCommand, AuthReply, SECRET_MASK, SIGN_ON_CALLBACK, Source, SourceItem, SyncState,
    SyncStatus,
};
use model::ReadError;
use std::collections::BTreeMap;

pub(super) async fn execute(admin: &Admin, command: AuthCommand) -> Result<AdminReply, AdminError> {
    use AuthCommand::*;
    // Another node may just have changed a source. Without a quorum this replica answers.
    admin.services.directory.catch_up().await;
    Ok(AdminReply::Auth(match command {
        List => AuthReply::Sources(list(admin)?),
        Show(name) => AuthReply::Source(Box::new(item(admin, named(admin, &name)?)?)),
        Add(change) => AuthReply::Stored(configure::add(admin, *change).await?),
        Set(change) => AuthReply::Stored(configure::set(admin, *change).await?),
        Remove(name) => return configure::remove(admin, &name).await.map(|()| AdminReply::Done),
        Test { address, password } => AuthReply::Tested(login_test::run(admin, &address, password.as_deref()).await?),
        Sync { name, dry_run, force } => {
            AuthReply::Job(Box::new(jobs::start(admin, named(admin, &name)?, SyncOptions { dry_run, force }).await?))
        }
        Job(id) => AuthReply::Job(Box::new(jobs::find(admin, &id).await?)),
        Link { address, subject } => return links::link(admin, &address, subject).await,
        Unlink { address, source } => return links::unlink(admin, &address, source).await,
    }))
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
    source.ok_or_else(|| AdminError::NotFound(format!("{name}: no such login source, see: mailnode auth list")))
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
