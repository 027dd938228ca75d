//! Judges the disk, the clock and the state of the cluster. Pure.

use crate::limits::admin::CLOCK_OFFSET_WARNED_MS;
use crate::limits::alerts::DISK_LOW_PERCENT;
use mail_api::admin::Severity::{Problem, Skipped, Warning};
use mail_api::admin::{Finding, StatusReport};
use storage::disk::Space;
use storage::limits::FREE_PERCENT_MIN;

/// Free bytes and inodes.
pub fn disk(space: Space) -> Finding {
    // Some file systems do not count inodes.
    let percent = |free: u64, total: u64| free.saturating_mul(100).checked_div(total).unwrap_or(100);
    let (bytes, inodes) = (percent(space.free, space.total), percent(space.files_free, space.files));
    let text = format!("{} MiB ({bytes} %) and {inodes} % of the inodes are free", space.free >> 20);
    let remedy = format!("free some space or enlarge the disk: new mail is deferred below {FREE_PERCENT_MIN} %");
    match bytes.min(inodes) {
        free if free < FREE_PERCENT_MIN => Problem.finding("disk", text, remedy),
        free if free < DISK_LOW_PERCENT => Warning.finding("disk", text, remedy),
        _ => Finding::ok("disk", text),
    }
}

/// `is_synchronized` is `None` when the system does not say.
pub fn clock(now: model::UnixMillis, is_synchronized: Option<bool>) -> Finding {
    let now = crate::time::rfc3339(now);
    match is_synchronized {
        Some(true) => Finding::ok("clock", format!("{now}, synchronized")),
        Some(false) => {
            let remedy = "certificates and signatures need the right time: timedatectl set-ntp true";
            Warning.finding("clock", format!("{now}, not synchronized"), remedy)
        }
        None => {
            let text = format!("{now}; timedatectl does not say whether it is synchronized");
            Skipped.finding("clock", text, "compare it with another clock, and make sure that NTP runs")
        }
    }
}

/// What `status` knows about ports, other nodes and their clocks.
pub fn cluster(status: &StatusReport) -> Vec<Finding> {
    let mut findings = Vec::new();
    for listener in &status.unavailable_listeners {
        let text = format!("{} is not listening on {}: {}", listener.name, listener.address, listener.error);
        findings.push(Warning.finding("ports", text, "free the port (ss -ltnp shows its user) and restart the node"));
    }
    if findings.is_empty() {
        findings.push(Finding::ok("ports", "the node listens on all its ports"));
    }
    let mut smtp = status.listeners.iter().filter(|listener| listener.name == "smtp");
    if !smtp.any(|listener| listener.address.ends_with(":25")) {
        let remedy = "forward ports 25, 80 and 443 to the node's, or start it as root without --port-offset";
        findings.push(Warning.finding("ports", "the node is not on port 25, to which other servers deliver", remedy));
    }
    for node in &status.nodes {
        if let Some(offset) = node.clock_offset_ms.map(i64::unsigned_abs).filter(|ms| *ms > CLOCK_OFFSET_WARNED_MS) {
            let text = format!("the clock of {} differs by {} s", node.name, offset / 1000);
            findings.push(Warning.finding("clock", text, "on each node: timedatectl set-ntp true"));
        }
        if !node.reachable {
            let remedy = format!("start it, and let the firewall pass UDP to {}", node.address);
            findings.push(Warning.finding("node", format!("{} is unreachable", node.name), remedy));
        }
    }
    findings.push(match status.notes.first().filter(|_| !status.available) {
        Some(obstacle) => Problem.finding("node", obstacle, "see: mailnode status"),
        None => Finding::ok("node", "running and accepting mail"),
    });
    findings
}
