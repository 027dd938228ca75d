//! The edge of the mail queue (`mail_flow::queue`): its actors, and mail to other servers.
//!
//! ```text
//! supervisor → shard → mail_flow::queue → sender → route, sts → tls_policy → idle, hosts → connection → smtp_client → sessions (counts for reports)
//! ```

mod backlog;
pub mod connection;
mod deferrals;
pub mod hosts;
pub mod idle;
pub mod logins;
pub mod probe;
mod refusals;
pub mod route;
pub mod sender;
mod sessions;
pub mod smtp_client;
pub mod sources;
pub mod sts;
pub mod supervisor;
mod tally;
mod tls_fault;
pub mod tls_policy;
mod verifier;

pub use supervisor::Queue;
