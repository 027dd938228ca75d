//! Which replicas exist: those on this node, those that the directory wants, and the plan from one to the other.

pub(crate) mod compaction;
mod directory;
pub mod exclusion;
pub(crate) mod identity;
mod local;
mod planner;
#[cfg(test)]
mod planner_tests;
mod shares;
mod voters;

pub use directory::{DesiredGroup, Directory, DirectoryRows};
pub use local::LocalReplicas;
pub use planner::{PlacementInput, SHARD_REPLICAS, Step, forecast, plan, waiting_for_room};
pub use shares::{Usage, lacks_room};
pub use voters::voters;
