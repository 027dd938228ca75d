//! Delivery into mailboxes whose owners have scripts: asks them, and carries out what they decide. All copies of a message are one
//! entry of the shard; what scripts send is queued behind it, under ids that follow from the message, so that a delivery that is
//! tried again stores and sends nothing twice (I7, I8).

use super::filed::Chosen;
use super::owner_notice::vacation_failure;
use super::sending::{Sent, caused_by};
use super::{Delivery, unavailable};
use crate::accounts::Account;
use crate::limits::{ACCEPT_PATIENCE, FILED_INLINE_BYTES_MAX, VACATION_NOTICE_INTERVAL_MS};
use crate::optional::Step;
use crate::recipients::LocalTarget;
use crate::replication::format::{supports, supports_if_known};
use crate::replication::propose::propose_until;
use crate::replication::reading::read_until;
use crate::replication::rules::by_latest_rules;
use crate::scripts::failures::{self, Failure};
use crate::scripts::memory::{self, Entry};
use crate::scripts::{Arrival, Copy, Decision, Filters, Sorted, is_spam, refusal};
use crate::trace::TraceEvent;
use crate::{TRACE, ids};
use cluster::ReadView;
use cluster::runtime::blocking;
use faults::Fault;
use futures::FutureExt as _;
use model::limits::FOLDERS_PER_ACCOUNT_MAX;
use model::mailbox::name::{INBOX, check_new};
use model::mailbox::object::ObjectResult;
use model::mailbox::row::SpecialUse;
use model::mailbox::{FiledCopy, FilingRecipient, LocalRecipient, MailboxCommand};
use model::{AccountId, BodyRef, Feature, Flags, GroupId, OperationId, ReadError, Refusal, Reply as Applied};
use protocols::sieve::{NewMail, Origin, Purpose};
use protocols::smtp::Reply;
use protocols::smtp::received::return_path;
use std::fmt::Display;
use std::sync::Arc;

/// The place of the notice of a failed vacation response among what a message causes.
const VACATION_NOTICE: usize = usize::MAX - 1;
/// What that notice is remembered by; other keys are hashes.
const VACATION_NOTICE_KEY: [u8; 32] = [0; 32];

/// A delivery in one shard, as far as it is prepared.
struct Filing<'a> {
    delivery: &'a Delivery,
    filters: &'a Filters,
    shard: GroupId,
    arrival: &'a Arrival,
    /// The message's own, and those that scripts made.
    bodies: Vec<BodyRef>,
    /// Those whose mail is stored or discarded, with what their scripts send and remember.
    takers: Vec<Taker>,
}

struct Taker {
    target: LocalTarget,
    copies: Vec<FiledCopy>,
    chosen: Chosen,
    is_discarded: bool,
    sent: Vec<Sent>,
    seen: Vec<Entry>,
    failure: Option<Failure>,
    has_vacation_failed: bool,
}

