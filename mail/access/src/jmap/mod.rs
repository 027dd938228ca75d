//! The JMAP backend: runs requests of `protocols::jmap` on [`mail_mailbox::mailbox`], with blobs, submission and push.
//! Never imports `imap` or `pop3`.

mod batch;
mod blob;
mod blob_stream;
mod calendar_list;
mod calendar_watch;
mod calendars;
mod contacts_export;
mod failed_paths;
mod masks;
mod preferences;
pub mod push;
mod request;
mod served;
mod service;
mod shared_list;
mod shared_watch;
mod sharing;
mod staging;
mod state_watch;
mod store;
mod submitted;
mod upload;

pub use batch::exchange;
pub use served::kinds;
pub use service::{HostKeys, JmapOptions, JmapService};
pub use state_watch::StateWatch;
pub use upload::{Uploading, upload};
