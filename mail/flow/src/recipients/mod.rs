//! Resolves envelope addresses against the directory: who may use a sender address, and where a recipient leads.
//! Used by delivery, Sieve and the queue; imports none of them.

mod archive;
mod fanout;
mod handovers;
mod lists;
mod loops;
pub mod machine;
mod membership;
mod own;
mod policy;
mod routed;
mod srs;
mod targets;

pub use archive::{ARCHIVE_COPY, is_archive_copy};
pub use fanout::{Fanout, FanoutLimit, LIST_TOO_LARGE};
pub use handovers::WITHHELD;
pub(crate) use lists::admits;
pub use lists::{Sender, without_closed_lists};
pub use loops::{end_loops, forwarding_marks};
pub use policy::Policy;
pub use routed::DOUBLE_BOUNCE;
pub use srs::{outgoing_sender, rewriting_domain};
pub use targets::{JUNK, LocalTarget, Resolved, as_addressed, as_written, local_targets, members};
