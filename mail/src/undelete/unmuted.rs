//! Mail that is put back loses `$muted`, since its owner may have unmuted the thread meanwhile. A retained item returns
//! with all its keywords, so this takes an entry of its own.

use crate::accounts::{Account, Proposer};
use model::limits::EMAILS_PER_ENTRY_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges, FlagPatch, Patch};
use model::mailbox::muting::{MUTED, mutes};
use model::mailbox::retained::{Item, Retained};
use protocols::imap::store::StoreError;

/// The changes that take the keyword from those of the `items` that have it.
pub(super) fn changes(items: &[Retained]) -> Vec<EmailChange> {
    let muted = items.iter().filter_map(|retained| match &retained.item {
        Item::Message { row, keywords, .. } if keywords.iter().any(|name| mutes(name)) => Some(EmailId::of(&row.hash)),
        _ => None,
    });
    let unmute = |id: EmailId| {
        let keywords = Patch::Change { add: Vec::new(), remove: vec![MUTED.to_owned()] };
        EmailChange::Update { id, mailboxes: Patch::default(), flags: FlagPatch::default(), keywords }
    };
    muted.map(unmute).collect()
}

/// Makes the `changes`, once the items are back.
pub(super) async fn write(proposer: &Proposer, owner: &Account, changes: &[EmailChange]) -> Result<(), StoreError> {
    for changes in changes.chunks(EMAILS_PER_ENTRY_MAX) {
        let changes = EmailChanges { if_in_state: None, changes: changes.to_vec() };
        proposer.carry_out(owner, proposer.operation(), MailboxCommand::Emails { account: owner.id, changes }).await?;
    }
    Ok(())
}
