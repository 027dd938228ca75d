//! The directory's leader mails postmasters a list of the spam that is held for the outside members of their aliases.
//!
//! Expired spam is removed from the queue only when it is on a confirmed list. Its sender is probably forged, so there
//! is no bounce.

use super::copy_claim::forget_copies;
use super::inert;
use super::letter::{self, time};
use super::receipt::Receipts;
use crate::delivery::Delivery;
use crate::delivery::accept::own::{OwnMail, queue_own_for};
use crate::delivery::commit::notify_owner;
use crate::delivery::onward::digest_route::fingerprint;
use crate::delivery::plan::record::hashed_id;
use crate::limits::spam::digest::{ENTRIES_MAX, GAP, NOTICE_MAX, SEARCH_INTERVAL};
use crate::limits::spam::outgoing::{ARRIVAL_KEPT_MS, EXPIRY_BATCH, PROPOSE_TIMEOUT};
use crate::recipients::Policy;
use cluster::BodyReader;
use cluster::runtime::blocking;
use futures::FutureExt as _;
use futures::future::join_all;
use mail_core::dkim::Source;
use mail_core::hold_reason::HoldReason;
use mail_core::ids;
use mail_core::optional::Step;
use mail_core::replication::propose::propose_until;
use mail_core::runner::{JobContext, Outcome};
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::ledger::{HeldLedger, Receipt, Sent, aliases, may_expire};
use mail_mailbox::read_group;
use model::directory::view as directory;
use model::directory::view::Target;
use model::mailbox::row::seconds;
use model::queue::row::QueueRow;
use model::queue::{QueueCommand, small_body, view};
use model::{Command, GroupId, MessageId, ReadError, Reply, UnixMillis, codec};
use protocols_base::address::Address;
use protocols_base::store::StoreError;
use spam::Excerpt;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The job's state.
#[derive(Clone)]
pub struct Lists {
    pub filter: SpamFilter,
    pub delivery: Delivery,
    pub hostname: String,
    pub last_round: UnixMillis,
}

/// A held message.
struct Held {
    shard: GroupId,
    id: MessageId,
    alias: String,
    /// Without its recipients.
    row: QueueRow,
}

/// The spam that is held for the aliases of one domain.
struct Domain {
    name: String,
    ledger: HeldLedger,
    held: Vec<Held>,
}

/// By the postmaster's targets.
type Postmasters = BTreeMap<Vec<Target>, (Address, Vec<Domain>)>;

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

impl Lists {
    /// Does nothing until the next search is due, or while spam does not expire: it can then be rescued at any time, so
    /// the records of its copies are kept too.
    pub async fn round(&mut self) -> Outcome {
        let (seconds, now) = (self.filter.retention_defaults().junk_seconds, self.filter.node.clock.trusted_now());
        let (Some(retention), Some(now)) = (seconds.map(Duration::from_secs), now) else { return Ok(()) };
        if now.abs_diff(self.last_round) < millis(SEARCH_INTERVAL.min(retention / 4)) {
            return Ok(());
        }
        if mail_core::backup_settings::may_be_trial(&self.filter.node.directory)? {
            return Ok(());
        }
        let listed = self.list_all(retention, now).boxed().await;
        if listed.is_ok() {
            self.last_round = now;
        }
        let before = now.saturating_sub(millis(retention)).saturating_sub(ARRIVAL_KEPT_MS);
        let forgotten = forget_copies(&self.delivery.shards, before).boxed().await;
        listed?;
        forgotten.map_err(|reply| format!("old records of rescued and released spam were not removed: {reply}"))?;
        Ok(())
    }

    /// A domain or a postmaster that fails holds up no other. The first failure is returned at the end.
    async fn list_all(&self, retention: Duration, now: UnixMillis) -> Outcome {
        let kept_until = now.saturating_add(millis(NOTICE_MAX.min(retention / 2)));
        // The rest of a wave of spam may still be arriving.
        let settled = now.saturating_sub(millis(SEARCH_INTERVAL.min(retention / 100)));
        let (mut outcomes, mut failed) = (Vec::<Outcome>::new(), BTreeSet::<String>::new());
        for (name, ledger) in HeldLedger::read_all(&self.filter.node.cluster).await? {
            if let Err(error) = self.confirm_received(&name, ledger, now).await {
                outcomes.push(Err(error));
                // Its last list may have arrived, and must not be sent again.
                failed.insert(name);
            }
        }
        let mut held = self.held().await?;
        let mut ledgers = HeldLedger::read_all(&self.filter.node.cluster).await?;
        let mut postmasters = Postmasters::new();
        let mut names = BTreeSet::from_iter(held.keys().chain(ledgers.keys()).cloned());
        names.retain(|name| !failed.contains(name));
        for name in names {
            let (held, ledger) = (held.remove(&name).unwrap_or_default(), ledgers.remove(&name).unwrap_or_default());
            outcomes.push(self.prepare(Domain { name, ledger, held }, now, settled, &mut postmasters).await);
        }
        for (to, domains) in postmasters.into_values() {
            if !domains.iter().any(|domain| domain.ledger.is_recent(now)) {
                outcomes.push(self.list(to, domains, now, kept_until).await);
            }
        }
        outcomes.into_iter().collect()
    }

