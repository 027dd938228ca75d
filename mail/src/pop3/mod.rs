//! The POP3 backend: the maildrop of a session, read from [`crate::mailbox`]. Never imports `imap` or `jmap`.

mod imported_ids;
mod maildrop;

pub use maildrop::{Inbox, Octets};
