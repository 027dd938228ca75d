//! How many deliveries run at a time and how fast, for each destination and for this node.

pub mod destinations;
pub(super) mod exchanges;
pub mod pace;
pub(super) mod parked;
pub(super) mod places;
pub mod shares;
pub(super) mod slot;
pub(super) mod source;
