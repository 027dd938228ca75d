//! What every part of the filter has of the node that it runs on.

use cluster::{Clock, Cluster};
use mail_core::delegation::Delegator;
use mail_core::directory::Directory;
use mail_core::metrics::Metrics;
use mail_core::runner::JobContext;
use mail_core::settings::Settings;
use std::sync::Arc;

/// See the module.
pub struct FilterNode {
    pub cluster: Cluster,
    pub directory: Directory,
    pub settings: Settings,
    pub clock: Arc<dyn Clock>,
    pub metrics: Arc<Metrics>,
}

impl FilterNode {
    /// The same for jobs.
    pub fn context(&self) -> JobContext {
        let FilterNode { cluster, directory, settings, clock, .. } = self;
        JobContext {
            cluster: cluster.clone(),
            directory: directory.clone(),
            settings: settings.clone(),
            clock: clock.clone(),
        }
    }

    pub(super) fn delegator(&self) -> Delegator {
        Delegator::new(self.cluster.clone())
    }

    /// Whether `spam-filter` is set.
    pub fn is_on(&self) -> bool {
        self.settings.current().spam_filter
    }
}
