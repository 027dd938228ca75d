//! Every limit of this crate (I9), each with its reason, in one file per subject.

mod abandoned;
mod bodies;
mod certificates;
mod clocks;
mod consensus;
mod groups;
mod health;
mod jobs;
mod members;
mod routing;
mod scrub;
mod transport;

pub use abandoned::*;
pub use bodies::*;
pub use certificates::*;
pub use clocks::*;
pub use consensus::*;
pub use groups::*;
pub use health::*;
pub use jobs::*;
pub use members::*;
pub use routing::*;
pub use scrub::*;
pub use transport::*;

const DAY_SECONDS: u64 = 24 * 3600;
