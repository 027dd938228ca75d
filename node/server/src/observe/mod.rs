//! Logs and message traces, and the bounded on-disk journal that stores traces and received reports.

pub mod clock;
pub(crate) mod journal;
mod log_batching;
mod log_filter;
pub mod logging;
pub(crate) mod trace;
