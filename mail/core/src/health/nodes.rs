//! Judges one node's report: its replicas, disk, clock and history. Pure.

use super::Level::{Critical, Notice, Warning};
use super::cluster_view::{ClusterView, failure_of};
use super::fault_tolerance::{groups, one_of};
use super::{Finding, Findings, Kind, distance, links};
use crate::limits::admin::CLOCK_OFFSET_WARNED_MS;
use crate::limits::alerts::DISK_LOW_PERCENT;
use crate::limits::health::INCIDENT_SHOWN_MS;
use crate::time::rfc3339;
use crate::units::count;
use cluster::clock::ClockTrust;
use cluster::history::{Fence, HistoryReport, Incident, IncidentKind};
use cluster::{DiskCondition, DiskReport, NodeReport};
use mail_api::admin::{self, Severity};
use model::{NodeId, UnixMillis};
use std::collections::BTreeSet;
use std::net::IpAddr;
use storage::disk::Space;
use storage::limits::FREE_PERCENT_MIN;

const SNAPSHOT_GUIDE: &str = "see \"One machine was restored from a snapshot\" in docs/guide/damage.md";

pub(super) fn judge(view: &ClusterView, node: NodeId, now: UnixMillis) -> Findings {
    let name = &view.name(node);
    let report = view.reports.get(&node);
    let mut findings = Findings::default();
    if let Some(report) = report {
        // Offsets are measured against this node's clock, which may be the wrong one.
        let is_measured = view.reports.get(&view.here).is_none_or(|own| clock_error_ms(own.health.clock).is_none());
        findings.found.extend(clock(name, report.health.clock, if is_measured { report.clock_offset_ms } else { 0 }));
        findings.found.extend(distance::judge(view.reports, node, |node| view.name(node)));
        let unresolved = report.links.iter().filter(|(_, link)| link.is_unresolved && link.fault.is_none());
        let unresolved = unresolved.filter_map(|(peer, _)| Some(view.nodes.get(peer)?.facts.address.as_str()));
        findings.found.extend(links::unresolved(name, &Vec::from_iter(unresolved)));
        findings.found.extend(stopped(name, report));
        findings.found.extend(deferred_names(name, report));

        let health = &report.health;
        findings.found.extend(disk_fault(name, &health.disk));
        findings.found.extend(disk_space(name, &health.disk, view.witnesses.contains(&node)));
        findings.found.extend(unknown_peers(name, &health.unknown_peers));
        findings.found.extend(fences(view, name, &health.history));
        findings.found.extend(incidents(name, &health.history, now));
        findings.found.extend(set_aside(name, health.history.set_aside));
    } else {
        findings.skip(&[Kind::Clock, Kind::Distance, Kind::Lag, Kind::ReplicaStopped], Some(name));
        findings.skip(&[Kind::DiskFault, Kind::OldData, Kind::SetAside], Some(name));
        findings.skip(&[Kind::Rollback, Kind::Divergence], None);
    }
    findings
}

fn stopped(name: &str, report: &NodeReport) -> Option<Finding> {
    let all = Vec::from_iter(report.status.groups.iter().filter_map(|at| Some((at.group, failure_of(at)?))));
    let ((group, reason), others) = all.split_first()?;
    let mut text = format!("{group} has stopped on {name} and will be retried: {reason}");
    if !others.is_empty() {
        text += &format!("; also stopped: {}", groups(others.iter().map(|(group, _)| group.0)));
    }
    let finding = Finding::new(Kind::ReplicaStopped, Warning, name, text).counting(all.len() as u64);
    Some(finding.remedy(format!("on {name}: mailnode shard repair {}", group.0)))
}

fn deferred_names(name: &str, report: &NodeReport) -> impl Iterator<Item = Finding> {
    report.deferred_names.iter().map(move |(group, files)| {
        let files = count(*files, "message file", "message files");
        let text = format!("{group}: {files} could not be created or removed on {name}");
        Finding::new(Kind::Other, Warning, name, text).remedy(format!("on {name}: mailnode shard repair {}", group.0))
    })
}

fn disk_fault(name: &str, disk: &DiskReport) -> Option<Finding> {
    let seconds = disk.stalled_ms.div_ceil(1_000);
    let (level, symptom) = match disk.condition {
        DiskCondition::Healthy | DiskCondition::NearlyFull | DiskCondition::Full => return None,
        DiskCondition::Slow => (Warning, format!("slow: reads or syncs take up to {seconds} s")),
        DiskCondition::Hung => (Critical, format!("hung: a read or a sync has not returned for {seconds} s")),
        DiskCondition::Failing => (Critical, "failing with I/O errors".to_owned()),
    };
    let finding = Finding::new(Kind::DiskFault, level, name, format!("the disk of {name} is {symptom}"));
    Some(finding.remedy("check it with dmesg and iostat; the node resumes by itself once the disk works"))
}

