//! The Junk digest and the rescue of spam. Good mail can be filed as spam, and Junk expires. So before doubtful mail
//! may go, its owner gets a list of it, with a link that moves each message to the inbox and passes it on. Spam that
//! is withheld in the queue for the outside members of an alias is listed to the postmaster in the same way.
//!
//! What expiry and eviction must read is in [`mail_junk::spam::digest`]: the ledgers, and whether digests are on.

pub(crate) mod copy_claim;
mod doubt;
mod inert;
pub(crate) mod job;
mod letter;
mod link;
mod own_copy;
pub(crate) mod receipt;
mod release;
mod rescue;
mod rescued;
mod summary;
pub(crate) mod withheld_list;

pub use link::{named_account, named_email};
pub use release::{Release, allow_redirect, begin_release};
pub use rescue::Rescue;
