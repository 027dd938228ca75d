//! Metrics of this node's disk, clock, history, milters and relays, from its memory.

use super::exposition::Exposition;
use crate::context::Services;
use cluster::DiskCondition;
use cluster::history::IncidentKind;
use mail_core::health::Kind;

pub(super) fn write(out: &mut Exposition, services: &Services) {
    let health = services.cluster.health();
    let mut faults = out.gauges("mailnode_disk_fault", "1 while the disk is slow, failing or hung.");
    let conditions =
        [("slow", DiskCondition::Slow), ("failing", DiskCondition::Failing), ("hung", DiskCondition::Hung)];
    for (name, condition) in conditions {
        faults.sample(&[("fault", name)], u8::from(health.disk.condition == condition));
    }
    let help = "1 if the node trusts its clock; otherwise it erases and bounces nothing.";
    out.gauge("mailnode_clock_trusted", help, u8::from(health.clock.is_trusted()));
    let help = "Local replicas that do not vote because their data is old or has diverged.";
    out.gauge("mailnode_replicas_fenced", help, health.history.fenced.len());
    let help = "When the node last found its data to be old or diverged; 0 if never.";
    let mut incidents = out.gauges("mailnode_incident_timestamp_seconds", help);
    for (name, kind) in [("rollback", IncidentKind::OldData), ("divergence", IncidentKind::Diverged)] {
        let latest = health.history.incidents.iter().find(|incident| incident.kind == kind);
        incidents.sample(&[("kind", name)], latest.map_or(0, |incident| incident.at / 1_000));
    }
    let help = "Messages that only this node has, and that have not returned to a mailbox.";
    out.gauge("mailnode_messages_set_aside", help, health.history.set_aside);
    let outages = services.outages.get();
    let down = |kind| outages.iter().filter(|finding| finding.kind == kind).count();
    out.gauge("mailnode_milters_down", "Milters that do not answer this node.", down(Kind::Milter));
    out.gauge("mailnode_relays_down", "Relays that do not answer this node.", down(Kind::RelayDown));
}
