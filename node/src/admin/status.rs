//! How the node stands, in numbers and in plain words.

use super::readiness::obstacle;
use super::service::NodeAdmin;
use super::{AdminError, AdminReply, StatusReport};
use super::{repair, verify};
use crate::limits::BACKLOG_SHOWN_MIN;
use crate::search::Backlog;
use cluster::recover::Recovered;
use cluster::{ClusterStatus, GroupStatus, Role};
use mail::admin::fault_tolerance::{groups, outlook, some_of};
use mail::admin::{Admin, ClusterOverview, QueueSummary, cluster_overview, queue_summary};
use mail::spam::outgoing::HeldAccount;
use mail::time::rfc3339;
use model::Read;
use model::directory::send_as::FromCheck;
use model::directory::view;
use storage::{RewriteStatus, SpaceStatus};

const FROM_CHECK_ONLY_LOGS: &str = "accounts can submit mail with any From address, which is only logged; allow \
    the ones in use (mailnode account send-as add), then run: mailnode account from-check enforce";

const DISK_IS_LOW: &str = "disk space is low: deleted mail is erased before its retention ends";

/// Queued messages are counted up to here.
const QUEUE_COUNTED_MAX: u64 = 10_000;

pub(super) async fn report(admin: &NodeAdmin, cluster_admin: &Admin) -> Result<AdminReply, AdminError> {
    let services = &admin.services;
    let cluster = services.cluster.status();
    let counts = |rows: &dyn Read| {
        Ok((view::domains(rows)?.len() as u64, view::count_accounts(rows, None)?, view::count_aliases(rows)?))
    };
    let (domains, accounts, aliases) = cluster_admin.read_directory(counts).await?;
    let from_check = cluster_admin.read_directory(FromCheck::read).await?;
    let differing = mail::admin::differing_settings(cluster_admin).await?;
    let space = services.cluster.store().space();
    let (overview, damage) = tokio::join!(cluster_overview(cluster_admin), verify::notes(admin));
    let ClusterOverview { nodes, shards, elsewhere, .. } = overview?;
    let scrub = services.cluster.scrub_progress();
    let backup = cluster::runtime::blocking_with(&services.backup, mail::backup::Backup::status).await?;
    let obstacle = obstacle(services);
    // Nothing else is held up when this cannot be read.
    let recovered = services.cluster.recovered().await.ok().flatten();
    let queued = queue_summary(cluster_admin, QUEUE_COUNTED_MAX).await?;
    let report = StatusReport {
        outlook: outlook(&nodes, &shards),
        nodes,
        shards,
        name: services.config.name.clone(),
        hostname: services.config.hostname.clone(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        pid: std::process::id(),
        data: services.config.data.display().to_string(),
        uptime_seconds: admin.facts.started.elapsed().as_secs(),
        available: obstacle.is_none(),
        notes: obstacle
            .map(|obstacle| format!("this node is not accepting mail: {obstacle}"))
            .into_iter()
            .chain(notes(&cluster, space))
            .chain(damage)
            .chain(mail::jobs::shortage(&services.cluster).map(|_| DISK_IS_LOW.to_owned()))
            .chain(repair::notes(admin, &cluster.groups))
            .chain(admin.facts.unavailable_listeners.iter().map(ToString::to_string))
            .chain(elsewhere)
            .chain(differing)
            .chain(mail::admin::sync_problems(cluster_admin)?.into_values().flatten())
            .chain((from_check == FromCheck::Log).then(|| FROM_CHECK_ONLY_LOGS.to_owned()))
            .chain(backup.as_ref().and_then(|backup| backup.problem.clone()))
            .chain(held_accounts(&services.spam.held_accounts().unwrap_or_default()))
            .chain(relay_fault(&queued))
            .chain(rewriting(services.cluster.store().rewrite_status()))
            .chain(indexing(admin.facts.search.backlog()))
            .chain(recovered.and_then(lost_mail))
            .collect(),
        groups: cluster.groups.len() as u64,
        groups_led: cluster.groups.iter().filter(|group| group.role == Role::Leader).count() as u64,
        log_entries: cluster.groups.iter().map(|group| group.log_entries).sum(),
        log_bytes: cluster.groups.iter().map(|group| group.log_bytes).sum(),
        sessions: admin.facts.permits.in_use() as u64,
        domains,
        accounts,
        aliases,
        queued: queued.count,
        disk_free_bytes: space.space.map(|space| space.free),
        disk_full: space.full,
        scrubbed_at: scrub.finished_at.map(rfc3339),
        scrubbing: scrub.position.is_some(),
        certificate_warnings: services.tls.warnings().await?,
        backup,
        spam_filter: services.spam.is_on(),
        cluster: cluster.ca_fingerprint,
        listeners: admin.facts.listeners.clone(),
        unavailable_listeners: admin.facts.unavailable_listeners.clone(),
    };
    Ok(AdminReply::Status(Box::new(report)))
}

fn held_accounts(held: &[HeldAccount]) -> Option<String> {
    let accounts = match held {
        [] => return None,
        [one] => one.address.clone(),
        _ => format!("{} accounts", held.len()),
    };
    Some(format!("the outgoing mail of {accounts} is held; see: mailnode spam held"))
}

/// Why mail does not get through the relay.
fn relay_fault(queued: &QueueSummary) -> Option<String> {
    let (_, reason) = queued.relay_fault.as_ref()?;
    let waiting = match queued.waiting_for_relay {
        1 => "1 message is".to_owned(),
        count => format!("{} messages are", grouped(count)),
    };
    Some(format!("{waiting} deferred: {reason}; fix the relay settings, then run: mailnode queue retry --all"))
}

/// Who lost mail when the cluster went on with one node.
fn lost_mail(recovered: Recovered) -> Option<String> {
    let (accounts, since): (Vec<String>, Vec<_>) = recovered.accounts.into_iter().unzip();
    let since = rfc3339(since.into_iter().max()?);
    Some(format!("the mail of {} up to {since} was lost with the nodes that stored it", some_of(&accounts)))
}

/// Tables of an earlier release that are being rewritten.
fn rewriting(status: RewriteStatus) -> Option<String> {
    let RewriteStatus { left_bytes, total_bytes } = status;
    let mib = |bytes: u64| bytes.div_ceil(1024 * 1024);
    let (done, total) = (mib(total_bytes.saturating_sub(left_bytes)), mib(total_bytes));
    (left_bytes > 0)
        .then(|| format!("rewriting the index from an earlier release in the background: {done} of {total} MiB done"))
}

/// Messages that the full-text index does not have yet: searches of their accounts are slow.
fn indexing(Backlog { done, total }: Backlog) -> Option<String> {
    let is_behind = total.saturating_sub(done) >= BACKLOG_SHOWN_MIN;
    is_behind.then(|| format!("search index: {} of {} messages", grouped(done), grouped(total)))
}

/// A number with commas between thousands.
fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let pieces: Vec<&str> = digits.as_bytes().rchunks(3).rev().filter_map(|piece| str::from_utf8(piece).ok()).collect();
    pieces.join(",")
}

