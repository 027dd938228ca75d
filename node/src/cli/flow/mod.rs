//! The commands about mail on its way: the queue, routes, scripts and the spam filter.

pub(super) mod queue;
pub(super) mod route;
pub(super) mod sieve;
pub(super) mod sieve_global;
pub(super) mod spam;
