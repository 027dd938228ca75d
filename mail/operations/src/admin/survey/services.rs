//! The checks that read replicated rows: certificates, backup, queue, damage, login sources, accounts and settings.

use super::{Depth, Figures, directory};
use crate::admin::auth::sync_problems;
use crate::admin::console::indexed_queue;
use crate::admin::errors::blocking;
use crate::admin::queue::{QueueSummary, queue_summary};
use crate::admin::settings::differing_settings;
use crate::admin::{Admin, Services};
use crate::backup::Backup;
use crate::limits::alerts::{QUEUE_AGE, QUEUE_SCANNED_MAX};
use cluster::recover::Recovered;
use cluster::runtime::blocking_with;
use mail_api::admin::{AdminError, BackupStatus, VerifyItem};
use mail_core::health::Level::{Notice, Warning};
use mail_core::health::fault_tolerance::some_of;
use mail_core::health::{Finding, Findings, Kind, bounded};
use mail_core::time::rfc3339;
use mail_core::units::count;
use mail_junk::spam::outgoing::HeldAccount;
use model::directory::import::substitutes;
use model::directory::row::AccountRow;
use model::directory::send_as::FromCheck;
use std::time::Duration;

const FROM_CHECK_ONLY_LOGS: &str = "accounts can submit mail with any From address, which is only logged; allow \
    the ones in use (mailnode account send-as add), then run: mailnode account from-check enforce";

pub(super) async fn check(admin: &Admin, depth: Depth) -> (Findings, Figures) {
    let services = &admin.services;
    let cluster = &services.cluster;
    let sources = services.sources.clone();
    let spam = services.spam.clone();
    let local_node = services.local_node.clone();
    let (certificates, backup, queue, damage, sources, held, alerts, archives, rows, notices) = futures::join!(
        bounded(cluster, services.acme.warnings()),
        bounded(cluster, async { Ok(blocking_with(&services.backup, Backup::status).await?) }),
        bounded(cluster, read_queue(admin, depth)),
        bounded(cluster, async { Ok(services.local_node.damage().await) }),
        bounded(cluster, blocking(move || sync_problems(&sources))),
        bounded(cluster, blocking(move || spam.holds.held_accounts())),
        bounded(cluster, blocking(move || Ok(local_node.open_alerts()))),
        bounded(cluster, dead_archives(admin)),
        bounded(cluster, directory::check(admin, depth)),
        bounded(cluster, notices(admin, depth)),
    );
    let mut all = Findings::default();
    let mut figures = Figures { is_complete: backup.is_ok() && queue.is_ok(), ..Figures::default() };
    for text in all.checked(&[Kind::Certificate], certificates).unwrap_or_default() {
        all.found.push(Finding::new(Kind::Certificate, Warning, "", text).remedy("see: mailnode certificate list"));
    }
    if let Some(status) = all.checked(&[Kind::Backup], backup) {
        judge_backup(&mut all, status.as_ref());
        figures.backup = status;
    }
    if let Some(summary) = all.checked(&[Kind::Queue, Kind::Relay], queue) {
        judge_queue(&mut all, services, &summary);
        figures.queued = summary.count;
        figures.quarantined = summary.quarantined;
    }
    for item in all.checked(&[Kind::Damage], damage).unwrap_or_default() {
        judge_damage(&mut all, &item);
    }
    for (source, problem) in all.checked(&[Kind::LoginSource], sources).unwrap_or_default() {
        match problem {
            Some(text) => all.found.push(Finding::new(Kind::LoginSource, Warning, &source, text)),
            None => figures.synchronised.push(source),
        }
    }
    let held = all.checked(&[Kind::AccountHeld], held).unwrap_or_default();
    all.found.extend(held.iter().map(held_account));
    let rows = all.checked(&directory::KINDS, rows).unwrap_or_default();
    all.merge(rows);
    let mut alerts = all.checked(&[Kind::Dns, Kind::BlockList], alerts).unwrap_or_default();
    alerts.retain(|alert| stands_in(alert, &all, depth));
    all.found.extend(alerts);
    let archives = all.checked(&[Kind::Archive], archives).unwrap_or_default();
    all.found.extend(archives);
    let notices = all.checked(&[Kind::Other], notices).unwrap_or_default();
    all.found.extend(notices.into_iter().map(|text| Finding::new(Kind::Other, Notice, "", text)));
    (all, figures)
}

/// Whether an open alert takes the place of a check. A full survey feeds the alerts, and must not repeat them.
fn stands_in(alert: &Finding, all: &Findings, depth: Depth) -> bool {
    let is_found = || all.found.iter().any(|found| found.kind == alert.kind && found.subject == alert.subject);
    match alert.kind {
        Kind::Queue => depth == Depth::Indexed,
        Kind::Dns | Kind::BlockList => !is_found(),
        kind => depth == Depth::Indexed && all.unchecked.contains(&(kind, None)) && !is_found(),
    }
}

fn judge_backup(all: &mut Findings, status: Option<&BackupStatus>) {
    match status {
        None => {
            let finding = Finding::new(Kind::NoBackup, Notice, "", "no backup is set");
            all.found.push(finding.remedy("see: mailnode backup set --help"));
        }
        // The text names the command that resumes it.
        Some(BackupStatus { problem: Some(problem), paused: true, .. }) => {
            all.found.push(Finding::new(Kind::Backup, Warning, "", problem));
        }
        Some(BackupStatus { problem: Some(problem), .. }) => {
            let finding = Finding::new(Kind::Backup, Warning, "", problem);
            all.found.push(finding.remedy("after fixing the cause, check: mailnode backup now"));
        }
        // After a restart its progress is not known at once.
        Some(BackupStatus { saved_until: None, .. }) => all.skip(&[Kind::Backup], None),
        Some(_) => {}
    }
}

