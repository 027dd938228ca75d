//! `/metrics` on the HTTP port: the 24 series of the release of format 2, without labels. The list is frozen: new
//! metrics belong to the metrics port, where `mailnode_sessions` and `mailnode_logins_total` have labels.

use super::exposition::Exposition;
use crate::context::Services;
use crate::net::Permits;

/// The text, in version 0.0.4 of the format.
pub(super) fn write(services: &Services, permits: &Permits) -> String {
    let (mail, cluster) = (&services.metrics, services.cluster.metrics());
    let proposal_micros = u64::try_from(cluster.proposal.sum.as_micros()).unwrap_or(u64::MAX);
    let mut out = Exposition::default();
    for (name, help, value) in [
        ("messages_accepted_total", "Messages accepted over SMTP and LMTP", mail.messages_accepted.get()),
        ("messages_refused_total", "Messages rejected after DATA", mail.messages_refused.get()),
        ("deliveries_local_total", "Messages delivered to local mailboxes", mail.deliveries_local.get()),
        ("deliveries_outside_total", "Recipients accepted by other servers", mail.deliveries_outside.get()),
        ("deliveries_deferred_total", "Deferred delivery attempts", mail.deliveries_deferred.get()),
        ("bounces_total", "Bounced recipients", mail.bounces.get()),
        ("sessions_ended_total", "Closed sessions", mail.sessions.get()),
        ("sessions_panicked_total", "Sessions terminated by a panic", mail.sessions_panicked.get()),
        ("session_messages_total", "Messages received in closed sessions", mail.session_messages.get()),
        ("session_bytes_in_total", "Bytes received from clients in closed sessions", mail.session_bytes_in.get()),
        ("session_bytes_out_total", "Bytes sent to clients in closed sessions", mail.session_bytes_out.get()),
        ("logins_total", "Successful logins", mail.logins.get()),
        ("logins_failed_total", "Logins with wrong credentials", mail.logins_failed.get()),
        ("proposals_total", "Proposals that got a reply", cluster.proposal.count()),
        ("proposals_failed_total", "Proposals that definitely failed", cluster.proposals_failed),
        ("proposals_unknown_total", "Proposals whose outcome is unknown", cluster.proposals_unknown),
        ("proposal_microseconds_total", "Time from proposal to reply", proposal_micros),
        ("applied_entries_total", "Entries applied", cluster.applied_entries),
        ("snapshots_total", "Snapshots taken", cluster.snapshots),
        ("group_rebuilds_total", "Times a failed group was rebuilt", cluster.rebuilds),
    ] {
        out.counter(&format!("mailnode_{name}"), help, value);
    }
    out.gauge("mailnode_sessions", "Open sessions", permits.in_use());
    let log_bytes: u64 = services.cluster.figures().iter().map(|group| group.log_bytes).sum();
    out.gauge("mailnode_log_bytes", "Bytes in the logs of all groups", log_bytes);
    if let Some(space) = services.cluster.store().space().space {
        out.gauge("mailnode_disk_free_bytes", "Free space for data", space.free);
        out.gauge("mailnode_disk_free_files", "Free inodes", space.files_free);
    }
    out.finish()
}
