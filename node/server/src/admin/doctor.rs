//! `doctor` in a running node, which also knows the cluster, its certificate and the records of its domains.

use super::service::NodeAdmin;
use super::{AdminError, dns, obstacle, status};
use crate::http_client::authorities;
use futures::FutureExt;
use futures::future::join_all;
use mail_api::admin::{DoctorRequest, Finding, Severity};
use mail_core::health::{Kind, bounded, is_disk_hung};
use mail_operations::admin::Admin;
use mail_operations::admin::survey::{Depth, Survey};
use mail_operations::doctor;
use mail_operations::limits::alerts::DOCTOR_DOMAINS_MAX;
use model::directory::view;
use std::sync::Arc;

pub(super) async fn check(node: &NodeAdmin, admin: &Admin, request: DoctorRequest) -> Result<Vec<Finding>, AdminError> {
    let services = &node.services;
    let here = services.config.name.as_str();
    let values = if is_disk_hung(&services.cluster) { services.settings.last() } else { services.settings.current() };
    let is_witness = services.cluster.is_witness();
    let serves = || !is_witness && !is_disk_hung(&services.cluster);
    let (mut findings, survey, records, traps) = tokio::join!(
        crate::doctor::check(&services.config, &values, request),
        admin.survey(Depth::Full),
        async { if serves() { records(node, admin).await } else { Ok(Vec::new()) } },
        bounded(&services.cluster, mail_operations::admin::spam_findings(admin).map(Ok)),
    );
    let Survey { cluster, figures } = survey?;
    let found = &cluster.findings.found;
    let has = |kind| found.iter().any(|finding| finding.kind == kind && [here, ""].contains(&finding.subject.as_str()));
    findings.extend((!has(Kind::Listener)).then(|| Finding::ok("ports", "the node listens on all its ports")));
    if !is_witness {
        findings.extend(doctor::smtp_port(&node.facts.listeners));
    }
    findings.extend(found.iter().filter_map(|finding| doctor::of_survey(finding, here)));
    findings.push(match obstacle(services) {
        Some(obstacle) => Severity::Problem.finding("node", status::not_accepting(obstacle), "see: mailnode status"),
        None if is_witness => Finding::ok("node", "running as a witness"),
        None => Finding::ok("node", "running and accepting mail"),
    });
    if !has(Kind::Certificate) && serves() {
        findings.push(certificate(node).await);
    }
    findings.extend(records?);
    findings.extend(traps.unwrap_or_default());
    for source in figures.synchronised {
        findings.push(Finding::ok("login", format!("the login source {source} is synchronised")));
    }
    Ok(findings)
}

async fn certificate(node: &NodeAdmin) -> Finding {
    let (check, hostname) = ("certificate", &node.services.config.hostname);
    let authorities = tokio::task::spawn_blocking(authorities).await;
    if authorities.is_ok_and(|roots| node.services.tls.is_trusted(hostname, &Arc::new(roots))) {
        return Finding::ok(check, format!("{hostname} has a trusted certificate"));
    }
    let text = format!("{hostname} has no certificate that this system trusts");
    Severity::Warning.finding(check, text, "see: mailnode certificate list; if ACME is off: mailnode certificate on")
}

async fn records(node: &NodeAdmin, admin: &Admin) -> Result<Vec<Finding>, AdminError> {
    let domains = admin.read_directory(view::domains).await?.into_iter().map(|(name, _)| name);
    let mut domains = Vec::from_iter(domains.filter(|name| name.contains('.')));
    let unchecked = domains.split_off(domains.len().min(DOCTOR_DOMAINS_MAX)).len();
    let skipped = |text| Severity::Skipped.finding("records", text, "run: mailnode dns DOMAIN --check");
    let checks = domains.into_iter().map(|domain| async move {
        match dns::records(node, &domain, true).await {
            Ok(records) => doctor::domain(&domain, &records),
            Err(_) => skipped(format!("the records of {domain} are not available now")),
        }
    });
    let mut findings = join_all(checks).await;
    findings.extend((unchecked > 0).then(|| skipped(format!("further domains: {unchecked}"))));
    Ok(findings)
}