async fn read_queue(admin: &Admin, depth: Depth) -> Result<QueueSummary, AdminError> {
    match depth {
        Depth::Full => queue_summary(admin, QUEUE_SCANNED_MAX).await,
        Depth::Indexed => indexed_queue(admin).await,
    }
}

fn judge_queue(all: &mut Findings, services: &Services, queue: &QueueSummary) {
    let messages = |number| count(number, "message is", "messages are");
    let age_max = QUEUE_AGE.min(Duration::from_millis(services.settings.current().retry.delay_told_after_ms));
    if let Some(id) = queue.oldest_deferred
        && Duration::from_millis(services.clock.now().saturating_sub(id.millis())) >= age_max
    {
        let text = format!("mail from {} has not been delivered yet", rfc3339(id.millis()));
        all.found
            .push(Finding::new(Kind::Queue, Warning, "", text).remedy(format!("see why: mailnode queue show {id}")));
    }
    if queue.waiting_for_relay > 0 {
        let reason = queue.relay_fault.as_ref().map_or_else(String::new, |(_, reason)| format!(": {reason}"));
        let text = format!("{} deferred{reason}", messages(queue.waiting_for_relay));
        let finding = Finding::new(Kind::Relay, Warning, "", text).counting(queue.waiting_for_relay);
        all.found.push(finding.remedy("fix the relay's settings or quota, then run: mailnode queue retry --all"));
    }
    if queue.quarantined > 0 {
        let text = format!("{} in quarantine until released or removed", messages(queue.quarantined));
        let finding = Finding::new(Kind::Quarantine, Notice, "", text).counting(queue.quarantined);
        all.found.push(finding.remedy("see: mailnode queue list --held"));
    }
    if queue.count >= QUEUE_SCANNED_MAX || !services.cluster.lost_quorums().is_empty() {
        all.skip(&[Kind::Queue, Kind::Relay], None);
    }
}

fn judge_damage(all: &mut Findings, item: &VerifyItem) {
    let node = &item.node;
    let damage = |text: &str| Finding::new(Kind::Damage, Warning, node, format!("{node}: {text}"));
    if item.damaged_bodies > 0 {
        let named = Vec::from_iter(item.damaged_messages.iter().map(|message| format!("({})", message.description)));
        let text = format!("damaged mail without a sound copy: {} {}", item.damaged_bodies, some_of(&named));
        let remedy = "retry the repair: mailnode verify; then list or remove what is lost: mailnode cluster lost-mail";
        all.found.push(damage(text.trim_end()).remedy(remedy));
    }
    all.found.extend(item.problems.iter().map(|problem| damage(problem)));
    // A running scrub has not repeated its findings yet.
    if item.groups == 0 || item.running {
        all.skip(&[Kind::Damage], Some(node));
    }
}

fn held_account(account: &HeldAccount) -> Finding {
    let address = &account.address;
    let text = format!("the outgoing mail of {address} is held: {}", account.detail());
    let remedy = format!("if its password was stolen, change it; then: mailnode spam release {address} [--discard]");
    Finding::new(Kind::AccountHeld, Warning, address, text).remedy(remedy)
}

async fn dead_archives(admin: &Admin) -> Result<Vec<Finding>, AdminError> {
    let routing = admin.services.directory.routing();
    let found = admin.read_directory(move |rows| {
        let mut found = Vec::new();
        for address in routing.archives() {
            if routing.is_dead_archive(rows, address)? {
                let text = format!("the archive address {address} leads to no account, so its copies are lost");
                let remedy =
                    "create the account, or remove the rule or a route that stops them; see: mailnode route list";
                found.push(Finding::new(Kind::Archive, Warning, address, text).remedy(remedy));
            }
        }
        Ok(found)
    });
    found.await
}

async fn notices(admin: &Admin, depth: Depth) -> Result<Vec<String>, AdminError> {
    let mut notices = differing_settings(admin).await?;
    if admin.read_directory(FromCheck::read).await? == FromCheck::Log {
        notices.push(FROM_CHECK_ONLY_LOGS.to_owned());
    }
    if depth == Depth::Full {
        notices.extend(admin.services.cluster.recovered().await.ok().flatten().and_then(lost_mail));
        notices.extend(substitute_accounts(&admin.read_directory(substitutes).await?));
        notices.extend(crate::admin::access::shares::beyond_their_domain(admin).await.ok().flatten());
    }
    Ok(notices)
}

fn substitute_accounts(accounts: &[AccountRow]) -> Option<String> {
    let named = Vec::from_iter(accounts.iter().map(|row| format!("{} (was {})", row.address, row.name)));
    let remedy = "rename them, or export their mail and remove them";
    (!named.is_empty()).then(|| format!("salvaged accounts whose address was taken: {}; {remedy}", some_of(&named)))
}

/// Who lost mail when the cluster went on with one node.
fn lost_mail(recovered: Recovered) -> Option<String> {
    let (accounts, since): (Vec<String>, Vec<_>) = recovered.accounts.into_iter().unzip();
    let since = rfc3339(since.into_iter().max()?);
    Some(format!("the mail of {} up to {since} was lost with the nodes that stored it", some_of(&accounts)))
}
