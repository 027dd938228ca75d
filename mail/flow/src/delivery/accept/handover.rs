//! Resolves copies that have waited for withheld addresses like new mail for those addresses.
//!
//! One entry queues the message for their targets and records these with every copy that still waits. So neither
//! another attempt nor another copy serves a target twice, however much later it comes (I7). Diverged histories may
//! queue different messages for a mailbox, which takes only one of them: see [`record`].

use crate::delivery::commit::{Content, Enqueuer, read_head, try_blocking, unavailable, unread};
use crate::delivery::plan::{Top, caused_by, enqueue, record};
use crate::delivery::{Message, Withheld};
use crate::recipients::{Fanout, JUNK, LIST_TOO_LARGE, Policy, Resolved, Sender, WITHHELD};
use crate::scripts::Arrival;
use mail_core::directory::{Directory, Resolution, fold};
use mail_core::dkim::is_sent_here;
use model::directory::view::Target;
use model::limits::RESUMABLE_FOR_MS;
use model::queue::{QueueCommand, handover, view};
use model::{AccountId, Command, GroupId, MessageId, ReadError, Refusal, Reply as Applied};
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_smtp::{EnhancedCode, Recipient, Reply};
use spam::Verdict;
use std::collections::BTreeSet;

/// A copy whose address has got its next holder.
pub struct Handover {
    /// Its place in the row.
    pub place: u32,
    pub recipient: Recipient,
    pub is_archive_copy: bool,
}

/// By place. A copy that also leads to another withheld address has the error [`WITHHELD`].
pub type Outcomes = Vec<(u32, Result<(), Reply>)>;

/// The queued message whose copies have waited.
struct Waited<'a> {
    queue: &'a Enqueuer,
    policy: Policy<'a>,
    shard: GroupId,
    arrival: &'a Arrival,
    verdict: Option<Verdict>,
    /// Whether the cluster itself has written it.
    is_own: bool,
}

/// Where a copy leads now.
struct Found {
    place: u32,
    to: Resolved,
    /// Whether it is spam, which is held for the targets at other sites.
    is_held: bool,
}

/// The targets that have a copy of the message.
struct Served {
    /// See [`handover::Others::count`].
    count: u64,
    accounts: BTreeSet<AccountId>,
    /// Folded.
    addresses: BTreeSet<String>,
}

impl Served {
    /// Whether the target gets a copy now. An account gets all those of one entry, which are merged later (I21).
    fn admit(&mut self, target: &Target) -> bool {
        match target {
            Target::Account { account, .. } => !self.accounts.contains(account),
            Target::Outside(address) => self.addresses.insert(fold(address)),
            Target::Waiting { .. } => false,
        }
    }
}

/// Queues the message `arrival` of this shard for the targets that have no copy. May be repeated. The error of a
/// copy is the reply that new mail would get.
pub async fn hand_over(
    queue: &Enqueuer,
    policy: Policy<'_>,
    shard: GroupId,
    arrival: &Arrival,
    copies: Vec<Handover>,
) -> Outcomes {
    let waited = match waited(queue, policy, shard, arrival).await {
        Ok(waited) => waited,
        Err(reply) => return copies.iter().map(|copy| (copy.place, Err(reply.clone()))).collect(),
    };
    let (mut outcomes, mut batch, mut fanout) = (Outcomes::new(), Vec::new(), Fanout::default());
    for copy in copies {
        let place = copy.place;
        match waited.resolve(copy).await {
            Ok(found) => {
                if fanout.check(&found.to).is_err() {
                    outcomes.extend(waited.hand_over_batch(std::mem::take(&mut batch)).await);
                    fanout = Fanout::default();
                }
                fanout.add(&found.to);
                batch.push(found);
            }
            Err(reply) => outcomes.push((place, Err(reply))),
        }
    }
    outcomes.extend(waited.hand_over_batch(batch).await);
    outcomes
}

async fn waited<'a>(
    queue: &'a Enqueuer,
    policy: Policy<'a>,
    shard: GroupId,
    arrival: &'a Arrival,
) -> Result<Waited<'a>, Reply> {
    let header = read_head(&queue.shards.cluster, &arrival.body, HEADER_SECTION_BYTES_MAX).await?;
    let verdict = Top::of(&header).and_then(|top| top.verdict).map(|(verdict, _)| verdict);
    let is_own = arrival.mail.sender.is_none() && is_sent_here(&header);
    Ok(Waited { queue, policy, shard, arrival, verdict, is_own })
}

