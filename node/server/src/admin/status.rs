//! The view of a survey for `status`, with the figures of this node.

use super::readiness::obstacle;
use super::service::NodeAdmin;
use super::{AdminError, StatusReport};
use cluster::Role;
use mail_api::admin::{Attention, JobItem};
use mail_core::health::fault_tolerance::outlook;
use mail_core::health::{Finding, Kind, Obstacle, bounded, zones};
use mail_core::runner::JobStatus;
use mail_core::time::rfc3339;
use mail_operations::admin::Admin;
use mail_operations::admin::survey::{Depth, Survey};
use model::Read;
use model::directory::view;

pub(super) async fn report(node: &NodeAdmin, admin: &Admin) -> Result<StatusReport, AdminError> {
    let services = &node.services;
    let spam = services.spam.clone();
    let counts = admin.read_directory(move |rows: &dyn Read| {
        let domains = view::domains(rows)?.len() as u64;
        Ok((domains, view::count_accounts(rows, None)?, view::count_aliases(rows)?, spam.is_on()))
    });
    let (survey, counts) = tokio::join!(admin.survey(Depth::Full), bounded(&services.cluster, counts));
    let Survey { mut cluster, figures } = survey?;
    let incomplete = counts.is_err() || !figures.is_complete;
    let (domains, accounts, aliases, spam_filter) = cluster.findings.checked(&[], counts).unwrap_or_default();
    let own = services.cluster.status();
    let space = services.cluster.store().space();
    let scrub = services.cluster.scrub_progress();
    let obstacle = obstacle(services);
    let mut report = StatusReport {
        outlook: [outlook(&cluster.nodes, &cluster.shards), zones::outlook(&cluster.zones)].concat(),
        health: Some(cluster.health()),
        attention: cluster.findings.found.iter().map(Attention::from).collect(),
        incomplete,
        jobs: services.runner.jobs().into_iter().map(job_item).collect(),
        nodes: cluster.nodes,
        shards: cluster.shards,
        zones: cluster.zones,
        name: services.config.name.clone(),
        hostname: services.config.hostname.clone(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        pid: std::process::id(),
        data: services.config.data.display().to_string(),
        uptime_seconds: node.facts.started.elapsed().as_secs(),
        available: obstacle.is_none(),
        notes: Vec::from_iter(obstacle.map(not_accepting)),
        groups: own.groups.len() as u64,
        groups_led: own.groups.iter().filter(|group| group.role == Role::Leader).count() as u64,
        log_entries: own.groups.iter().map(|group| group.log_entries).sum(),
        log_bytes: own.groups.iter().map(|group| group.log_bytes).sum(),
        sessions: node.facts.permits.in_use() as u64,
        domains,
        accounts,
        aliases,
        queued: figures.queued,
        disk_free_bytes: space.space.map(|space| space.free),
        disk_full: space.full,
        scrubbed_at: scrub.finished_at.map(rfc3339),
        scrubbing: scrub.position.is_some(),
        certificate_warnings: Vec::new(),
        backup: figures.backup,
        spam_filter,
        cluster: own.ca_fingerprint,
        listeners: node.facts.listeners.clone(),
        unavailable_listeners: node.facts.unavailable_listeners.clone(),
    };
    cluster.findings.found.iter().for_each(|finding| add_line(&mut report, finding));
    Ok(report)
}

fn job_item(job: JobStatus) -> JobItem {
    JobItem {
        name: job.name.to_owned(),
        scope: job.scope.name().to_owned(),
        failing: job.problem.is_some(),
        runs: job.runs,
        failures: job.failures,
        panics: job.panics,
        last_success_at: job.last_success.map(rfc3339),
        last_error_at: job.last_error.as_ref().map(|(at, _)| rfc3339(*at)),
        last_error: job.last_error.map(|(_, error)| error),
    }
}

pub(super) fn not_accepting(obstacle: Obstacle) -> String {
    format!("this node is not accepting mail: {obstacle}")
}

fn add_line(report: &mut StatusReport, finding: &Finding) {
    match finding.kind {
        // The outlook and the backup have lines of their own.
        Kind::NoQuorum | Kind::Stalled | Kind::NoMargin | Kind::Zone | Kind::NoBackup => {}
        Kind::NodeDown => report.outlook.push(finding.text.clone()),
        Kind::OneFullCopy | Kind::TwoNodes | Kind::Link | Kind::Reinstalled => report.outlook.push(finding.detail()),
        Kind::Lag | Kind::Clock | Kind::Draining | Kind::Leaving | Kind::Learners | Kind::Upgrade => {
            report.outlook.push(finding.detail());
        }
        Kind::Certificate if finding.subject.is_empty() || finding.subject == report.name => {
            report.certificate_warnings.push(finding.detail());
        }
        Kind::Certificate => report.notes.push(format!("{}: {}", finding.subject, finding.detail())),
        _ => report.notes.push(finding.detail()),
    }
}
