//! The kinds of JMAP work that a node runs for other nodes.

use super::batch::RunBatch;
use super::blob::HasBlob;
use super::blob_stream::ReadBlobs;
use super::calendar_list::{ListAllHints, ListCalendarSharers};
use super::contacts_export::{ExportBook, ExportContacts};
use super::preferences::ReadPreferences;
use super::shared_list::{ListHints, ListSharers};
use super::sharing::ReadAccess;
use super::state_watch::ReadStates;
use mail_core::delegation::Kinds;
use mail_flow::outbox::Outbox;
use mail_mailbox::mailbox::Mailboxes;

/// Serves them until the result is dropped. A node without an HTTPS listener serves them too.
pub fn kinds(mailboxes: &Mailboxes, outbox: &Outbox) -> Kinds {
    let context = (mailboxes.clone(), outbox.clone());
    let mut kinds = Kinds::new(mailboxes.delegator());
    kinds.call::<RunBatch>(&context);
    kinds.call::<HasBlob>(&context);
    kinds.work::<ReadBlobs>(&context);
    kinds.work::<ExportContacts>(mailboxes);
    kinds.work::<ExportBook>(mailboxes);
    kinds.call::<ListHints>(mailboxes);
    kinds.call::<ListSharers>(mailboxes);
    kinds.call::<ListAllHints>(mailboxes);
    kinds.call::<ListCalendarSharers>(mailboxes);
    kinds.call::<ReadAccess>(mailboxes);
    kinds.query::<ReadPreferences>();
    kinds.query::<ReadStates>();
    kinds
}
