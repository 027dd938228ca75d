//! The POP3 backend: the maildrop of a session, read from [`crate::mailbox`]. Never imports `imap` or `jmap`.

mod imported_ids;
mod maildrop;
mod retrieval;

pub use maildrop::{Inbox, Octets};

use crate::delegation::Kinds;
use crate::mailbox::Mailboxes;

pub(crate) fn add_kinds(kinds: &mut Kinds, mailboxes: &Mailboxes) {
    kinds.query::<maildrop::List>();
    kinds.call::<retrieval::Retrieve>(mailboxes);
}
