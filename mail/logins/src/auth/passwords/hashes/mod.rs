//! What is stored of a password: our own hashes and keys, and the hashes of other servers.

pub(super) mod derive;
pub mod foreign;
pub(super) mod replacement;
pub(super) mod scram;
pub(super) mod sha1;