fn notes(cluster: &ClusterStatus, space: SpaceStatus) -> Vec<String> {
    let mut notes = Vec::new();
    if space.exhausted {
        notes.push("the disk is full: all writes are rejected until space is freed; reads still work".to_owned());
    } else if space.full {
        notes.push("the disk is nearly full: new mail is rejected until space is freed".to_owned());
    }
    let leaderless = |group: &&GroupStatus| group.leader.is_none() && !matches!(group.role, Role::Rebuilding { .. });
    let leaderless: Vec<u32> = cluster.groups.iter().filter(leaderless).map(|group| group.group.0).collect();
    if !leaderless.is_empty() {
        notes.push(format!("no known leader for {}: writes are blocked", groups(leaderless.into_iter())));
    }
    notes
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::{GroupId, NodeId};

    #[test]
    fn a_search_index_is_mentioned_while_it_is_behind() {
        let shown = indexing(Backlog { done: 1_200, total: 1_005_000 });
        assert_eq!(shown.unwrap(), "search index: 1,200 of 1,005,000 messages");
        assert_eq!(indexing(Backlog { done: 5_000, total: 5_001 }), None);
    }

    #[test]
    fn groups_without_a_leader_share_a_line() {
        let group = |group, leader: Option<u64>| GroupStatus {
            group: GroupId(group),
            replica: 1,
            role: Role::Follower,
            leader: leader.map(NodeId),
            term: 1,
            last_log: None,
            applied: None,
            purged: None,
            snapshot: None,
            log_entries: 0,
            log_bytes: 0,
            replicas: Vec::new(),
        };
        let groups = vec![group(0, None), group(1, None), group(2, None), group(3, Some(1))];
        let (node_name, ca_fingerprint) = (String::new(), String::new());
        let cluster = ClusterStatus { node: NodeId(1), node_name, ca_fingerprint, groups };
        let expected = "no known leader for the directory and shards 1-2: writes are blocked";
        assert_eq!(notes(&cluster, SpaceStatus::default()), [expected]);
    }
}
