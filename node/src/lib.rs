//! The command line of the `mailnode` binary, with imports and exports. The running node is in `node_server`.
#![forbid(unsafe_code)]

pub mod cli;
pub mod migration;
