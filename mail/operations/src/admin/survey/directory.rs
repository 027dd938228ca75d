//! The checks of what the directory holds: aliases, administrators, tokens, and the stored results of jobs.

use super::{Depth, addresses, settings};
use crate::admin::Admin;
use crate::limits::alerts::OPEN_PER_KIND_MAX;
use crate::limits::health::{INCIDENT_SHOWN_MS, ROWS_POLLED_MAX, ROWS_SURVEYED_MAX};
use mail_api::admin::{AdminError, DnsRecordItem};
use mail_core::health::Level::Warning;
use mail_core::health::{Finding, Findings, Kind, RecordFaults};
use mail_flow::undelete::EarlyErasure;
use mail_logins::auth::api_tokens::{self, Orphan};
use model::directory::{registry, view};
use model::{Read, ReadError, UnixMillis};

/// What [`check`] can find.
pub(super) const KINDS: [Kind; 7] = [
    Kind::DeadAlias,
    Kind::NoAdministrator,
    Kind::OrphanedToken,
    Kind::Records,
    Kind::Dns,
    Kind::ErasedEarly,
    Kind::StoppedMail,
];

pub(super) async fn check(admin: &Admin, depth: Depth) -> Result<Findings, AdminError> {
    let (routing, now) = (admin.services.directory.routing(), admin.services.clock.now());
    let rows_max = if depth == Depth::Full { ROWS_SURVEYED_MAX } else { ROWS_POLLED_MAX };
    let found = admin.read_directory(move |rows| {
        let mut all = addresses::dead_aliases(rows, &*routing, rows_max)?;
        all.merge(addresses::no_administrator(rows, &*routing, rows_max)?);
        all.found.extend(api_tokens::orphaned(rows, now)?.into_iter().map(orphaned_token));
        all.found.extend(wrong_records(rows)?);
        all.found.extend(erased_early(rows, now)?);
        all.found.extend(settings::stopped_mail(rows, &routing)?);
        Ok(shortened(all))
    });
    found.await
}

impl Admin {
    /// Whether a record that differs from the proposed one is explained by the settings: the MX records name a
    /// gateway, or the SPF record a relay.
    pub(crate) fn is_delegated(&self, record: &DnsRecordItem) -> bool {
        let values = self.services.settings.current();
        let Some(check) = &record.check else { return false };
        match record.kind.as_str() {
            "MX" => !check.found.is_empty() && !values.gateway_networks.is_empty(),
            _ => check.result == "wrong" && record.value.starts_with("\"v=spf1") && values.routing.relay().is_some(),
        }
    }
}

fn orphaned_token(Orphan { name, created_by, loss }: Orphan) -> Finding {
    let text = format!("the API token {name} no longer works, because its creator {created_by} {loss}");
    let remedy = format!("replace it if it is in use, then: mailnode api-token revoke {name}");
    Finding::new(Kind::OrphanedToken, Warning, &name, text).remedy(remedy)
}

fn wrong_records(rows: &dyn Read) -> Result<Vec<Finding>, ReadError> {
    let mut found = Vec::new();
    for (domain, row) in registry::ALERTS_DNS.all(rows)? {
        if view::domain(rows, &domain)?.is_none() {
            continue;
        }
        let faults = RecordFaults::parse(&row);
        found.extend(faults.describe_changed(&domain).map(|text| Finding::new(Kind::Dns, Warning, &domain, text)));
        if !faults.unpublished.is_empty() {
            let text = format!("{domain} lacks DNS records that its mail needs: {}", faults.unpublished.join(", "));
            let remedy = format!("publish what this prints: mailnode dns {domain} --check");
            found.push(Finding::new(Kind::Records, Warning, &domain, text).remedy(remedy));
        }
    }
    Ok(found)
}

fn erased_early(rows: &dyn Read, now: UnixMillis) -> Result<Option<Finding>, ReadError> {
    let recent = EarlyErasure::latest(rows)?.filter(|erasure| now.abs_diff(erasure.at) < INCIDENT_SHOWN_MS);
    // Without a time, so that the many rounds of one shortage share an alert.
    let finding = recent.map(|erasure| Finding::new(Kind::ErasedEarly, Warning, &erasure.node, erasure.text()));
    Ok(finding.map(|finding| finding.remedy("enlarge the disk, or lower: mailnode undelete --retention")))
}

/// One cause may affect a thousand aliases or domains. Those that are only counted keep their alerts.
fn shortened(Findings { found, mut unchecked }: Findings) -> Findings {
    let mut shown: Vec<Finding> = Vec::new();
    for kind in KINDS {
        let mut same = found.iter().filter(|finding| finding.kind == kind);
        shown.extend(same.by_ref().take(OPEN_PER_KIND_MAX).cloned());
        let more = Vec::from_iter(same.map(|finding| (kind, Some(finding.subject.clone()))));
        if let Some(last) = shown.last_mut().filter(|_| !more.is_empty()) {
            last.text += &format!(" (and {} more like it)", more.len());
        }
        unchecked.extend(more);
    }
    Findings { found: shown, unchecked }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn many_findings_of_a_kind_are_counted_and_hide_no_other_kind() {
        let finding = |kind, number: usize| Finding::new(kind, Warning, &number.to_string(), "wrong");
        let mut found = Vec::from_iter((0..OPEN_PER_KIND_MAX + 2).map(|number| finding(Kind::DeadAlias, number)));
        found.push(finding(Kind::Records, 0));
        let short = shortened(Findings { found, unchecked: Vec::new() });
        let last = Vec::from_iter(short.found[OPEN_PER_KIND_MAX - 1..].iter().map(|finding| finding.text.as_str()));
        assert_eq!((last, short.unchecked.len()), (vec!["wrong (and 2 more like it)", "wrong"], 2));
    }
}
