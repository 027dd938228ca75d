//! Decides which mail expires or is evicted. Only reads: the job `junk-expiry` and delivery propose the commands.
//!
//! `protocols_base::retention` says which rule a folder has, `schedule` since when, `spared` what stays all the same,
//! and `removal` how the rest goes.

pub mod batch;
pub mod eviction;
pub mod removal;
pub mod schedule;
mod spared;
#[cfg(test)]
mod tests;

use crate::spam::SpamFilter;
use protocols_base::retention::Defaults;

impl SpamFilter {
    /// The site's settings for expiry, as this node knows them.
    pub fn retention_defaults(&self) -> Defaults {
        let values = self.node.settings.current();
        Defaults {
            folders: values.folder_retention.clone(),
            junk_seconds: Some(values.junk_retention.as_secs()).filter(|seconds| *seconds > 0 && self.node.is_on()),
        }
    }
}
