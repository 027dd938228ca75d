//! Delivery into mailboxes whose owners have scripts: asks them, and carries out what they decide. All copies of a message are one
//! entry of the shard; what scripts send is queued behind it, under ids that follow from the message, so that a delivery that is
//! tried again stores and sends nothing twice (I7, I8).

use super::sending::Sent;
use super::{Delivery, LocalTarget, unavailable};
use crate::accounts::Account;
use crate::ids;
use crate::limits::{ACCEPT_PATIENCE, FORMAT_OF_FILING, FORMAT_OF_UNFILTERED};
use crate::propose::propose_until;
use crate::reading::read_until;
use crate::rules::by_latest_rules;
use crate::scripts::failures::{self, Failure};
use crate::scripts::memory::{self, Entry};
use crate::scripts::{Arrival, Copy, Decision, Filters, Sorted};
use cluster::ReadView;
use cluster::runtime::blocking;
use faults::Fault;
use model::mailbox::name::INBOX;
use model::mailbox::object::ObjectResult;
use model::mailbox::{FiledCopy, FilingRecipient, MailboxCommand};
use model::{AccountId, BodyRef, Flags, GroupId, OperationId, ReadError, Reply as Applied};
use protocols::sieve::{NewMail, Purpose};
use protocols::smtp::Reply;
use std::fmt::Display;
use std::sync::Arc;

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
    sent: Vec<Sent>,
    seen: Vec<Entry>,
    failure: Option<Failure>,
}

