//! What daily reports to other domains are made of (RFC 8460, RFC 9990): each node's counts, the schedule, and the
//! destinations. `daily` sends them.

mod counts;
mod daily;
pub(crate) mod destinations;
mod peer_query;
pub mod schedule;
mod tables;

pub use counts::Counts;
pub use daily::{ReportPoster, Reporter};
pub use peer_query::Question;
pub use tables::{Day, Messages, Table};
