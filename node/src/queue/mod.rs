//! The edge of the mail queue (`mail::queue`): its actors, and mail to other servers.
//!
//! ```text
//! supervisor → shard → mail::queue → sender → route, sts → demand → idle, hosts → connection → conversation → sessions (counts for reports)
//! ```

mod backlog;
pub mod connection;
pub mod conversation;
pub mod demand;
pub mod dns;
mod dnssec;
pub mod hosts;
pub mod idle;
mod name_servers;
pub mod relay;
pub mod relay_fault;
pub mod route;
pub mod sender;
mod sessions;
pub mod shard;
pub mod sources;
pub mod sts;
pub mod supervisor;
mod tally;
mod tls_fault;
mod verifier;

pub use supervisor::Queue;