impl Delivery {
    /// What the scripts of these accounts want; `None` when there are none.
    pub(super) async fn decide(
        &self,
        shard: GroupId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Option<Vec<Decision>>, Reply> {
        let Some(filters) = &self.filters else { return Ok(None) };
        if self.cluster.active_format().await < FORMAT_OF_FILING {
            return Ok(None);
        }
        let rows = self.rows(shard).await?;
        let (filters, bodies, now) = (Arc::clone(filters), self.cluster.bodies(), self.clock.now());
        let (arrival, targets) = (arrival.clone(), targets.to_vec());
        let decided = blocking(move || filters.decide((&rows, &bodies), &arrival, &targets, now));
        decided.await.unwrap_or_else(|error| Err(error.into())).map_err(|error| unread(&error))
    }

    /// Whether to try the message without asking for scripts first, which takes a round trip to the leader. A large message is worth the
    /// round trip: a refused entry releases its body on the replicas.
    pub(super) async fn expects_no_scripts(&self, arrival: &Arrival, targets: &[LocalTarget]) -> Result<bool, Reply> {
        let Some(filters) = &self.filters else { return Ok(false) };
        if arrival.body.inline.is_none() || self.cluster.active_format().await < FORMAT_OF_UNFILTERED {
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
        let bodies = vec![arrival.body.clone()];
        let mut filing = Filing { delivery: self, filters, shard, arrival, bodies, takers: Vec::new() };
        let mut results = Vec::with_capacity(targets.len());
        for (target, decision) in targets.iter().zip(decisions) {
            results.push(match decision {
                Decision::Refused(reply) => Err(reply),
                Decision::AsAddressed => {
                    let folder = target.folder.clone();
                    let copies = vec![FiledCopy { body: 0, folder, flags: Flags::NONE, keywords: Vec::new() }];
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

    async fn rows(&self, shard: GroupId) -> Result<ReadView, Reply> {
        read_until(&self.cluster, shard, ACCEPT_PATIENCE).await.map_err(|_| unavailable())
    }
}

impl Filing<'_> {
    /// Prepares what a script decided for one mailbox.
    async fn add(&mut self, target: &LocalTarget, sorted: Sorted) -> Result<Taker, Reply> {
        let Sorted { mut copies, redirects, mails, seen, failure } = sorted;
        let mut taker = Taker { seen, failure, ..Taker::of(target) };
        for redirect in redirects {
            match Sent::redirect(self.delivery, self.filters, self.arrival, target, redirect).await {
                Ok(sent) => taker.sent.push(sent),
                Err(reply) if reply.is_permanent() => {
                    // RFC 5228 section 2.10.6: what a script cannot do loses no mail.
                    let to = &target.address;
                    tracing::info!(id = %self.arrival.id, to, %reply, "a redirect is refused: the message is kept");
                    if copies.is_empty() {
                        copies.push(Copy::of(INBOX));
                    }
                }
                Err(reply) => return Err(reply),
            }
        }
        for copy in copies {
            let body = match &copy.edited {
                None => 0,
                Some(edited) => {
                    let body = self.delivery.edited(self.arrival, edited).await.map_err(|error| unread(&error))?;
                    self.keep_body(body)
                }
            };
            taker.copies.push(self.copy(target, copy, body).await?);
        }
        for (mail, copy) in mails {
            if !self.may_send(target.account, &mail).await? {
                continue;
            }
            if let Some(copy) = copy {
                let body = self.delivery.written(mail.content.clone()).await.map_err(|error| unread(&error))?;
                let body = self.keep_body(body);
                taker.copies.push(self.copy(target, copy, body).await?);
            }
            taker.sent.push(Sent::mail(self.delivery, self.filters, mail).await?);
        }
        Ok(taker)
    }

    fn keep_body(&mut self, body: BodyRef) -> usize {
        self.bodies.push(body);
        self.bodies.len() - 1
    }

    /// A copy for the entry. A folder that it needs and that cannot be made is the inbox.
    async fn copy(&self, target: &LocalTarget, copy: Copy, body: usize) -> Result<FiledCopy, Reply> {
        let Copy { folder, create, flags, keywords, edited: _ } = copy;
        let folder = if faults::planted(Fault::FiledInInbox) { INBOX.to_owned() } else { folder };
        if create {
            let account = Account { id: target.account, shard: self.shard, address: target.address.clone() };
            let (cluster, now) = (&self.delivery.cluster, self.delivery.clock.now());
            let made = account.make(cluster, ids::operation(now), ACCEPT_PATIENCE).await;
            made.map_err(|error| self.delivery.refusal(self.shard, &error))?;
            let (account, name) = (target.account, folder.clone());
            self.change(MailboxCommand::CreateFolder { account, name, special_use: None }).await?;
        }
        Ok(FiledCopy { body: u16::try_from(body).unwrap_or_default(), folder: Some(folder), flags, keywords })
    }

    /// Whether a message that a script wrote may go: an answer goes to each sender once within its time (RFC 5230 section 4.2).
    async fn may_send(&self, account: AccountId, mail: &NewMail) -> Result<bool, Reply> {
        match mail.purpose {
            Purpose::Notification | Purpose::Vacation { seconds: 0, .. } => Ok(true),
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
            tracing::warn!(%reply, "the failure of a Sieve script is not recorded");
        }
    }

    async fn change(&self, command: MailboxCommand) -> Result<Applied, Reply> {
        let Delivery { cluster, clock, .. } = self.delivery;
        let refused = |error| self.delivery.refusal(self.shard, &error);
        let command = by_latest_rules(cluster, command).await.map_err(refused)?;
        propose_until(cluster, self.shard, ids::operation(clock.now()), command, ACCEPT_PATIENCE).await.map_err(refused)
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
        let results = self.delivery.deliver_by((self.shard, operation), message, command, &targets).await?;
        for (taker, _) in self.takers.iter().zip(&results).filter(|(_, result)| result.is_ok()) {
            self.delivery.send(self.arrival, taker.target.account, &taker.sent).await?;
            for entry in &taker.seen {
                self.remember(taker.target.account, entry).await?;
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
        Taker { target, copies: Vec::new(), sent: Vec::new(), seen: Vec::new(), failure: None }
    }
}

impl Copy {
    fn of(folder: &str) -> Copy {
        Copy { folder: folder.to_owned(), create: false, flags: Flags::NONE, keywords: Vec::new(), edited: None }
    }
}

/// The reply when a script cannot be run, or what it wrote cannot be kept.
pub(super) fn unread(error: &dyn Display) -> Reply {
    tracing::error!(%error, "a message cannot be filtered now");
    unavailable()
}
