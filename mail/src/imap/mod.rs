//! The IMAP backend: answers the requests of the protocol machine (`protocols::imap::store`) from [`crate::mailbox`].
//! Never imports `jmap` or `pop3`.

mod account_watch;
mod catenate;
mod copying;
mod cross_account_copy;
mod fetch;
mod fetch_output;
mod metadata_changes;
mod search;
mod search_prefilter;
mod seen;
mod session;
mod shared_watch;
mod sharing;
mod sort_thread;
mod staleness;
mod url_auth;
pub mod views;

pub use fetch::FetchRun;
pub use fetch_output::Piece;
pub use session::{Identities, MailboxSession, News};