    /// Updates a domain's ledger, and adds what was accepted until `settled` to its postmaster's mail.
    async fn prepare(&self, domain: Domain, now: UnixMillis, settled: UnixMillis, all: &mut Postmasters) -> Outcome {
        let Domain { name, mut ledger, mut held } = domain;
        let postmaster = self.postmaster(&name, now)?;
        let targets = postmaster.as_ref().map_or(0, |(_, targets)| fingerprint(targets));
        let accepted = Vec::from_iter(held.iter().map(|it| (it.id, it.row.accepted_at)));
        held.retain(|it| it.row.accepted_at <= settled);
        let updated = blocking(move || {
            ledger.update(&accepted, targets, now);
            (ledger.make_room(), ledger)
        });
        let (has_room, mut ledger) = updated.await?;
        ledger.store(&self.filter, &name).await?;
        match postmaster {
            _ if !has_room => tracing::warn!(domain = name, "held spam is kept: too much is listed already"),
            Some((to, targets)) => all.entry(targets).or_insert((to, Vec::new())).1.push(Domain { name, ledger, held }),
            None if held.is_empty() => {}
            None => tracing::warn!(domain = name, "held spam is kept: there is no postmaster or administrator"),
        }
        Ok(())
    }

    /// Sends one postmaster the oldest messages that need listing, if there are any.
    async fn list(&self, to: Address, mut domains: Vec<Domain>, now: UnixMillis, kept_until: UnixMillis) -> Outcome {
        let was_missed = domains.iter().any(|domain| domain.ledger.has_missed());
        let mut new = Vec::<(usize, Held)>::new();
        for (place, Domain { ledger, held, .. }) in domains.iter_mut().enumerate() {
            held.retain(|it| ledger.needs_listing(it.id, it.row.accepted_at));
            new.extend(std::mem::take(held).into_iter().map(|it| (place, it)));
        }
        new.sort_by_key(|(_, it)| it.row.accepted_at);
        let more = new.len().saturating_sub(ENTRIES_MAX);
        new.truncate(ENTRIES_MAX);
        let Some(until) = new.last().map(|(_, it)| it.row.accepted_at) else { return Ok(()) };
        // The same list has one id all day (I8).

        let named = Vec::from_iter(new.iter().map(|(_, it)| (it.id, it.alias.clone())));
        let id = hashed_id(now - now % millis(GAP), &codec::encode(&(to.to_string(), named)));
        let (mut text, mut listed) = (String::new(), BTreeMap::<usize, BTreeSet<String>>::new());
        for (place, entry) in new {
            listed.entry(place).or_default().insert(entry.id.to_hex());
            text += &describe_held(&self.filter, entry).await?;
        }
        let text = letter::write_list(&to, (id, now), &text, more, kept_until);
        // Recorded first, or its arrival could be missed.
        for (place, mut domain) in domains.into_iter().enumerate() {
            let Some(messages) = listed.remove(&place) else { continue };
            domain.ledger.push(Sent { id, at: now, messages, until, kept_until, receipt: Receipt::Missing });
            domain.ledger.store(&self.filter, &domain.name).await?;
        }
        self.send(OwnMail { id, to, text, lifetime_ms: millis(GAP) }, was_missed).await
    }

    /// Records the lists that a local postmaster has received. The queue records those that a remote host takes.
    async fn confirm_received(&self, domain: &str, ledger: HeldLedger, now: UnixMillis) -> Outcome {
        let Some((_, targets)) = self.postmaster(domain, now)? else { return Ok(()) };
        let receipts = Receipts { filter: &self.filter, forwarding: self.delivery.forwarding() };
        for (id, recorded) in ledger.awaited(now) {
            let receipt = receipts.receipt_of_list(targets.clone(), id).boxed().await?;
            if receipt > recorded {
                HeldLedger::record_receipt(&self.filter, id, receipt).await?;
            }
        }
        Ok(())
    }

    /// By the domain of the alias.
    async fn held(&self) -> Result<BTreeMap<String, Vec<Held>>, StoreError> {
        let mut all = BTreeMap::<String, Vec<Held>>::new();
        for shard in Vec::from_iter(self.filter.node.cluster.shards()) {
            let read = read_group(&self.filter.node.cluster, shard, move |from| {
                let (mut found, mut after) = (Vec::new(), None);
                loop {
                    let page = view::list(from, after, EXPIRY_BATCH)?;
                    let Some(&(last, _)) = page.last() else { return Ok(found) };
                    after = Some(last);
                    for (id, mut row) in page {
                        if matches!(HoldReason::of(&row), Some(HoldReason::WithheldSpam(_))) {
                            let aliases = aliases(&row);
                            row.recipients = Vec::new();
                            for (domain, alias) in aliases {
                                found.push((domain, Held { shard, id, alias, row: row.clone() }));
                            }
                        }
                    }
                }
            });
            for (domain, held) in read.await? {
                all.entry(domain).or_default().push(held);
            }
        }
        Ok(all)
    }

