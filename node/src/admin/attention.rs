//! What needs attention on this machine, for the overview of any node.

use super::service::NodeAdmin;
use mail_api::admin::AttentionLevel::{Critical, Warning};
use mail_api::admin::{Attention, AttentionKind as Kind};

pub(super) async fn of_machine(NodeAdmin { services, facts }: &NodeAdmin) -> Vec<Attention> {
    let (name, status) = (&services.config.name, services.cluster.store().space());
    let health = crate::alerts::health(status, services.tls.clone()).await.unwrap_or_default();
    let (level, free) = (if status.full { Critical } else { Warning }, status.space.map_or(0, |space| space.free));
    let disk = health.disk.map(|text| Kind::Disk.at(level, name, text).counting(free));
    let certificates = health.certificates.into_iter().map(|text| Kind::Certificate.at(Warning, name, text));
    let listeners = facts.unavailable_listeners.iter().map(|off| Kind::Other.at(Warning, name, off.to_string()));
    disk.into_iter().chain(certificates).chain(listeners).collect()
}
