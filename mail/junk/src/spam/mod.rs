//! The built-in spam filter on one node: it gathers the reasons for a verdict, learns, and holds outgoing spam. The
//! decisions are in the crate `spam`, and the rows in `model::directory::spam`.
//!
//! Delivery, the queue, jobs and administration use this module, so it imports none of them.

mod arriving;
mod correspondents;
pub mod digest;
mod evidence;
mod follower;
pub mod forwarded;
mod history;
pub mod judge;
pub mod learning;
pub mod lists;
pub mod lists_in_use;
mod node;
pub mod outgoing;
mod rules_index;
mod samples;
pub mod sender;
mod training;
mod uribl;

pub use judge::Judge;
pub use learning::Learner;
pub use lists::SenderLists;
pub use node::FilterNode;
pub use outgoing::Holds;
pub use samples::{Samples, address_hash, label_name, message_key, origin_name, sample};
pub use spam::rules::owned_domain;

use cluster::{Clock, Cluster};
use mail_core::delegation::Kinds;
use mail_core::directory::Directory;
use mail_core::metrics::Metrics;
use mail_core::settings::Settings;
use std::sync::Arc;

/// The parts of the filter. Clones share their state.
#[derive(Clone)]
pub struct SpamFilter {
    pub node: Arc<FilterNode>,
    pub samples: Samples,
    pub judge: Judge,
    pub learner: Learner,
    pub lists: SenderLists,
    pub holds: Holds,
}

impl SpamFilter {
    /// A filter whose model is empty until [`Samples::start_following`] is called.
    pub fn new(
        cluster: Cluster,
        directory: Directory,
        settings: Settings,
        clock: Arc<dyn Clock>,
        metrics: Arc<Metrics>,
    ) -> SpamFilter {
        let node = Arc::new(FilterNode { cluster, directory, settings, clock, metrics });
        let samples = Samples { node: node.clone(), follower: Arc::default() };
        SpamFilter {
            judge: Judge { node: node.clone(), samples: samples.clone(), evidence: Arc::default() },
            learner: Learner { node: node.clone(), samples: samples.clone(), backlog: learning::Backlog::default() },
            holds: Holds { node: node.clone(), samples: samples.clone(), counts: outgoing::Tallies::default() },
            lists: SenderLists { node: node.clone() },
            samples,
            node,
        }
    }

    /// See [`FilterNode::is_on`].
    pub fn is_on(&self) -> bool {
        self.node.is_on()
    }

    /// Reads mail for the filters of nodes that lack its shard.
    pub fn add_kinds(&self, kinds: &mut Kinds) {
        kinds.call::<history::SearchShard>(&self.judge);
        learning::add_kinds(kinds, &self.learner);
    }
}
