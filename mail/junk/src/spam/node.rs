//! What every part of the filter has of the node that it runs on.

use cluster::{Clock, Cluster};
use mail_core::delegation::Delegator;
use mail_core::directory::Directory;
use mail_core::metrics::Metrics;
use mail_core::runner::JobContext;
use mail_core::settings::Settings;
use model::Feature;
use model::directory::view;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// See the module.
pub struct FilterNode {
    pub cluster: Cluster,
    pub directory: Directory,
    pub settings: Settings,
    pub clock: Arc<dyn Clock>,
    pub metrics: Arc<Metrics>,
    /// The active format never falls.
    pub(super) has_format: AtomicBool,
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

    /// Whether `spam-filter` is set and all nodes have the filter: a flag can set it during an upgrade.
    pub fn is_on(&self) -> bool {
        self.settings.current().spam_filter && self.is_supported()
    }

    fn is_supported(&self) -> bool {
        let read = || self.directory.with_rows(|rows| view::supports(rows, Feature::SpamFilter));
        if !self.has_format.load(Relaxed) && read().unwrap_or(false) {
            self.has_format.store(true, Relaxed);
        }
        self.has_format.load(Relaxed)
    }
}
