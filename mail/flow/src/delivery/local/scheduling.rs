//! Delivery's part in scheduling by mail: whose calendars a message may change, and the trace of what it did to each.

use crate::delivery::commit::unavailable;
use crate::delivery::listed;
use crate::delivery::plan::{Plan, Planned, accepted};
use crate::imip::{Calendars, Outcome, Recipient, Scheduling};
use crate::limits::dav::SCHEDULED_ACCOUNTS_MAX;
use crate::scripts::is_spam;
use futures::{FutureExt as _, StreamExt as _, TryStreamExt as _, stream};
use mail_core::TRACE;
use mail_core::accounts::Account;
use mail_core::metrics::Metrics;
use mail_core::trace::TraceEvent;
use model::mailbox::name::INBOX;
use model::{AccountId, BodyRef, GroupId, MessageId};
use protocols_smtp::Reply;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Changes calendars, and counts and traces the outcomes.
#[derive(Clone, Copy)]
pub struct Scheduler<'a> {
    pub calendars: &'a Arc<Calendars>,
    pub metrics: &'a Metrics,
}

impl Scheduler<'_> {
    /// Changes the calendars of the accounts whose plans keep the message.
    ///
    /// # Errors
    /// While the shard is unavailable, or a calendar cannot be changed for now.
    pub async fn schedule(
        &self,
        (shard, id): (GroupId, MessageId),
        message: &Arc<Scheduling>,
        accounts: Vec<Result<Recipient, (Account, Outcome)>>,
    ) -> Result<(), Reply> {
        let calendars = self.calendars;
        let mut asked = Vec::new();
        for account in accounts {
            let outcome = async move {
                match account {
                    Ok(keeper) => calendars.receive(message, &keeper).await.map(|it| (keeper.account.address, it)),
                    Err((account, outcome)) => Ok((account.address, outcome)),
                }
            };
            asked.push(outcome.boxed());
        }
        let outcomes = stream::iter(asked).buffered(SCHEDULED_ACCOUNTS_MAX).try_collect::<Vec<_>>().boxed().await;
        let outcomes = outcomes.map_err(|error| {
            tracing::info!(%id, shard = shard.0, %error, "scheduling message deferred");
            unavailable()
        })?;
        self.record_outcomes(id, &outcomes);
        Ok(())
    }

    /// If a message that is being sent answers an invitation, records the answer in its submitter's calendar.
    pub async fn follow_reply(&self, submitter: AccountId, id: MessageId, body: &BodyRef) {
        let outcome = self.calendars.follow_reply(submitter, id, body).await;
        self.record_outcomes(id, outcome.as_slice());
    }

    fn record_outcomes(&self, id: MessageId, outcomes: &[(String, Outcome)]) {
        let mut alike: BTreeMap<(bool, String), Vec<&str>> = BTreeMap::new();
        for (address, outcome) in outcomes {
            self.metrics.scheduling_messages.increment(outcome.name());
            alike.entry((outcome.is_change(), outcome.to_string())).or_default().push(address);
        }
        for ((is_change, reason), addresses) in alike {
            let event = if is_change { TraceEvent::CalendarChanged } else { TraceEvent::CalendarNotChanged };
            tracing::debug!(target: TRACE, %id, to = listed(addresses.iter()), reason, "{event}");
        }
    }
}

/// The account of these plans, with the folders that get its copies or why its calendar is left alone (I21). `None`
/// if the message is refused or deferred for it, which has a trace of its own.
pub fn keeper(shard: GroupId, plans: &[Planned<'_>]) -> Option<Result<Recipient, (Account, Outcome)>> {
    let first = accepted(plans).next()?.target;
    let (mut folders, mut addressed, mut otherwise) = (Vec::new(), Vec::new(), Outcome::NotKept);
    for Plan { target, sorted, .. } in accepted(plans).filter(|plan| !plan.target.is_archive_copy) {
        if is_spam(target) || target.is_junk {
            otherwise = Outcome::Junk;
            continue;
        }
        addressed.push(target.recipient.unquoted().to_lowercase());
        for copy in &sorted.copies {
            folders.push(if copy.is_missing { INBOX.to_owned() } else { copy.folder.clone() });
        }
    }
    let account = Account { id: first.account, shard, address: first.address.clone() };
    Some(if folders.is_empty() { Err((account, otherwise)) } else { Ok(Recipient { account, folders, addressed }) })
}
