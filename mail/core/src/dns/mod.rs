//! The DNS as this crate sees it. The node provides a real resolver, the simulation a table.

pub mod domain_list;
pub mod list;

use futures::future::BoxFuture;
use protocols_auth::authentication::{Answer, Question};

/// Resolves DNS queries.
pub trait Resolver: Send + Sync {
    /// Completes within the resolver's own timeout; a failure is [`Answer::Trouble`].
    fn answer<'a>(&'a self, question: &'a Question) -> BoxFuture<'a, Answer>;
}
