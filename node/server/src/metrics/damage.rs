//! Metrics of damage and of the scrub.

use super::exposition::Exposition;
use cluster::Cluster;

pub(super) fn write(out: &mut Exposition, cluster: &Cluster) {
    let scrub = cluster.scrub_progress();
    let help = "Damaged or missing message bodies that were restored from a sound copy.";
    out.counter("mailnode_bodies_repaired_total", help, cluster.bodies().repaired());
    let help = "Damaged or missing message bodies of which no sound copy was found.";
    out.gauge("mailnode_bodies_damaged", help, cluster.lost_bodies());
    let help = "Local replicas whose rows differ from another replica's and that were not replaced.";
    out.gauge("mailnode_replicas_diverged", help, scrub.diverged());
    let help = "1 if a file of the database was found to be damaged.";
    out.gauge("mailnode_database_damaged", help, u8::from(cluster.store().database_damage().is_some()));
    out.gauge("mailnode_scrub_running", "1 while a scrub is running.", u8::from(scrub.position.is_some()));
    let help = "When the last scrub ended; 0 before the first.";
    out.gauge("mailnode_scrub_finished_timestamp_seconds", help, scrub.finished_at.unwrap_or(0) / 1_000);
}
