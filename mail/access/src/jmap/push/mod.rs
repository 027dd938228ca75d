//! Push subscriptions at work (RFC 8620 section 7.2): the leader of a shard sends what changes in its accounts to the URLs that their
//! owners have registered.
//!
//! ```text
//! led shards → shard: its subscriptions → subscriber: one task for each → service: the request
//! ```
//! What was sent is not replicated. A new leader sends each client one StateChange with all its types, and the client compares them
//! with the states it knows (RFC 8620 section 7.1).

mod service;
mod shard;
mod subscriber;

pub use service::{PushMessage, PushService, Pushed, Urgency};

use crate::limits::push::PUSH_SUBSCRIPTIONS_SERVED_MAX;
use mail_core::directory::Directory;
use mail_core::metrics::Metrics;
use mail_core::runner::{Runner, Scope};
use mail_mailbox::Mailboxes;
use std::sync::Arc;
use tokio::sync::Semaphore;

/// What it takes to push.
pub struct Pusher {
    mailboxes: Mailboxes,
    directory: Directory,
    service: Arc<dyn PushService>,
    metrics: Arc<Metrics>,
    /// One for each subscription that can be served.
    places: Arc<Semaphore>,
}

impl Pusher {
    /// Sends through `service`.
    pub fn new(
        mailboxes: Mailboxes,
        directory: Directory,
        service: Arc<dyn PushService>,
        metrics: Arc<Metrics>,
    ) -> Pusher {
        let places = Arc::new(Semaphore::new(PUSH_SUBSCRIPTIONS_SERVED_MAX));
        Pusher { mailboxes, directory, service, metrics, places }
    }

    /// Serves the subscriptions of each shard for as long as this node leads it.
    pub fn start(self, runner: &Runner) {
        runner.serve("push", Scope::Shards, Arc::new(self), shard::serve);
    }
}