impl Waited<'_> {
    /// For copies whose targets fit into one entry.
    async fn hand_over_batch(&self, batch: Vec<Found>) -> Outcomes {
        let mut outcomes = Outcomes::new();
        for Found { place, to, .. } in &batch {
            let waits = to.targets.iter().any(Target::is_waiting);
            let outcome = if waits { Err(Reply::new(450, WITHHELD, "This mailbox is not ready")) } else { Ok(()) };
            outcomes.push((*place, outcome));
        }
        if !batch.is_empty()
            && let Err(reply) = self.queue_unserved(batch).await
        {
            outcomes.iter_mut().for_each(|(_, outcome)| *outcome = Err(reply.clone()));
        }
        outcomes
    }

    async fn queue_unserved(&self, batch: Vec<Found>) -> Result<(), Reply> {
        let (shard, cause, directory) = (self.shard, self.arrival.id, self.policy.directory);
        let mut served = self.served().await?;
        let (mut recipients, mut held) = (Vec::new(), BTreeSet::new());
        for Found { mut to, is_held, .. } in batch {
            to.targets.retain(|target| served.admit(target));
            held.extend(to.targets.iter().filter(|target| is_held && leaves_site(directory, target)).cloned());
            if !to.targets.is_empty() {
                recipients.push(to);
            }
        }
        if recipients.is_empty() {
            return Ok(());
        }
        let message = self.message_for(served.count, recipients).await?;
        let summary = self.verdict.as_ref().map(Verdict::summary).unwrap_or_default();
        let rows = self.queue.rows(&message, Some(&Withheld { targets: held, summary }));
        let mut messages = self.queue.prepare_rows(rows).await?;
        enqueue::record_as(&mut messages, record::of_row(cause, self.arrival.recorded_as, message.accepted_at));
        let command = Command::Queue(QueueCommand::HandOver { message: cause, known: served.count, messages });
        match self.queue.shards.propose_in(shard, message.id, command).await? {
            Applied::Done => {
                tracing::info!(id = %cause, sent = %message.id, "waiting copy queued for the address's new holder");
                Ok(())
            }
            Applied::Refused(Refusal::Limit) => Err(too_many()),
            _ => Err(unavailable()),
        }
    }

    /// Not from the row as it was claimed: other rows of the message may have served more since.
    async fn served(&self) -> Result<Served, Reply> {
        let message = self.arrival.id;
        self.queue
            .shards
            .read(self.shard, move |rows| {
                let row = view::message(rows, message)?;
                Ok(row.as_ref().and_then(handover::others).map(|others| Served {
                    count: others.count(),
                    accounts: others.accounts.iter().map(|(account, _)| *account).collect(),
                    addresses: others.addresses.iter().map(|address| fold(address)).collect(),
                }))
            })
            .await?
            .ok_or_else(unavailable)
    }

    async fn message_for(&self, known: u64, recipients: Vec<Resolved>) -> Result<Message, Reply> {
        let (arrival, now) = (self.arrival, self.queue.shards.clock.now());
        let targets = Vec::from_iter(recipients.iter().flat_map(|to| &to.targets));
        let addresses = Vec::from_iter(targets.iter().map(|target| target.address()));
        // Diverged histories often choose the same id, which spares other servers a copy. Shards remember it for the
        // queue lifetime.
        let at = now - now.saturating_sub(arrival.id.millis()) % RESUMABLE_FOR_MS;
        let id = caused_by(MessageId::new(at, [0; 10]), AccountId(0), ("handover", arrival.id, known, addresses));
        let is_outside = targets.iter().any(|target| !target.is_local());
        let (body, lineage, received) = (arrival.body.clone(), String::new(), String::new());
        let content = Content::Redirected { body, lineage, edited: None, received, verdict: self.verdict.clone() };
        let bodies = self.queue.shards.cluster.bodies();
        let outside_body = try_blocking(move || is_outside.then(|| content.stage(&bodies, "")).transpose()).await?;
        let (mail, local_body) = (arrival.mail.clone(), Some(arrival.body.clone()));
        Ok(Message { id, accepted_at: now, mail, recipients, local_body, outside_body, quarantine: None })
    }

    async fn resolve(&self, copy: Handover) -> Result<Found, Reply> {
        let Handover { place, recipient, is_archive_copy } = copy;
        let (policy, directory, arrival) = (self.policy, self.policy.directory, self.arrival);
        let address = &recipient.address;
        let name = address.unquoted();
        let mut targets = if is_archive_copy {
            let found = directory.with_rows(|rows| directory.routing().archive_targets(rows, &fold(&name)));
            found.map_err(unread)?.unwrap_or_default()
        } else if self.is_own {
            policy.targets_of_own_mail(address)?
        } else {
            let sender =
                Sender { account: arrival.submitter, address: arrival.mail.sender.as_ref(), is_trusted: false };
            policy.check_recipient(sender, &recipient).await?.targets
        };
        if targets.is_empty() {
            return Err(Reply::new(550, EnhancedCode::new(5, 1, 1), "No such user here"));
        }
        let is_spam = !is_archive_copy && self.verdict.as_ref().is_some_and(|verdict| verdict.is_spam);
        if is_spam {
            keep_from_forwarding(directory, &name, &mut targets).map_err(unread)?;
        }
        let is_junk = address.sub_address().1 == Some(JUNK);
        let is_held = is_spam || (is_junk && arrival.submitter.is_none() && targets.iter().any(Target::is_local));
        for target in targets.iter_mut().filter(|_| is_junk) {
            if let Target::Account { folder, .. } = target {
                *folder = Some(JUNK.to_owned());
            }
        }
        let to = if is_archive_copy {
            Resolved::archive_copy(recipient.address, targets)
        } else {
            Resolved::new(recipient, targets)
        };
        Fanout::default().check(&to).map_err(|_| too_many())?;
        Ok(Found { place, to, is_held })
    }
}

fn too_many() -> Reply {
    Reply::new(550, LIST_TOO_LARGE, "Too many recipients, with the members of lists")
}

/// As at reception, an account keeps the spam that it would forward to another site. Members of aliases stay targets.
fn keep_from_forwarding(directory: &Directory, address: &str, targets: &mut Vec<Target>) -> Result<(), ReadError> {
    let Resolution::Targets(members) = directory.resolve(address)? else { return Ok(()) };
    for member in members.iter() {
        let Target::Account { address, .. } = member else { continue };
        let Ok(forwarding) = directory.expand_account(address)? else { continue };
        let is_stopped = |to: &Target| leaves_site(directory, to) && targets.contains(to);
        if forwarding.targets.iter().any(is_stopped) && !targets.contains(member) {
            targets.push(member.clone());
        }
    }
    targets.retain(|target| !leaves_site(directory, target) || members.contains(target));
    Ok(())
}

fn leaves_site(directory: &Directory, target: &Target) -> bool {
    !target.is_local() && !directory.downstream(target.address()).is_ok_and(|downstream| downstream.is_some())
}
