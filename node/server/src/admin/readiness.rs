//! Whether this node takes mail, for `/readyz` and `status`.

use crate::context::Services;
use mail_core::health::Obstacle;

/// What keeps this node from taking mail now; `None` when it does.
pub fn obstacle(services: &Services) -> Option<Obstacle> {
    if services.stop.is_cancelled() {
        Some(Obstacle::Stopping)
    } else if !services.gate.is_open() {
        Some(Obstacle::Draining)
    } else {
        Obstacle::find(&services.cluster, &services.outages)
    }
}
