//! The command line of the `mailnode` binary. The running node is in `node_server`, imports and exports in `migration`.
// The layout of the future of a running node is nested deeper than the default allows.
#![recursion_limit = "256"]
#![forbid(unsafe_code)]

pub mod cli;
