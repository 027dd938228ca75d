//! The IMAP backend: answers the requests of the protocol machine (`protocols_imap::store`) from [`mail_mailbox`].
//! Never imports `jmap` or `pop3`.

mod account_watch;
mod catenate;
mod copying;
mod cross_account_copy;
mod fetch;
mod fetch_output;
mod fetch_run;
mod fetch_stream;
mod metadata_changes;
mod reading;
mod reads;
mod search;
#[cfg(test)]
mod seen_tests;
mod session;
mod shared_watch;
mod sharing;
mod sort_thread;
mod staleness;
mod url_auth;
pub mod views;

pub use fetch_output::Piece;
pub use fetch_run::FetchRun;
pub use session::{Identities, MailboxSession, News};

use mail_core::delegation::Kinds;
use mail_mailbox::Mailboxes;

/// Serves the reads of IMAP sessions on other nodes.
pub(crate) fn add_kinds(kinds: &mut Kinds, mailboxes: &Mailboxes) {
    reads::add_kinds(kinds, mailboxes);
    reading::serve::<cross_account_copy::Originals>(kinds, mailboxes);
    reading::serve::<shared_watch::SharedCounts>(kinds, mailboxes);
    reading::serve::<sharing::SharedWith>(kinds, mailboxes);
    reading::serve::<url_auth::UrlKey>(kinds, mailboxes);
    reading::serve::<url_auth::UrlKeyIds>(kinds, mailboxes);
    kinds.call::<search::Search>(mailboxes);
    kinds.call::<sort_thread::Sort>(mailboxes);
    kinds.work::<catenate::ReadPart>(mailboxes);
    kinds.work::<fetch_stream::Fetch>(mailboxes);
}
