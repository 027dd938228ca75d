//! Health and metrics of this node for the web crate.

use crate::admin::obstacle;
use crate::context::Services;
use crate::metrics::Page;
use mail_api::Health;
use mail_core::health::Obstacle;

/// See the module.
pub struct NodeHealth {
    /// What is looked at.
    pub services: Services,
    /// What `/metrics` shows.
    pub page: Page,
}

impl NodeHealth {
    fn obstacle(&self) -> Option<Obstacle> {
        obstacle(&self.services).filter(|obstacle| obstacle.fails_readiness())
    }
}

impl Health for NodeHealth {
    fn ready(&self) -> Result<(), String> {
        if self.services.cluster.is_witness() {
            return Err("a witness serves no clients".to_owned());
        }
        self.obstacle().map_or(Ok(()), |obstacle| Err(obstacle.to_string()))
    }

    fn metrics(&self) -> String {
        // A sound witness must not raise an alert.
        self.page.write(self.obstacle().is_none())
    }
}
