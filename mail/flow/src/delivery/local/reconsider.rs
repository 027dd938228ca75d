//! Revises verdicts by what only delivery knows for certain: the account's rules and contacts, and through whose
//! forwarding the message came. A revised verdict gets a copy of the body whose header says so.
//!
//! [`Wishes`] finds out whether an account asks for a doubtful message. Reception and delivery ask alike, or a message
//! that is not forwarded would be rescued into an inbox that nobody reads.

use crate::delivery::Delivery;
use crate::delivery::commit::{head, try_blocking, unread, with_fields};
use crate::delivery::plan::Top;
use crate::limits::DELIVERED_TO_COPIES_BYTES_MAX;
use crate::recipients::LocalTarget;
use crate::scripts::{Arrival, Filters};
use cluster::runtime::blocking;
use cluster::{Bodies, Clock};
use futures::FutureExt as _;
use mail_core::optional::Step;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::forwarded::Way;
use mail_junk::spam::sender::Sender;
use mail_mailbox::reading::source::MessageSource;
use model::directory::view::Target;
use model::{AccountId, BodyHash, BodyRef, GroupId, MessageId, Read};
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{ReadAt, fields};
use protocols_smtp::{Mail, Reply};
use spam::{Cause, Excerpt, Reason, Verdict};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::sync::Arc;

/// By envelope recipient.
type Ways = BTreeMap<String, Way>;
/// The shards of the targets and of the accounts on their ways. Empty when nothing can be rescued.
type Rows<'a> = BTreeMap<GroupId, &'a dyn Read>;

/// One message on a blocking thread.
struct Review {
    wishes: Wishes,
    filter: SpamFilter,
    arrival: Arrival,
    /// Of the header alone.
    excerpt: Excerpt,
    sender: Sender,
}

/// The targets with their final verdicts. What fails leaves a verdict as it is (I16).
///
/// # Errors
/// When the message or the shard cannot be read. The message then waits, instead of going to Junk unchecked.
pub async fn reconsider<'a>(
    delivery: &Delivery,
    shard: GroupId,
    arrival: &Arrival,
    targets: &'a [LocalTarget],
) -> Result<Cow<'a, [LocalTarget]>, Reply> {
    let Some(filter) = delivery.spam() else { return Ok(Cow::Borrowed(targets)) };
    let forwarders = forwarders(filter, targets);
    if forwarders.is_empty() && !targets.iter().any(can_be_rescued) {
        return Ok(Cow::Borrowed(targets));
    }
    let revised = review(delivery, (shard, filter.clone()), arrival.clone(), targets.to_vec(), forwarders).boxed();
    Ok(revised.await?.map_or(Cow::Borrowed(targets), Cow::Owned))
}

async fn review(
    delivery: &Delivery,
    (shard, filter): (GroupId, SpamFilter),
    arrival: Arrival,
    targets: Vec<LocalTarget>,
    forwarders: BTreeSet<String>,
) -> Result<Option<Vec<LocalTarget>>, Reply> {
    let id = arrival.id;
    let wishes = delivery.wishes();
    let begun = try_blocking(move || Step::Score.run(id, || Review::begin(wishes, filter, arrival)).transpose());
    let Some(review) = begun.await? else { return Ok(None) };
    let needs_rows = review.sender.is_authenticated && targets.iter().any(can_be_rescued);
    if !needs_rows && forwarders.is_empty() {
        return Ok(None);
    }
    let followed = blocking(move || {
        let ways = Step::Score.run(id, || review.ways(forwarders)).unwrap_or_default();
        (review, ways)
    });
    let (review, ways) = followed.await.map_err(unread)?;
    let mut views = BTreeMap::new();
    if needs_rows {
        let mut groups = BTreeSet::from([shard]);
        groups.extend(ways.values().flat_map(|way| &way.forwarders).map(|by| by.account.shard));
        for group in groups {
            views.insert(group, delivery.shards.rows(group).await?);
        }
    }
    let revised = blocking(move || {
        let rows: Rows<'_> = views.iter().map(|(group, rows)| (*group, rows as &dyn Read)).collect();
        Step::Score.run(id, || review.revise((shard, &rows), &ways, targets))
    });
    revised.await.map_err(unread)
}

impl Review {
    fn begin(wishes: Wishes, filter: SpamFilter, arrival: Arrival) -> io::Result<Review> {
        let mut header = beginning(&filter.node.cluster.bodies(), &arrival.body)?;
        let header_bytes = fields(&header).map(|field| field.whole.len()).sum();
        header.truncate(header_bytes);
        header.extend_from_slice(b"\r\n");
        let excerpt = Excerpt::of(&header);
        let sender = Sender::of_stored(&excerpt, &header);
        Ok(Review { wishes, filter, arrival, excerpt, sender })
    }

