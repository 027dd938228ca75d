//! Tasks that follow the directory for as long as the node runs, and act on what it says about this node and its logins.

pub mod node_state;
pub mod replication_progress;
pub mod revocation;