    /// For a domain that is not local, or not known, this host's postmaster counts.
    fn postmaster(&self, domain: &str, now: UnixMillis) -> Result<Option<(Address, Vec<Target>)>, ReadError> {
        let policy = Policy { directory: &self.filter.node.directory, hostname: &self.hostname, now };
        let local = policy.directory.is_local_domain(domain)?.then_some(domain);
        for domain in local.into_iter().chain([policy.hostname]) {
            let Ok(to) = Address::from_parts("postmaster", domain) else { continue };
            let targets = policy.targets_of_own_mail(&to).map_err(|reply| ReadError(reply.to_string()))?;
            if !targets.iter().all(Target::is_waiting) {
                return Ok(Some((to, targets)));
            }
        }
        Ok(None)
    }

    /// If the previous list `was_missed`, the oldest administrator's inbox gets a copy. Perhaps nobody reads that
    /// inbox, so the copy does not count.
    async fn send(&self, list: OwnMail, was_missed: bool) -> Outcome {
        let (id, text) = (list.id, list.text.clone());
        let now = self.filter.node.clock.now();
        let policy = Policy { directory: &self.filter.node.directory, hostname: &self.hostname, now };
        let failed = |reply: protocols_smtp::Reply| format!("a list of held spam was not sent: {reply}");
        let targets = policy.targets_of_own_mail(&list.to).map_err(failed)?;
        let readers = self.delivery.forwarding().readers(None, targets).boxed().await.map_err(failed)?;
        if readers.is_empty() {
            tracing::warn!(%id, "held spam is kept: no target of the postmaster takes its list");
        } else {
            queue_own_for(&self.delivery.queue, readers, list).await?;
            tracing::info!(%id, "list of held spam sent to the postmaster");
        }
        if !was_missed {
            return Ok(());
        }
        tracing::warn!(%id, "held spam is kept: the postmaster has not taken the previous list");
        let admin =
            read_group(&self.filter.node.cluster, GroupId::DIRECTORY, |rows| directory::first_admin(rows)).await?;
        if let Some((account, row)) = admin {
            let stored = notify_owner(&self.delivery.shards, (row.shard, account), id, text).await;
            stored.map_err(|reply| format!("a list of held spam was not delivered: {reply}"))?;
        }
        Ok(())
    }
}

/// Its entry in the list.
async fn describe_held(spam: &SpamFilter, held: Held) -> Result<String, StoreError> {
    let (bodies, Held { shard, id, alias, row }) = (spam.node.cluster.bodies(), held);
    let read = read_group(&spam.node.cluster, shard, move |from| {
        let small = small_body::of(from, id)?.map(BodyReader::from);
        let body = small.or_else(|| bodies.open_whole(&row.hash, row.size).ok());
        let excerpt = body.and_then(|body| Step::Score.run(id, || Excerpt::read(&mut Source(&body)).ok()).flatten());
        let author = excerpt.as_ref().and_then(|it| it.authors.first()).map_or(&row.sender, |it| &it.address);
        let subject = excerpt.as_ref().map_or("(the message cannot be read now)", |it| it.subject.as_str());
        let (author, alias, subject) = (inert::end(author), inert::end(&alias), inert::beginning(subject));
        let date = time(seconds(row.accepted_at));
        Ok(format!("From:    {author}\nTo:      {alias}\nSubject: {subject}\nDate:    {date}\nID:      {id}\n\n"))
    });
    read.await
}

/// Removes what was accepted before `before`, in UTC seconds.
pub async fn expire(context: &JobContext, shard: GroupId, before: i64) -> Result<(), StoreError> {
    let mut after = None;
    loop {
        let mut page = read_group(&context.cluster, shard, move |from| view::list(from, after, EXPIRY_BATCH)).await?;
        // The oldest come first.
        page.retain(|(_, row)| seconds(row.accepted_at) < before);
        let Some(&(last, _)) = page.last() else { return Ok(()) };
        after = Some(last);
        page.retain(|(_, row)| matches!(HoldReason::of(row), Some(HoldReason::WithheldSpam(_))));
        if page.is_empty() {
            continue;
        }
        let (ledgers, now) = (HeldLedger::read_all(&context.cluster).await?, context.clock.now());
        page.retain(|(message, row)| may_expire(&ledgers, *message, row, now));
        let removals = Vec::from_iter(page.into_iter().map(|(message, _)| remove(context, shard, message)));
        join_all(removals).await.into_iter().collect::<Result<(), _>>()?;
    }
}

async fn remove(context: &JobContext, shard: GroupId, message: MessageId) -> Result<(), StoreError> {
    let (operation, command) = (ids::operation(context.clock.now()), Command::Queue(QueueCommand::Expire { message }));
    let reply = propose_until(&context.cluster, shard, operation, command, PROPOSE_TIMEOUT).await;
    if reply.map_err(|_| StoreError::Unavailable)? == Reply::Done {
        tracing::info!(id = %message, "expired junk removed from the queue");
    }
    Ok(())
}
