//! Background jobs that the leader of a group runs. Every node starts them; each acts only on the groups led here.

mod account_upgrade;
mod reaper;
pub mod snooze;

use crate::mailbox::Mailboxes;

/// Starts the jobs on mailboxes. They end when the last handle of `mailboxes` is dropped.
pub fn start(mailboxes: &Mailboxes) {
    let proposer = mailboxes.proposer();
    mailboxes.spawn(reaper::undo_abandoned(proposer.clone()));
    mailboxes.spawn(account_upgrade::run(proposer.clone()));
    mailboxes.spawn(snooze::run(proposer.clone()));
    mailboxes.spawn(reaper::resume(proposer.clone()));
}
