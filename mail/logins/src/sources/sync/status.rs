//! The outcome of each source's latest run, as a setting that is written only when it changes.

use super::unavailable;
use crate::sources::{Sources, configured};
use mail_api::admin::{AdminError, Source, SyncReport, SyncState, SyncStatus};
use mail_core::directory::normalise_domain;
use mail_core::time::rfc3339;
use model::directory::registry;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, domain_aliases, view};
use model::{Read, ReadError};

/// The status of the source with this name.
pub fn status(rows: &dyn Read, name: &str) -> Result<SyncStatus, ReadError> {
    Ok(parse(view::setting(rows, &registry::AUTH_STATUS.of(name))?.as_deref()))
}

/// Whether a domain may have users that the directory lacks: its source was never listed, or is unavailable.
pub fn is_awaited(rows: &dyn Read, domain: &str) -> Result<bool, ReadError> {
    let Ok(domain) = normalise_domain(domain) else { return Ok(false) };
    for source in configured(rows)?.iter().filter(|source| source.has_passwords()) {
        let main = domain_aliases::target(rows, &domain)?;
        for name in source.domains.iter().filter(|name| **name == domain || Some(*name) == main.as_ref()) {
            let status = status(rows, &source.name)?;
            if status.state == SyncState::Unavailable || !status.domains.contains(name) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

pub(super) fn after(source: &Source, earlier: &SyncStatus, report: &SyncReport) -> SyncStatus {
    if report.stopped.is_some() {
        return SyncStatus { state: SyncState::Stopped, error: report.stopped.clone(), ..earlier.clone() };
    }
    SyncStatus {
        state: SyncState::Ok,
        changed_at: None,
        error: None,
        users: report.users,
        domains: source.domains.clone(),
        warnings: report.warnings.clone(),
    }
}

impl Sources {
    /// [`status`] from this node's replica.
    pub fn sync_status(&self, name: &str) -> Result<SyncStatus, ReadError> {
        self.directory.with_rows(|rows| status(rows, name))
    }

    /// A slow failure does not replace the status of a run that has ended since `earlier` was read.
    pub(super) async fn store_status(
        &self,
        source: &Source,
        earlier: &SyncStatus,
        mut status: SyncStatus,
        has_changes: bool,
    ) -> Result<(), AdminError> {
        let name = registry::AUTH_STATUS.of(&source.name);
        let stored = self.directory.setting(&name).map_err(unavailable)?;
        let current = parse(stored.as_deref());
        status.changed_at.clone_from(&current.changed_at);
        if (status == current && !has_changes) || (status.state != SyncState::Ok && current != *earlier) {
            return Ok(());
        }
        self.check_configured(source)?;
        status.changed_at = Some(rfc3339(self.clock.now()));
        let swaps = vec![Swap::new(name, stored, Some(serde_json::to_string(&status).map_err(unavailable)?))];
        // Refused only in favour of a concurrent run.
        self.propose(DirectoryCommand::SwapSettings { swaps }).await.map(drop)
    }
}

fn parse(json: Option<&str>) -> SyncStatus {
    json.and_then(|json| serde_json::from_str(json).ok()).unwrap_or_default()
}