impl Delivery {
    /// What the scripts of these accounts want; `None` when there are none.
    pub(super) async fn decide(
        &self,
        shard: GroupId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Option<Vec<Decision>>, Reply> {
        let Some(decisions) = self.run_scripts(shard, arrival, targets).await? else { return Ok(None) };
        if self.claim_ids((shard, arrival.id), targets, &decisions).boxed().await? {
            return self.run_scripts(shard, arrival, targets).await;
        }
        Ok(Some(decisions))
    }

    async fn run_scripts(
        &self,
        shard: GroupId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Option<Vec<Decision>>, Reply> {
        let Some(filters) = &self.filters else { return Ok(None) };
        if !supports(&self.cluster, Feature::Filing).await.map_err(|_| unavailable())? {
            return Ok(None);
        }
        let rows = self.rows(shard).await?;
        let (filters, bodies, now) = (Arc::clone(filters), self.cluster.bodies(), self.clock.now());
        let (arrival, targets) = (arrival.clone(), targets.to_vec());
        let decided = blocking(move || filters.decide((&rows, &bodies), &arrival, &targets, now));
        decided.await.unwrap_or_else(|error| Err(error.into())).map_err(|error| unread(&error))
    }

    /// Whether to try the message without asking for scripts first, which takes a round trip to the leader.
    pub(super) async fn expects_no_scripts(&self, targets: &[LocalTarget]) -> Result<bool, Reply> {
        let Some(filters) = &self.filters else { return Ok(false) };
        if !self.cluster.supports_stale(Feature::UnfilteredDelivery) {
            return Ok(false);
        }
        Ok(!filters.expects_scripts(targets).map_err(|error| unread(&error))?)
    }

    /// Delivers to mailboxes of one shard as decided; answers for every target in order.
    pub(super) async fn deliver_sorted(
        &self,
        (shard, operation): (GroupId, OperationId),
        arrival: &Arrival,
        targets: &[LocalTarget],
        decisions: Vec<Decision>,
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let Some(filters) = self.filters.as_deref() else { return Err(unavailable()) };
        let mut filing = Filing { delivery: self, filters, shard, arrival, bodies: Vec::new(), takers: Vec::new() };
        let mut results = Vec::with_capacity(targets.len());
        for (target, decision) in targets.iter().zip(decisions) {
            results.push(match decision {
                Decision::Refused(reply) => {
                    tracing::debug!(
                        target: TRACE, id = %arrival.id, to = target.address, "{}", TraceEvent::RejectedByScript
                    );
                    Err(reply)
                }
                Decision::AsAddressed => {
                    let (body, folder) =
                        (filing.keep_body(arrival.at(target).body.clone()).await?, target.folder.clone());
                    let copies = vec![FiledCopy { body, folder, flags: Flags::NONE, keywords: Vec::new() }];
                    filing.takers.push(Taker { copies, ..Taker::of(target) });
                    Ok(())
                }
                Decision::Sorted(sorted) => filing.add(target, *sorted).await.map(|taker| filing.takers.push(taker)),
            });
        }
        let mut stored = filing.carry_out(operation).await?.into_iter();
        // Each that was not refused before has an outcome, in the same order.
        for result in results.iter_mut().filter(|result| result.is_ok()) {
            *result = stored.next().unwrap_or_else(|| Err(unavailable()));
        }
        Ok(results)
    }

    pub(super) async fn change_in(&self, shard: GroupId, command: MailboxCommand) -> Result<Applied, Reply> {
        let Delivery { cluster, clock, .. } = self;
        let refused = |error| self.refusal(shard, &error);
        let command = by_latest_rules(cluster, command).await.map_err(refused)?;
        propose_until(cluster, shard, ids::operation(clock.now()), command, ACCEPT_PATIENCE).await.map_err(refused)
    }

    pub(super) async fn rows(&self, shard: GroupId) -> Result<ReadView, Reply> {
        read_until(&self.cluster, shard, ACCEPT_PATIENCE).await.map_err(|_| unavailable())
    }
}

impl Filing<'_> {
    /// Prepares what a script decided for one mailbox.
    async fn add(&mut self, target: &LocalTarget, sorted: Sorted) -> Result<Taker, Reply> {
        let Sorted { mut copies, redirects, mails, seen, failure, script, has_vacation_failed } = sorted;
        let mut taker = Taker { seen, failure, has_vacation_failed, ..Taker::of(target) };
        let arrival = self.arrival.at(target);
        let received = self.keep_body(arrival.body.clone()).await?;
        let made_by = (arrival.id, self.delivery.clock.now());
        // RFC 5228 section 2.10.6: what a script cannot do loses no mail.
        let fail = |taker: &mut Taker, origin: Origin, text: String| {
            let error = origin.error(text);
            failures::report(arrival.id, target.account, &error);
            taker.failure = taker.failure.take().or_else(|| script.as_ref()?.failure(&error, made_by));
        };
        let fallback = target.folder.as_deref().filter(|_| is_spam(target)).unwrap_or(INBOX);
        for redirect in redirects {
            let (origin, to) = (redirect.origin, redirect.address.clone());
            match Sent::redirect(self.delivery, self.filters, &arrival, target, redirect).await {
                Ok(sent) if is_spam(target) && sent.leads_outside() => {
                    let alias = &target.address;
                    tracing::info!(id = %arrival.id, alias, "{}", TraceEvent::JunkNotForwarded);
                    if copies.is_empty() {
                        copies.push(Copy::of(fallback));
                    }
                }
                Ok(sent) => taker.sent.push(sent),
                Err(reply) if reply.is_permanent() => {
                    fail(&mut taker, origin, format!("cannot redirect the message to {to}: {reply}"));
                    if copies.is_empty() {
                        copies.push(Copy::of(fallback));
                    }
                }
                Err(reply) => return Err(reply),
            }
        }
        let is_rejected = mails.iter().any(|(mail, _)| mail.purpose == Purpose::Rejection);
        if is_rejected {
            tracing::debug!(target: TRACE, id = %arrival.id, to = target.address, "{}", TraceEvent::RejectedByScript);
        }
        taker.is_discarded = copies.is_empty() && taker.sent.is_empty() && !is_rejected;
        let mut chosen = Vec::new();
        for copy in copies {
            let body = match &copy.edited {
                None => received,
                Some(edited) => {
                    let body = self.delivery.edited(&arrival, edited).await.map_err(|error| unread(&error))?;
                    self.keep_body(body).await?
                }
            };
            let (folder, mut is_missing) = (copy.folder.clone(), copy.is_missing);
            let not_created = |origin, text| {
                is_missing = true;
                fail(&mut taker, origin, text);
            };
            let filed = self.copy(target, copy, body, not_created).await?;
            taker.copies.push(filed);
            chosen.push((folder, is_missing));
        }
        taker.chosen = Some(chosen);
        for (mail, copy) in mails {
            if !self.may_send(target.account, &mail).await? {
                continue;
            }
            match Sent::mail(self.delivery, self.filters, target.account, &mail).await {
                Ok(sent) => taker.sent.push(sent),
                Err(reply) if !reply.is_permanent() => return Err(reply),
                Err(_) if mail.purpose == Purpose::Rejection => return Err(refusal("")),
                Err(reply) if mail.purpose == Purpose::Notification => {
                    fail(&mut taker, mail.origin, format!("cannot send the notification: {reply}"));
                    continue;
                }
                // Not the script's fault: the sender is an address of a local domain that takes no mail, as those of printers.
                Err(reply) => {
                    tracing::info!(id = %arrival.id, account = target.address, %reply, "vacation response not sent");
                    continue;
                }
            }
            if let Some(copy) = copy {
                let body = self.delivery.written(mail.content).await.map_err(|error| unread(&error))?;
                let body = self.keep_body(body).await?;
                let filed = self.copy(target, copy, body, |origin, text| fail(&mut taker, origin, text)).await?;
                taker.copies.push(filed);
            }
        }
        Ok(taker)
    }

    /// Adds a body to the entry, once, and returns its index there.
    async fn keep_body(&mut self, mut body: BodyRef) -> Result<u16, Reply> {
        let index = self.bodies.iter().position(|kept| kept.hash == body.hash).unwrap_or(self.bodies.len());
        if index == self.bodies.len() {
            let inline = self.bodies.iter().chain([&body]).filter_map(|body| body.inline.as_ref());
            if inline.map(|bytes| bytes.len()).sum::<usize>() > FILED_INLINE_BYTES_MAX {
                body = self.delivery.as_file(body).await.map_err(|error| unread(&error))?;
            }
            self.bodies.push(body);
        }
        u16::try_from(index).map_err(|error| unread(&error))
    }

    /// A copy for the entry. A folder that it needs and that cannot be made is the inbox.
    async fn copy(
        &self,
        target: &LocalTarget,
        copy: Copy,
        body: u16,
        fail: impl FnOnce(Origin, String),
    ) -> Result<FiledCopy, Reply> {
        let Copy { folder, create, role, flags, keywords, .. } = copy;
        let folder = if faults::planted(Fault::FiledInInbox) { INBOX.to_owned() } else { folder };
        if let Some(origin) = create
            && let Some(reason) = self.create_folder(target, &folder, role).await?
        {
            fail(origin, format!("folder {folder:?} cannot be created: {reason}; the message was stored in the inbox"));
        }
        Ok(FiledCopy { body, folder: Some(folder), flags, keywords })
    }

    /// Returns the reason if the folder is refused.
    async fn create_folder(
        &self,
        target: &LocalTarget,
        name: &str,
        mut role: Option<SpecialUse>,
    ) -> Result<Option<String>, Reply> {
        if let Err(reason) = check_new(name) {
            return Ok(Some(reason.to_string()));
        }
        let account = Account { id: target.account, shard: self.shard, address: target.address.clone() };
        let (cluster, now) = (&self.delivery.cluster, self.delivery.clock.now());
        let made = account.make(cluster, ids::operation(now), ACCEPT_PATIENCE).await;
        made.map_err(|error| self.delivery.refusal(self.shard, &error))?;
        if let Some(feature) = role.and_then(SpecialUse::feature)
            && !supports_if_known(cluster, feature).await
        {
            role = None;
        }
        let create =
            |special_use| MailboxCommand::CreateFolder { account: account.id, name: name.to_owned(), special_use };
        let mut created = self.change(create(role)).await?;
        // Another folder has taken the role since the script ran.
        if role.is_some() && matches!(created, Applied::Refused(Refusal::Cannot)) {
            created = self.change(create(None)).await?;
        }
        Ok(match created {
            Applied::Refused(Refusal::Limit) => {
                Some(format!("an account is limited to {FOLDERS_PER_ACCOUNT_MAX} folders"))
            }
            Applied::Refused(refusal) if refusal != Refusal::Exists => Some("the name is not allowed".to_owned()),
            _ => None,
        })
    }

    /// Whether a message that a script wrote may go: an answer goes to each sender once within its time (RFC 5230 section 4.2).
    async fn may_send(&self, account: AccountId, mail: &NewMail) -> Result<bool, Reply> {
        match mail.purpose {
            Purpose::Notification | Purpose::Rejection | Purpose::Vacation { seconds: 0, .. } => Ok(true),
            Purpose::Vacation { key, seconds } => {
                let until = self.delivery.clock.now().saturating_add(seconds.saturating_mul(1000));
                self.remember(account, &Entry { key, until }).await
            }
        }
    }

    /// Remembers an entry; false when another message is remembered by it.
    async fn remember(&self, account: AccountId, entry: &Entry) -> Result<bool, Reply> {
        let made_by = (self.arrival.id, self.delivery.clock.now());
        let (rows, entry) = (self.delivery.rows(self.shard).await?, entry.clone());
        let look = blocking(move || match memory::is_known(&rows, account, &entry.key, made_by)? {
            true => Ok(None),
            false => memory::remember(&rows, account, &entry, made_by).map(Some),
        });
        let looked = look.await.map_err(|error| unread(&error))?;
        let Some(changes) = looked.map_err(|error: ReadError| unread(&error))? else { return Ok(false) };
        match self.change(MailboxCommand::Objects { account, changes }).await? {
            // Another delivery was first, or the account remembers as much as it can.
            Applied::Objects { results, .. } => Ok(results.last() == Some(&ObjectResult::Done)),
            _ => Ok(false),
        }
    }

    /// Shows the owner why a script failed. The message is delivered whether or not this succeeds.
    async fn note(&self, account: AccountId, failure: &Failure) {
        let Ok(rows) = self.delivery.rows(self.shard).await else { return };
        let failure = failure.clone();
        // One that cannot be read now is noted with a later message.
        let Ok(Ok(Some(changes))) = blocking(move || failures::remember(&rows, account, &failure)).await else {
            return;
        };
        if let Err(reply) = self.change(MailboxCommand::Objects { account, changes }).await {
            tracing::warn!(%reply, "failed to record a Sieve script error");
        }
    }

    /// The vacation response of JMAP has no script to record a failure at, so its owner gets a mail. No script runs for that.
    async fn notify_of_vacation_failure(&self, target: &LocalTarget) -> Result<(), Reply> {
        let (account, cause, now) = (target.account, self.arrival.id, self.delivery.clock.now());
        let entry = Entry { key: VACATION_NOTICE_KEY, until: now.saturating_add(VACATION_NOTICE_INTERVAL_MS) };
        if !self.remember(account, &entry).await? {
            return Ok(());
        }
        let message = caused_by(cause, account, VACATION_NOTICE);
        let text = return_path(None) + &vacation_failure(&target.address, cause, (message, now));
        let body = self.delivery.written(text.into_bytes()).await.map_err(|error| unread(&error))?;
        let recipients = vec![LocalRecipient { account, folder: None }];
        self.change(MailboxCommand::Deliver { message, body, recipients }).await.map(drop)
    }

    async fn change(&self, command: MailboxCommand) -> Result<Applied, Reply> {
        self.delivery.change_in(self.shard, command).await
    }

    /// Stores all copies in one entry, then sends and remembers; answers for every taker in order.
    async fn carry_out(mut self, operation: OperationId) -> Result<Vec<Result<(), Reply>>, Reply> {
        if self.takers.is_empty() {
            return Ok(Vec::new());
        }
        let recipients = self
            .takers
            .iter_mut()
            .map(|taker| FilingRecipient { account: taker.target.account, copies: std::mem::take(&mut taker.copies) });
        let (message, recipients) = (self.arrival.id, recipients.collect());
        let command = MailboxCommand::File { message, bodies: std::mem::take(&mut self.bodies), recipients };
        let targets: Vec<LocalTarget> = self.takers.iter().map(|taker| taker.target.clone()).collect();
        let chosen: Vec<Chosen> = self.takers.iter_mut().map(|taker| taker.chosen.take()).collect();
        let results = self.delivery.deliver_by((self.shard, operation), message, command, &targets, &chosen).await?;
        for (taker, _) in self.takers.iter().zip(&results).filter(|(_, result)| result.is_ok()) {
            if taker.is_discarded {
                let from = self.arrival.mail.sender.as_ref().map(ToString::to_string).unwrap_or_default();
                tracing::info!(id = %message, from, to = taker.target.address, "{}", TraceEvent::DiscardedByScript);
            }
            self.delivery.send(self.arrival, taker.target.account, &taker.sent).await?;
            for entry in &taker.seen {
                if let Err(reply) =
                    self.delivery.remember_id((self.shard, message), taker.target.account, entry.clone()).await
                {
                    Step::Script.report_failure(message, reply);
                }
            }
            if taker.has_vacation_failed
                && let Err(reply) = self.notify_of_vacation_failure(&taker.target).await
            {
                tracing::warn!(id = %message, %reply, "failed to notify the owner of a failed vacation response");
            }
            if let Some(failure) = &taker.failure {
                self.note(taker.target.account, failure).await;
            }
        }
        Ok(results)
    }
}

impl Taker {
    fn of(target: &LocalTarget) -> Taker {
        let target = target.clone();
        Taker {
            target,
            copies: Vec::new(),
            chosen: None,
            is_discarded: false,
            sent: Vec::new(),
            seen: Vec::new(),
            failure: None,
            has_vacation_failed: false,
        }
    }
}

impl Copy {
    fn of(folder: &str) -> Copy {
        Copy {
            folder: folder.to_owned(),
            create: None,
            role: None,
            is_missing: false,
            flags: Flags::NONE,
            keywords: Vec::new(),
            edited: None,
        }
    }
}

/// The reply when a script cannot be run, or what it wrote cannot be kept.
pub(super) fn unread(error: &dyn Display) -> Reply {
    tracing::error!(%error, "failed to filter a message");
    unavailable()
}
