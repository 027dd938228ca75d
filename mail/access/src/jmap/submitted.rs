//! Records the messages that a client has sent by JMAP, as an SMTP session does with those that it accepts: `mailnode trace` begins with
//! that event.

use mail_core::accounts::Account;
use mail_core::trace::TraceEvent;
use mail_flow::outbox::record_queued;
use mail_junk::spam::SpamFilter;
use model::Reply;
use model::mailbox::MailboxCommand;
use model::mailbox::object::ObjectResult;
use model::mailbox::submission::Effect;
use model::queue::NewQueued;

/// Makes a command record the account of the messages that it queues, by which the queue finds their submissions.
pub(super) fn record_submitter(command: &mut MailboxCommand) {
    if let MailboxCommand::Submissions { changes, .. } = command {
        for change in &mut changes.changes {
            if let Effect::Send(new) = &mut change.effect {
                change.effect = Effect::SendFrom(std::mem::take(new));
            }
        }
    }
}

/// The messages of a command by the place of their submission in it.
pub(super) struct Submitted(Vec<(usize, NewQueued)>);

impl Submitted {
    /// Those that a command would queue.
    pub(super) fn of(command: &MailboxCommand) -> Submitted {
        let MailboxCommand::Submissions { changes, .. } = command else { return Submitted(Vec::new()) };
        let sent = changes.changes.iter().enumerate().filter_map(|(place, change)| match &change.effect {
            Effect::Send(new) | Effect::SendFrom(new) => Some(new.iter().map(move |new| (place, new.clone()))),
            Effect::Nothing | Effect::Cancel(_) => None,
        });
        Submitted(sent.flatten().collect())
    }

    /// Records those that the reply says were queued, and their recipients as correspondents.
    pub(super) fn record(self, owner: &Account, reply: &Reply, spam: Option<&SpamFilter>) {
        let Reply::Objects { results, .. } = reply else { return };
        for (place, new) in self.0 {
            if results.get(place) == Some(&ObjectResult::Done) {
                record_queued(owner, &new, spam, TraceEvent::AcceptedViaJmap);
            }
        }
    }
}
