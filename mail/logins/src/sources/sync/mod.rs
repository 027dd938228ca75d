//! Copies the users of a source into the directory (`docs/decisions/login-sources.md`).
//!
//! ```text
//! job, or an operator → listing → users (validated) → plan (pure) → apply (log entries) → report, status
//! ```

mod apply;
mod job;
pub(super) mod plan;
pub(super) mod report;
mod status;
pub(super) mod users;
pub(super) mod warnings;
mod withheld;

pub use status::{is_awaited, status};
pub use withheld::{is_withheld, is_withheld_as_target, way_out, withheld_aliases, withheld_by};

use super::{Listing, SourceError, Sources};
use crate::limits::sync::{LISTING_TIMEOUT, LISTINGS_PER_RUN_MAX};
use cluster::runtime::{blocking, timeout};
use futures::future::BoxFuture;
use mail_api::admin::{AdminError, Source, SyncReport, SyncState, SyncStatus};
use model::directory::links::LinkKind;
use std::fmt::Display;
use users::Users;
use warnings::{Topic, Warnings};

/// What an operator can ask of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct SyncOptions {
    /// Reports the changes without making them.
    pub dry_run: bool,
    /// Continues however many users, aliases or groups have vanished.
    pub force: bool,
}

impl Sources {
    /// Synchronises a source from this node, which need not lead. Runs may overlap.
    ///
    /// # Errors
    /// When the source or the directory is unavailable. The next run continues one that was interrupted.
    pub fn sync<'a>(
        &'a self,
        source: &'a Source,
        options: SyncOptions,
    ) -> BoxFuture<'a, Result<SyncReport, AdminError>> {
        Box::pin(async move {
            if !source.has_passwords() {
                return Err(AdminError::refused(format!("{}: an OpenID provider cannot list its users", source.name)));
            }
            let result = self.run(source, options).await;
            if !options.dry_run {
                self.metrics.source_syncs.increment(&source.name, log(&source.name, &result));
            }
            result
        })
    }

    async fn run(&self, source: &Source, options: SyncOptions) -> Result<SyncReport, AdminError> {
        let (mut steps, mut listings, mut inherited) = (Vec::new(), 0, Warnings::new());
        loop {
            let context = self.begin_run(source).await?;
            let earlier = self.sync_status(&source.name).map_err(unavailable)?;
            let listing = match self.list(source).await {
                Ok(listing) => listing,
                Err(error) => {
                    let error = report::line(&error.to_string());
                    if !options.dry_run {
                        let status =
                            SyncStatus { state: SyncState::Unavailable, error: Some(error.clone()), ..earlier.clone() };
                        self.store_status(source, &earlier, status, false).await?;
                    }
                    return Err(unavailable(error));
                }
            };
            let listed = source.clone();
            let users = blocking(move || Users::new(listing, &listed)).await.map_err(unavailable)?;
            let mut plan = self.converge(context, users, plan::all, options).await?;
            steps.append(&mut plan.steps);
            // The next listing finds these accounts made.
            inherited.extend(plan.warnings.iter().filter(|(topic, _)| *topic == Topic::Inherited).cloned());
            plan.warnings.extend(inherited.iter().cloned());
            listings += 1;
            let is_applied = plan.stopped.is_none() || plan.held.is_some();
            if plan.is_outdated && listings < LISTINGS_PER_RUN_MAX && !options.dry_run && is_applied {
                continue;
            }
            let name = source.name.clone();
            let report =
                blocking(move || report::of(name, options, plan::Plan { steps, ..plan })).await.map_err(unavailable)?;
            if !options.dry_run {
                let has_changes = report.stopped.is_none() && !report.changes.is_empty();
                self.store_status(source, &earlier, status::after(source, &earlier, &report), has_changes).await?;
            }
            return Ok(report);
        }
    }

    async fn list(&self, source: &Source) -> Result<Listing, SourceError> {
        let client = self.client(source)?;
        let too_slow = |_| SourceError::Unavailable(format!("the listing took more than {LISTING_TIMEOUT:?}"));
        timeout(LISTING_TIMEOUT, client.list()).await.map_err(too_slow)?
    }
}

/// The kind of a source's links.
pub fn link_kind(source: &Source) -> LinkKind {
    if source.has_passwords() { LinkKind::Password } else { LinkKind::OpenId }
}

/// Returns the result's name on `/metrics`.
fn log(source: &str, result: &Result<SyncReport, AdminError>) -> &'static str {
    match result {
        Err(error) => {
            tracing::warn!(source, %error, "synchronisation failed");
            "failed"
        }
        Ok(SyncReport { stopped: Some(reason), .. }) => {
            tracing::warn!(source, reason, "synchronisation stopped");
            "stopped"
        }
        Ok(report) if report.changes.is_empty() => "unchanged",
        Ok(SyncReport { users, created, changes, .. }) => {
            for change in changes {
                tracing::info!(source, change, "account synchronised");
            }
            tracing::info!(source, users, created, "login source synchronised");
            "changed"
        }
    }
}

pub(super) fn unavailable(error: impl Display) -> AdminError {
    AdminError::unavailable(error.to_string())
}
