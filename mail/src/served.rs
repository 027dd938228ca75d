//! The kinds of work on mailboxes that a node runs for other nodes.

use crate::delegation::Kinds;
use crate::mailbox::Mailboxes;

/// Serves them until the result is dropped.
pub fn kinds(mailboxes: &Mailboxes) -> Kinds {
    let mut kinds = Kinds::new(mailboxes.delegator());
    crate::dav::add_kinds(&mut kinds);
    crate::dav_service::add_kinds(&mut kinds, mailboxes);
    crate::imap::add_kinds(&mut kinds, mailboxes);
    crate::mailbox::add_kinds(&mut kinds, &mailboxes.proposer.cluster);
    crate::pop3::add_kinds(&mut kinds, mailboxes);
    crate::scripts::add_kinds(&mut kinds);
    crate::undelete::add_kinds(&mut kinds, &mailboxes.proposer.cluster);
    kinds
}