    fn ways(&self, addresses: BTreeSet<String>) -> Ways {
        let follow = |address: String| {
            let way = self.filter.judge.way(&address, &self.excerpt.authors, &self.sender);
            Some((address, self.or_report(way.map(Some).map_err(io::Error::other))?))
        };
        addresses.into_iter().filter_map(follow).collect()
    }

    fn revise(
        &self,
        (shard, rows): (GroupId, &Rows<'_>),
        ways: &Ways,
        mut targets: Vec<LocalTarget>,
    ) -> Vec<LocalTarget> {
        let (unblocked, wanted) = (unblocked(ways, &targets), self.wanted_on_the_way(rows, ways, &targets));
        let mut copies = HashMap::new();
        for target in &mut targets {
            let Some(verdict) = target.verdict.clone().filter(|verdict| !verdict.is_certain()) else { continue };
            let reason = match (rows.get(&shard), wanted.get(&target.account)) {
                _ if !unblocked.contains(&target.account) => Some(Reason::decisive(Cause::ForwardedSpam)),
                (_, Some(cause)) if verdict.is_spam => Some(Reason::decisive(cause.clone())),
                (Some(rows), None) if verdict.is_spam => self.rescue(*rows, target),
                _ => None,
            };
            let is_new = |reason: &Reason| verdict.reasons.iter().all(|known| known.cause != reason.cause);
            let Some(reason) = reason.filter(is_new) else { continue };
            let verdict = Verdict::of([verdict.reasons, vec![reason]].concat(), verdict.threshold);
            let body = target.body.as_ref().unwrap_or(&self.arrival.body);
            if let Some(copy) = self.or_report(self.copy_with(body, verdict.field(), &mut copies)) {
                target.body = Some(copy);
            }
            target.verdict = Some(verdict);
        }
        targets
    }

    /// The accounts for which a recipient's domain or a forwarding account wants the doubtful message. That holds for
    /// all recipients of such an account (I21).
    fn wanted_on_the_way(&self, rows: &Rows<'_>, ways: &Ways, targets: &[LocalTarget]) -> BTreeMap<AccountId, Cause> {
        let (mut wanted, mut asked) = (BTreeMap::new(), BTreeMap::new());
        let bodies = self.filter.node.cluster.bodies();
        let source = MessageSource::of(&bodies, &self.arrival.body);
        for target in targets.iter().filter(|target| can_be_rescued(target)) {
            if self.filter.judge.is_allowed_in(target.recipient.domain(), &self.excerpt.authors, &self.sender) {
                wanted.insert(target.account, Cause::Allowed);
                continue;
            }
            let is_target = |to: &Target| matches!(to, Target::Account { account, .. } if *account == target.account);
            let Some(way) = ways.get(&envelope_recipient(target)) else { continue };
            for by in way.forwarders.iter().filter(|by| by.account.id != target.account) {
                let Some(rows) = rows.get(&by.account.shard) else { continue };
                let ask = || {
                    let at =
                        LocalTarget::new(by.account.id, by.account.address.clone(), target.recipient.clone(), None);
                    self.wishes.is_wanted(*rows, &at, self.doubtful(), (&mut &source, self.arrival.body.size))
                };
                if by.targets.iter().any(is_target) && (by.allows || *asked.entry(by.account.id).or_insert_with(ask)) {
                    wanted.insert(target.account, Cause::ForwardedWanted);
                }
            }
        }
        wanted
    }

    /// The history is read again, because the shard may not have answered in time for the first verdict.
    fn rescue(&self, rows: &dyn Read, target: &LocalTarget) -> Option<Reason> {
        let (bodies, arrival) = (self.filter.node.cluster.bodies(), self.arrival.at(target));
        let source = MessageSource::of(&bodies, &arrival.body);
        self.wishes.wish(rows, target, self.doubtful(), (&mut &source, arrival.body.size))
    }

    fn doubtful(&self) -> Doubtful<'_> {
        Doubtful { id: self.arrival.id, mail: &self.arrival.mail, excerpt: &self.excerpt, sender: &self.sender }
    }

