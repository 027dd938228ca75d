//! `doctor` in a running node, which also knows the cluster, its certificate and the records of its domains.

use super::service::NodeAdmin;
use super::{AdminError, AdminReply, dns, status};
use crate::http_client::authorities;
use futures::future::join_all;
use mail::admin::Admin;
use mail::doctor;
use mail::limits::alerts::DOCTOR_DOMAINS_MAX;
use mail_api::admin::{DoctorRequest, Finding, Severity};
use model::directory::view;
use std::sync::Arc;

pub(super) async fn check(node: &NodeAdmin, admin: &Admin, request: DoctorRequest) -> Result<AdminReply, AdminError> {
    let values = node.services.settings.current();
    let (mut findings, status, records) = tokio::join!(
        crate::doctor::check(&node.services.config, &values, request),
        status::report(node, admin),
        records(node, admin),
    );
    if let AdminReply::Status(status) = status? {
        findings.extend(doctor::cluster(&status));
        findings.push(certificate(node, &status.certificate_warnings).await);
    }
    findings.extend(records?);
    findings.extend(mail::admin::spam_findings(admin).await?);
    findings.extend(mail::admin::sync_problems(admin)?.into_iter().map(|(source, problem)| match problem {
        Some(text) => Severity::Problem.finding("login", text, format!("see: mailnode auth show {source}")),
        None => Finding::ok("login", format!("the login source {source} is synchronised")),
    }));
    Ok(AdminReply::Findings(findings))
}

async fn certificate(node: &NodeAdmin, warnings: &[String]) -> Finding {
    let (check, hostname) = ("certificate", &node.services.config.hostname);
    if !warnings.is_empty() {
        return Severity::Warning.finding(check, warnings.join("; "), "see: mailnode certificate list");
    }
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
            Ok(AdminReply::DnsRecords(records)) => doctor::domain(&domain, &records),
            _ => skipped(format!("the records of {domain} are not available now")),
        }
    });
    let mut findings = join_all(checks).await;
    findings.extend((unchecked > 0).then(|| skipped(format!("further domains: {unchecked}"))));
    Ok(findings)
}
