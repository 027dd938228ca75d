//! The POP3 backend: the maildrop of a session, read from [`mail_mailbox`]. Never imports `imap` or `jmap`.

mod maildrop;
mod retrieval;

pub use maildrop::{Inbox, Octets, keep_pop3_ids, open_inbox};

use mail_core::delegation::Kinds;
use mail_mailbox::Mailboxes;

pub(crate) fn add_kinds(kinds: &mut Kinds, mailboxes: &Mailboxes) {
    kinds.query::<maildrop::List>();
    kinds.call::<retrieval::Retrieve>(mailboxes);
}