    /// `body` with `field` in place of its verdict. `None` beyond [`DELIVERED_TO_COPIES_BYTES_MAX`].
    fn copy_with(
        &self,
        body: &BodyRef,
        field: String,
        copies: &mut HashMap<(BodyHash, String), BodyRef>,
    ) -> io::Result<Option<BodyRef>> {
        let key = (body.hash, field);
        if let Some(copy) = copies.get(&key) {
            return Ok(Some(copy.clone()));
        }
        if body.size.saturating_mul(copies.len() as u64) > DELIVERED_TO_COPIES_BYTES_MAX {
            return Ok(None);
        }
        let bodies = self.filter.node.cluster.bodies();
        let top = Top::of(&beginning(&bodies, body)?);
        let Some(Top { end, verdict: Some((_, length)), .. }) = top else { return Ok(None) };
        let copy = with_fields(&bodies, body, end as u64..(end + length) as u64, &key.1)?;
        copies.insert(key, copy.clone());
        Ok(Some(copy))
    }

    fn or_report<T: Default>(&self, result: io::Result<T>) -> T {
        result.inspect_err(|error| Step::Score.report_failure(self.arrival.id, error)).unwrap_or_default()
    }
}

/// The accounts that some envelope recipient reaches without passing a block. Their other recipients count as
/// unblocked too, or the account would get one copy in the inbox and another in Junk (I21).
fn unblocked(ways: &Ways, targets: &[LocalTarget]) -> BTreeSet<AccountId> {
    let is_unblocked = |target: &&LocalTarget| {
        let way = ways.get(&envelope_recipient(target));
        way.is_none_or(|way| !way.is_any_blocked || way.reached.contains(&target.account))
    };
    targets.iter().filter(is_unblocked).map(|target| target.account).collect()
}

fn beginning(bodies: &Bodies, body: &BodyRef) -> io::Result<Vec<u8>> {
    head(&MessageSource::of(bodies, body), HEADER_SECTION_BYTES_MAX)
}

fn can_be_rescued(target: &LocalTarget) -> bool {
    target.verdict.as_ref().is_some_and(Verdict::can_be_rescued)
}

/// The directory keeps local parts without quotes.
fn envelope_recipient(target: &LocalTarget) -> String {
    format!("{}@{}", target.recipient.local_part(), target.recipient.domain())
}

/// The envelope recipients that lead to a judged target only by an account's forwarding.
fn forwarders(filter: &SpamFilter, targets: &[LocalTarget]) -> BTreeSet<String> {
    let mut by_recipient: BTreeMap<String, BTreeSet<AccountId>> = BTreeMap::new();
    for target in targets.iter().filter(|target| target.verdict.is_some() && target.other_recipient().is_some()) {
        by_recipient.entry(envelope_recipient(target)).or_default().insert(target.account);
    }
    by_recipient
        .retain(|address, accounts| !filter.judge.members(address).is_ok_and(|members| accounts.is_subset(&members)));
    by_recipient.into_keys().collect()
}

/// The message that is asked about.
#[derive(Clone, Copy)]
pub struct Doubtful<'a> {
    pub id: MessageId,
    pub mail: &'a Mail,
    pub excerpt: &'a Excerpt,
    pub sender: &'a Sender,
}

/// What an account's wishes are read with.
pub struct Wishes {
    pub filters: Option<Arc<Filters>>,
    pub spam: Option<Arc<SpamFilter>>,
    pub clock: Arc<dyn Clock>,
}

impl Wishes {
    /// The rule, contact or thread that speaks for the message in the rows of the account's shard. What fails is
    /// reported and left out (I16). Blocks.
    pub fn wish(
        &self,
        rows: &dyn Read,
        target: &LocalTarget,
        Doubtful { id, mail, excerpt, sender }: Doubtful<'_>,
        source: (&mut dyn ReadAt, u64),
    ) -> Option<Reason> {
        let address = sender.authenticated()?;
        if let Some(filters) = &self.filters {
            match filters.has_rule_for(rows, (id, mail), source, (target, address), self.clock.now()) {
                Ok(true) => return Some(Reason::decisive(Cause::Rule)),
                Ok(false) => {}
                Err(error) => Step::Score.report_failure(id, error),
            }
        }
        let question = self.spam.as_ref()?.judge.history_of(target.account, excerpt, sender);
        let found = question.and_then(|question| question.map_or(Ok(None), |question| question.answer(rows)));
        found.inspect_err(|error| Step::Score.report_failure(id, error)).unwrap_or_default()
    }

    /// Whether [`Self::wish`] finds a reason that decides. Blocks.
    pub fn is_wanted(
        &self,
        rows: &dyn Read,
        target: &LocalTarget,
        message: Doubtful<'_>,
        source: (&mut dyn ReadAt, u64),
    ) -> bool {
        let wish = self.wish(rows, target, message, source);
        wish.is_some_and(|reason| matches!(reason.cause, Cause::Rule | Cause::Contact))
    }
}
