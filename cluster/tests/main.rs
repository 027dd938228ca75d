//! Nodes of `cluster` through its public interface, on real disks and sockets.

mod common;
mod kill;
mod lost_bodies;
mod members;
mod one_node;
mod recovery;
mod witness_bodies;
