//! Mail on its way: the queue, routes, traces and reports.

pub(super) mod dns_lists;
pub(super) mod queue;
pub(super) mod reports;
pub(super) mod routing;
pub(super) mod trace;