/// Whether new mail is rejected. A worse condition, such as a slow disk, hides that.
pub(super) fn lacks_space(disk: &DiskReport) -> bool {
    match disk.condition {
        DiskCondition::Healthy => false,
        DiskCondition::NearlyFull | DiskCondition::Full => true,
        _ => disk.space.is_some_and(|space| free_space(space).severity == Severity::Problem),
    }
}

fn disk_space(name: &str, disk: &DiskReport, is_witness: bool) -> Option<Finding> {
    let space = disk.space?;
    let free = free_space(space);
    let (level, state) = match disk.condition {
        DiskCondition::Full => (Critical, "full, and all writes are rejected there"),
        _ if lacks_space(disk) && is_witness => {
            (Critical, "nearly full, so the full nodes defer new mail whenever they need this witness")
        }
        _ if lacks_space(disk) => (Critical, "nearly full, and new mail is rejected there"),
        _ if free.severity == Severity::Ok => return None,
        _ => (Warning, "filling up"),
    };
    let text = format!("the disk of {name} is {state}: {}", free.text);
    Some(Finding::new(Kind::Disk, level, name, text).counting(space.free).remedy("free some space or enlarge the disk"))
}

/// Judges free bytes and inodes; `doctor` also does that without a running node.
pub fn free_space(space: Space) -> admin::Finding {
    // Some file systems do not count inodes.
    let percent = |free: u64, total: u64| free.saturating_mul(100).checked_div(total).unwrap_or(100);
    let (bytes, inodes) = (percent(space.free, space.total), percent(space.files_free, space.files));
    let text = format!("{} MiB ({bytes} %) and {inodes} % of the inodes are free", space.free >> 20);
    let remedy = format!("free some space or enlarge the disk: new mail is deferred below {FREE_PERCENT_MIN} %");
    match bytes.min(inodes) {
        free if free < FREE_PERCENT_MIN => Severity::Problem.finding("disk", text, remedy),
        free if free < DISK_LOW_PERCENT => Severity::Warning.finding("disk", text, remedy),
        _ => admin::Finding::ok("disk", text),
    }
}

fn clock_error_ms(trust: ClockTrust) -> Option<u64> {
    match trust {
        ClockTrust::Trusted | ClockTrust::Unconfirmed | ClockTrust::Resumed { .. } => None,
        ClockTrust::Jumped { by_ms } => Some(by_ms.unsigned_abs()),
        ClockTrust::Disputed { offset_ms } | ClockTrust::Disagrees { offset_ms } => Some(offset_ms.unsigned_abs()),
    }
}

fn clock(name: &str, trust: ClockTrust, offset_ms: i64) -> Option<Finding> {
    let distrusted = format!("the clock of {name} {trust}, so {name} erases and bounces nothing for now");
    let (text, error_ms) = match (clock_error_ms(trust), trust) {
        (Some(error_ms), _) => (distrusted, error_ms),
        _ if offset_ms.unsigned_abs() > CLOCK_OFFSET_WARNED_MS => {
            let way = if offset_ms > 0 { "ahead" } else { "behind" };
            (format!("the clock of {name} is {} s {way}", offset_ms.unsigned_abs() / 1_000), offset_ms.unsigned_abs())
        }
        (_, ClockTrust::Resumed { .. }) => return Some(Finding::new(Kind::Other, Notice, name, distrusted)),
        _ => return None,
    };
    let finding = Finding::new(Kind::Clock, Warning, name, text).counting(error_ms / 1_000);
    Some(finding.remedy("synchronize the nodes with NTP: timedatectl set-ntp true"))
}

fn unknown_peers(name: &str, addresses: &BTreeSet<IpAddr>) -> Option<Finding> {
    let list = Vec::from_iter(addresses.iter().map(IpAddr::to_string)).join(", ");
    let text = format!("{name} has data from before the join of another node ({list}), and may lack its mail");
    let remedy = format!("delete no data; stop that node if it was given up, else start all nodes; {SNAPSHOT_GUIDE}");
    (!addresses.is_empty()).then(|| Finding::new(Kind::OldData, Critical, name, text).remedy(remedy))
}

