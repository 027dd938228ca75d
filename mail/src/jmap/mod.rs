//! The JMAP backend: runs requests of `protocols::jmap` on [`crate::mailbox`], with blobs, submission and push.
//! Never imports `imap` or `pop3`.

mod blob;
mod failed_paths;
mod outbox;
mod preferences;
pub mod push;
mod request;
mod service;
mod shared_watch;
mod sharing;
mod staging;
mod state_watch;
mod store;
mod submitted;
mod upload;

pub use outbox::Outbox;
pub use service::{HostKeys, JmapOptions, JmapService};
pub use state_watch::StateWatch;
pub use upload::Uploading;
