//! Reports of other hosts as operators see them.

use super::service::NodeAdmin;
use super::{AdminError, ReceivedReports, ReportItem, ReportSourceItem};
use crate::reports::Arrival;
use mail_api::admin::UnreadableReport;
use mail_core::time::rfc3339;
use mail_operations::admin::{domain, transient};
use protocols_auth::reports::{Kind, Source, Summary};

pub(super) async fn list(admin: &NodeAdmin, about: Option<&str>) -> Result<ReceivedReports, AdminError> {
    // Reports name domains in A-labels.
    let about = about.map(domain).transpose()?.map(|name| idna::domain_to_ascii(&name).unwrap_or(name));
    let listed = admin.services.reports.list(&admin.services.cluster, about).await;
    let (arrivals, missing) = listed.map_err(transient)?;
    let mut all = ReceivedReports { missing, ..ReceivedReports::default() };
    for arrival in arrivals {
        match arrival.summary.kind {
            Kind::Dmarc | Kind::Tls => all.reports.push(item(arrival)),
            Kind::Unreadable(reason) => all.unreadable.push(UnreadableReport {
                received: rfc3339(arrival.at),
                from: if arrival.from.is_empty() { arrival.summary.organization } else { arrival.from },
                domain: arrival.summary.domain,
                message: arrival.summary.id,
                error: reason.to_string(),
            }),
        }
    }
    Ok(all)
}

fn item(arrival: Arrival) -> ReportItem {
    let Arrival { at, from, summary } = arrival;
    let Summary { kind, organization, id: _, domain, begin, end, passed, failed, sources } = summary;
    let source = |Source { address, passed, failed }| ReportSourceItem { address, passed, failed };
    ReportItem {
        received: rfc3339(at),
        from,
        organization,
        kind: if kind == Kind::Dmarc { "dmarc" } else { "tls" }.to_owned(),
        domain,
        begin: rfc3339(begin.saturating_mul(1000)),
        end: rfc3339(end.saturating_mul(1000)),
        passed,
        failed,
        sources: sources.into_iter().map(source).collect(),
    }
}
