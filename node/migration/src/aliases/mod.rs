//! aliases(5): reads such a file, and makes a node's aliases, forwardings and discarding routes agree with it.
//! A record of what each file has made keeps everything else from being changed.

mod apply;
mod file;
mod record;
mod renames;
mod rights;
mod sync;
mod targets;

pub use apply::{Addresses, Outcome, Wanted};
pub use file::{AliasEntry, AliasFile, Skipped, read};
pub use record::Record;
pub use renames::renamed;
pub use sync::{adopt, default_domain, sync};
