//! The JMAP backend: runs requests of `protocols_jmap` on [`mail_mailbox`], with blobs, submission and push.
//! Never imports `imap` or `pop3`.
//!
//! Lists the kinds of JMAP work that a node runs for other nodes.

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
mod service;
mod shared_list;
mod shared_watch;
mod sharing;
mod state_watch;
mod store;
mod submitted;
mod upload;

pub use batch::exchange;
pub use service::{HostKeys, JmapOptions, JmapService};
pub use state_watch::StateWatch;
pub use upload::{Uploading, upload};

use batch::RunBatch;
use blob::HasBlob;
use blob_stream::ReadBlobs;
use calendar_list::ListCalendarSharers;
use contacts_export::ExportContacts;
use mail_core::delegation::Kinds;
use mail_flow::outbox::Outbox;
use mail_mailbox::Mailboxes;
use preferences::ReadPreferences;
use shared_list::{ListHints, ListSharers};
use sharing::ReadAccess;
use state_watch::ReadStates;

/// Serves the kinds of JMAP work until the result is dropped. A node without an HTTPS listener serves them too.
pub fn kinds(mailboxes: &Mailboxes, outbox: &Outbox) -> Kinds {
    let context = (mailboxes.clone(), outbox.clone());
    let mut kinds = Kinds::new(mailboxes.delegator());
    kinds.call::<RunBatch>(&context);
    kinds.call::<HasBlob>(&context);
    kinds.work::<ReadBlobs>(&context);
    kinds.work::<ExportContacts>(mailboxes);
    kinds.call::<ListSharers>(mailboxes);
    kinds.call::<ListHints>(mailboxes);
    kinds.call::<ListCalendarSharers>(mailboxes);
    kinds.call::<ReadAccess>(mailboxes);
    kinds.query::<ReadPreferences>();
    kinds.query::<ReadStates>();
    kinds
}