fn fences(view: &ClusterView, name: &str, history: &HistoryReport) -> Vec<Finding> {
    let mut old = Vec::new();
    let mut diverged = Vec::new();
    let mut awaited = BTreeSet::new();
    for (group, fence) in &history.fenced {
        match fence {
            Fence::Diverged => diverged.push(group.0),
            Fence::OldData { waits_for } => {
                old.push(group.0);
                awaited.extend(waits_for.iter().map(|node| view.name(*node)));
            }
        }
    }
    let catch_up = match &Vec::from_iter(awaited.iter().map(String::as_str))[..] {
        [] => "it is catching up by itself".to_owned(),
        names => format!("it catches up by itself once it reaches {}", one_of(names, "and")),
    };
    let decide = format!("start all nodes, so that a majority can decide, and delete no data; {SNAPSHOT_GUIDE}");
    let cases = [(old, "less data than it acknowledged", catch_up), (diverged, "a diverged history", decide)];
    let found = cases.into_iter().filter(|(ids, ..)| !ids.is_empty()).map(|(ids, what, remedy)| {
        let text = format!("{name} has {what} on {}, and does not vote there", groups(ids.iter().copied()));
        Finding::new(Kind::OldData, Warning, name, text).counting(ids.len() as u64).remedy(remedy)
    });
    found.collect()
}

/// An incident is reported once its outcome is known; until then its fences are.
fn incidents(name: &str, history: &HistoryReport, now: UnixMillis) -> impl Iterator<Item = Finding> {
    let recent = history.incidents.iter().filter(move |incident| now.abs_diff(incident.at) < INCIDENT_SHOWN_MS);
    let over = recent.filter(|incident| incident.groups.iter().all(|group| !history.fenced.contains_key(group)));
    over.map(move |Incident { kind, at, groups: ids, returned }| {
        let time = rfc3339(*at);
        let place = groups(ids.iter().map(|group| group.0));
        let finding = match kind {
            IncidentKind::OldData => {
                let text = format!(
                    "at {time}, {name} ran on an old copy of {place}; of the newer mail it has regained only what \
                     another node or the backup still had"
                );
                let check = "check for lost mail: mailnode verify, then mailnode cluster lost-mail";
                Finding::new(Kind::Rollback, Warning, name, text).remedy(format!("{check}; {SNAPSHOT_GUIDE}"))
            }
            IncidentKind::Diverged => {
                let text = format!(
                    "at {time}, {name} had diverged on {place}, and took over the majority's data; messages that only \
                     it had and that are back in their mailboxes or the queue: {returned}; other changes that only it \
                     had (flags, moves, removals, passwords, settings) are undone, and mail programs resynchronise; \
                     the audit log names each event or contact that could not return"
                );
                Finding::new(Kind::Divergence, Warning, name, text).counting(*returned).remedy(SNAPSHOT_GUIDE)
            }
        };
        Finding { at: Some(*at), ..finding }
    })
}

fn set_aside(name: &str, count: u64) -> Option<Finding> {
    let text = format!("messages in set-aside/salvage/ on {name} that have not returned to a mailbox: {count}");
    let remedy = format!("keep these only copies; on {name}: mailnode cluster set-aside; {SNAPSHOT_GUIDE}");
    (count > 0).then(|| Finding::new(Kind::SetAside, Warning, name, text).counting(count).remedy(remedy))
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::GroupId;

    #[test]
    fn a_healed_incident_stays_a_finding_for_a_day() {
        let incident = Incident { kind: IncidentKind::Diverged, at: 5, groups: [GroupId(3)].into(), returned: 12 };
        let mut history = HistoryReport { incidents: vec![incident], ..HistoryReport::default() };
        let found = Vec::from_iter(incidents("c", &history, 9).map(|found| (found.kind, found.count, found.at)));
        assert_eq!(found, [(Kind::Divergence, Some(12), Some(5))]);
        assert_eq!(incidents("c", &history, 5 + INCIDENT_SHOWN_MS).count(), 0);
        history.fenced.insert(GroupId(3), Fence::Diverged);
        assert_eq!(incidents("c", &history, 9).count(), 0);
    }

    #[test]
    fn a_witness_without_space_makes_the_full_nodes_defer() {
        let space = Some(Space { free: 1, total: 1_000, files_free: 0, files: 0 });
        let disk = DiskReport { condition: DiskCondition::NearlyFull, space, ..DiskReport::default() };
        let text = |is_witness| disk_space("w", &disk, is_witness).unwrap().text;
        assert!(text(true).contains("the full nodes defer") && text(false).contains("rejected there"));
    }

    #[test]
    fn a_clock_is_judged_by_its_own_verdict_and_then_by_its_offset() {
        let judged = |trust, offset_ms| clock("b", trust, offset_ms).map(|found| (found.level, found.count));
        assert_eq!(judged(ClockTrust::Unconfirmed, 40), None);
        assert_eq!(judged(ClockTrust::Trusted, -9_500), Some((Warning, Some(9))));
        assert_eq!(judged(ClockTrust::Jumped { by_ms: -90_000 }, 0), Some((Warning, Some(90))));
        assert_eq!(judged(ClockTrust::Resumed { stopped_ms: 1 }, 0), Some((Notice, None)));
    }
}
