//! Finds and repairs what consensus does not: damaged or old data, a wrong clock, and a quorum that is lost for good.

pub mod recover;
pub mod restore;
pub mod scrub;
pub(crate) mod sick;
