//! The kinds of work on mailboxes that a node runs for other nodes.

use mail_core::delegation::Kinds;
use mail_mailbox::Mailboxes;

/// Serves them until the result is dropped.
pub fn kinds(mailboxes: &Mailboxes) -> Kinds {
    let mut kinds = Kinds::new(mailboxes.delegator());
    mail_flow::dav::add_kinds(&mut kinds);
    crate::dav_service::add_kinds(&mut kinds, mailboxes);
    crate::imap::add_kinds(&mut kinds, mailboxes);
    mail_mailbox::add_kinds(&mut kinds, &mailboxes.proposer.cluster);
    crate::pop3::add_kinds(&mut kinds, mailboxes);
    mail_flow::scripts::add_kinds(&mut kinds);
    mail_flow::undelete::add_kinds(&mut kinds, &mailboxes.proposer.cluster);
    kinds
}
