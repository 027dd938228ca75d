//! What a node knows of its own state and of its peers', and what it reports of that. Nothing here acts on it.

pub(crate) mod disk;
pub(crate) mod fitness;
pub(crate) mod held_growth;
pub mod history;
pub(crate) mod leaderless;
pub(crate) mod links;
pub(crate) mod load;
pub mod metrics;
pub(crate) mod peer_liveness;
pub(crate) mod quorum;
pub(crate) mod report;
pub mod status;
