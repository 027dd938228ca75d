//! Health and metrics of this node for the web crate.

use crate::admin::obstacle;
use crate::context::Services;
use crate::metrics::Page;
use mail_api::Health;

/// See the module.
pub struct NodeHealth {
    /// What is looked at.
    pub services: Services,
    /// What `/metrics` shows.
    pub page: Page,
}

impl Health for NodeHealth {
    fn ready(&self) -> Result<(), String> {
        let obstacle = obstacle(&self.services).filter(|obstacle| obstacle.fails_readiness());
        obstacle.map_or(Ok(()), |obstacle| Err(obstacle.to_string()))
    }

    fn metrics(&self) -> String {
        self.page.write(self.ready().is_ok())
    }

    fn legacy_metrics(&self) -> String {
        self.page.write_legacy()
    }
}
