//! Records the messages that a client has sent by JMAP, as an SMTP session does with those that it accepts: `mailnode trace` begins with
//! that event.

use crate::accounts::Account;
use crate::delivery::listed;
use crate::replication::format::supports_if_known;
use crate::spam::SpamFilter;
use crate::trace::TraceEvent;
use cluster::Cluster;
use model::mailbox::MailboxCommand;
use model::mailbox::object::ObjectResult;
use model::mailbox::submission::Effect;
use model::queue::NewQueued;
use model::{Feature, Reply};

/// Makes a command record the account of the messages that it queues, by which the queue finds their submissions.
pub(super) async fn record_submitter(cluster: &Cluster, command: &mut MailboxCommand) {
    if let MailboxCommand::Submissions { changes, .. } = command
        && supports_if_known(cluster, Feature::SpamFilter).await
    {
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
        for (place, NewQueued { message: id, row, .. }) in self.0 {
            if results.get(place) != Some(&ObjectResult::Done) {
                continue;
            }
            if let Some(spam) = spam {
                let named = row.recipients.iter().filter(|to| to.original.is_none());
                spam.record_correspondents(owner.id, named.map(|to| to.address.clone()));
            }
            let (account, from, recipients) = (&owner.address, &row.sender, row.recipients.len());
            let to = listed(row.recipients.iter().map(|to| &to.address));
            let members = listed(row.recipients.iter().filter(|to| to.original.is_some()).map(|to| &to.address));
            let expanded = (!members.is_empty()).then_some(members);
            let waits_seconds = row.next_attempt_at.saturating_sub(row.accepted_at) / 1000;
            tracing::info!(
                %id, account, from, to, expanded, recipients, bytes = row.size, waits_seconds,
                "{}", TraceEvent::AcceptedViaJmap
            );
        }
    }
}
