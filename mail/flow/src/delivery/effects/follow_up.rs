//! What scripts cause besides copies: the messages that they write, what they remember, and notes of their failures.

use super::Effects;
use crate::delivery::commit::{create_folder, notify_owner, vacation_failure, written};
use crate::delivery::plan::entries::OwnCopy;
use crate::delivery::plan::record::{self, id_of_mail};
use crate::delivery::plan::{Plan, Planned, accepted};
use crate::limits::VACATION_NOTICE_INTERVAL_MS;
use crate::recipients::LocalTarget;
use crate::scripts::failures::{self, Failure};
use crate::scripts::memory::{self, Entry, Query, Recall};
use crate::scripts::{Copy, refusal};
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_core::optional::Step;
use mail_core::trace::TraceEvent;
use model::mailbox::MailboxCommand;
use model::mailbox::object::ObjectResult;
use model::{AccountId, MessageId, Reply as Applied};
use protocols_sieve::{NewMail, Purpose};
use protocols_smtp::Reply;
use std::collections::BTreeSet;

/// What the notice of a failed vacation response is remembered by; other keys are hashes.
const VACATION_NOTICE_KEY: [u8; 32] = [0; 32];

impl Effects<'_> {
    /// A folder that a copy needs and that cannot be made is the inbox.
    pub async fn make_folder(&self, plan: &mut Plan<'_>, copy: &mut Copy) -> Result<(), Reply> {
        let Some(origin) = copy.create else { return Ok(()) };
        let account = Account { id: plan.target.account, shard: self.shard, address: plan.target.address.clone() };
        let folder = &copy.folder;
        if let Some(reason) = create_folder(self.shards, &account, folder, copy.role).await? {
            let text = format!("folder {folder:?} cannot be created: {reason}; the message was stored in the inbox");
            plan.fail(&origin.error(text), (self.arrival.id, self.shards.clock.now()));
            copy.is_missing = true;
        }
        Ok(())
    }

    /// Adds what the scripts have written to what the plan sends, and returns the owner's copies of it. `known` has
    /// what other recipients in the account send already.
    pub async fn prepare_mails(
        &self,
        plan: &mut Plan<'_>,
        known: &mut BTreeSet<MessageId>,
    ) -> Result<Vec<OwnCopy>, Reply> {
        let cause = self.arrival.id;
        let target = plan.target;
        let mut copies = Vec::new();
        for (number, (mail, copy)) in std::mem::take(&mut plan.sorted.mails).into_iter().enumerate() {
            let id = id_of_mail(cause, target, (number, &mail));
            if known.contains(&id) || !self.may_send(target.account, &mail).await? {
                continue;
            }
            let record = self.arrival.recorded_as.map(|cause| record::of_mail(cause, target, (number, &mail)));
            match self.write((id, record), target.account, &mail).await {
                Ok(sent) => plan.sent.push((id, Some(sent.into()))),
                Err(reply) if !reply.is_permanent() => return Err(reply),
                Err(_) if mail.purpose == Purpose::Rejection => return Err(refusal("")),
                Err(reply) if mail.purpose == Purpose::Notification => {
                    let error = mail.origin.error(format!("cannot send the notification: {reply}"));
                    plan.fail(&error, (cause, self.shards.clock.now()));
                    continue;
                }
                // Not the script's fault: the sender is an address of a local domain that takes no mail, as a printer's.
                Err(reply) => {
                    tracing::info!(id = %cause, account = target.address, %reply, "vacation response not sent");
                    continue;
                }
            }
            known.insert(id);
            if let Some(mut copy) = copy {
                self.make_folder(plan, &mut copy).await?;
                let record = self.arrival.recorded_as.map(|cause| record::of_own_copy(cause, target, (number, &mail)));
                let body = written(&self.shards.cluster, mail.content).await?;
                copies.push(OwnCopy { record, copy: (body, copy) });
            }
        }
        Ok(copies)
    }

    /// Sends and remembers for the recipients in an account, once the copies are stored.
    pub async fn follow_up(&self, plans: &[Planned<'_>]) -> Result<(), Reply> {
        let mut queued = BTreeSet::new();
        for plan in accepted(plans) {
            self.send(plan.target, &plan.sent, &mut queued).await?;
            self.conclude(plan).await;
        }
        Ok(())
    }

    /// Logs, remembers and notifies for one recipient.
    async fn conclude(&self, plan: &Plan<'_>) {
        let Plan { target, sorted, is_discarded, .. } = plan;
        let id = self.arrival.id;
        if *is_discarded {
            let from = self.arrival.mail.sender_text();
            let (to, recipient) = (&target.address, target.other_recipient());
            tracing::info!(%id, from, to, recipient, "{}", TraceEvent::DiscardedByScript);
        }
        for entry in &sorted.seen {
            if let Err(reply) = self.remember_id(target.account, *entry).await {
                Step::Script.report_failure(id, reply);
            }
        }
        if sorted.has_vacation_failed
            && let Err(reply) = self.notify_of_vacation_failure(target).await
        {
            tracing::warn!(%id, %reply, "failed to notify the owner of a failed vacation response");
        }
        if let Some(failure) = &sorted.failure {
            self.note(target.account, failure).await;
        }
    }

    /// Whether a message that a script wrote may go: an answer goes to each sender once within its time (RFC 5230 section 4.2).
    async fn may_send(&self, account: AccountId, mail: &NewMail) -> Result<bool, Reply> {
        match mail.purpose {
            Purpose::Notification | Purpose::Rejection | Purpose::Vacation { seconds: 0, .. } => Ok(true),
            Purpose::Vacation { key, seconds } => self.remember(account, Entry::new(key, seconds)).await,
        }
    }

    /// Remembers an entry; false when another message is remembered by it.
    async fn remember(&self, account: AccountId, entry: Entry) -> Result<bool, Reply> {
        let query = Query::new(self.arrival.id, &*self.shards.clock);
        let look = self.shards.read(self.shard, move |rows| match memory::recall(rows, account, &entry, query)? {
            Recall::Known | Recall::Doubtful => Ok(None),
            Recall::Unknown => memory::remember(rows, account, &entry, query).map(Some),
        });

        let Some(changes) = look.await? else { return Ok(false) };
        match self.shards.change_in(self.shard, MailboxCommand::Objects { account, changes }).await? {
            // Another delivery was first, or the account remembers as much as it can.
            Applied::Objects { results, .. } => Ok(results.last() == Some(&ObjectResult::Done)),
            _ => Ok(false),
        }
    }

    /// Shows the owner why a script failed. The message is delivered whether or not this succeeds.
    async fn note(&self, account: AccountId, failure: &Failure) {
        let Ok(rows) = self.shards.rows(self.shard).await else { return };
        let failure = failure.clone();
        // One that cannot be read now is noted with a later message.
        let Ok(Ok(Some(changes))) = blocking(move || failures::remember(&rows, account, &failure)).await else {
            return;
        };
        if let Err(reply) = self.shards.change_in(self.shard, MailboxCommand::Objects { account, changes }).await {
            tracing::warn!(%reply, "failed to record a Sieve script error");
        }
    }

    /// The vacation response of JMAP has no script to record a failure at, so its owner gets a mail. No script runs for that.
    async fn notify_of_vacation_failure(&self, target: &LocalTarget) -> Result<(), Reply> {
        let (account, cause, now) = (target.account, self.arrival.id, self.shards.clock.now());
        let entry = Entry { key: VACATION_NOTICE_KEY, lifetime_ms: VACATION_NOTICE_INTERVAL_MS };
        if !self.remember(account, entry).await? {
            return Ok(());
        }
        let root = self.arrival.recorded_as.map_or(cause, |record| record.root);
        let [message, record] = [cause, root].map(|id| id_of_vacation_notice(id, account));
        let text = vacation_failure(&target.address, cause, (message, now));
        notify_owner(self.shards, (self.shard, account), record, text).await
    }
}

/// The id of the owner's notice of a failed vacation response. Shards remember it, so it never changes.
fn id_of_vacation_notice(cause: MessageId, account: AccountId) -> MessageId {
    let name = [&cause.0[..], &account.0.to_be_bytes(), &(u64::MAX - 1).to_be_bytes()].concat();
    record::hashed_id(cause.millis(), &name)
}
