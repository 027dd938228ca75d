//! Gives the copy in each mailbox its Delivered-To field (RFC 9228) and its verdict. Recipients must not learn of each
//! other, so each gets a body of its own. A message for one has both from its reception and is not copied.
//!
//! Also marks the targets whose mail came through a masked address, and records that it came.

use super::directory_for_masks;
use crate::delivery::Delivery;
use crate::delivery::commit::{Shards, head, unread, with_fields};
use crate::delivery::plan::Top;
use crate::limits::spam::evidence::CONCURRENT_VERDICTS_MAX;
use crate::limits::{DELIVERED_TO_COPIES_BYTES_MAX, TRACE_FIELDS_BYTES_MAX};
use crate::recipients::LocalTarget;
use crate::scripts::Arrival;
use cluster::runtime::blocking;
use cluster::{Bodies, Cluster};
use futures::{FutureExt as _, StreamExt as _, stream};
use mail_core::body::header_in_memory;
use mail_core::directory::Directory;
use mail_core::masks::{self, Masked};
use mail_core::optional::Step;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::judge::{Assessment, Content};
use mail_junk::spam::sender::Sender;
use mail_mailbox::reading::source::MessageSource;
use model::{AccountId, BodyRef, GroupId, ReadError};
use protocols_base::address::Address;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_jmap::masked_email::record_message;
use protocols_smtp::Reply;
use protocols_smtp::received::delivered_to;
use spam::Verdict;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Range;
use std::sync::Arc;

/// Judges the message for each target and stages their own copies. When copying fails, or would exceed
/// [`DELIVERED_TO_COPIES_BYTES_MAX`], they share the body as it is (I16). A mask never does, since its mail would be
/// answered from the real address: returns the accounts that must wait for a copy.
pub async fn prepare_copies(
    delivery: &Delivery,
    arrival: &Arrival,
    targets: &mut [LocalTarget],
) -> BTreeSet<AccountId> {
    let Err(error) = try_prepare_copies(delivery, arrival, targets).await else { return BTreeSet::new() };
    Step::DeliveredTo.report_failure(arrival.id, error);
    targets.iter().filter(|target| masks::has_shape(&target.recipient)).map(|target| target.account).collect()
}

async fn try_prepare_copies(delivery: &Delivery, arrival: &Arrival, targets: &mut [LocalTarget]) -> io::Result<()> {
    let cluster = &delivery.shards.cluster;
    let Some(top) = top(cluster, &arrival.body).await? else { return Ok(()) };
    if let Some(filter) = delivery.spam() {
        judge(filter, arrival, &top, targets).await;
    }
    if top.is_addressed || delivery.filters.is_none() {
        return Ok(());
    }
    if let Some(directory) = directory_for_masks(delivery, targets)
        && !mark(directory, targets).boxed().await.map_err(|error| io::Error::other(error.to_string()))?
    {
        return Err(io::Error::other("cannot tell whether a recipient is a masked address"));
    }
    let replaced = top.verdict.filter(|_| targets.iter().all(|target| target.verdict.is_some()));
    let (general, length) = replaced.unzip();
    let mut named = Cow::Borrowed(&*targets);
    // A redirect or a report has only one recipient.
    if arrival.recorded_as.is_some_and(|record| record.id == record.root) {
        // A salvage knows a stored message by its bytes, and another history may have served another list first.
        for target in named.to_mut().iter_mut().filter(|target| mask_of(target).is_none()) {
            target.recipient = Address::parse(&target.address).unwrap_or_else(|_| target.recipient.clone());
        }
    }
    let Some(added) = own_fields(&named, general.as_ref(), arrival.body.size) else { return Ok(()) };
    let replaced = top.end as u64..(top.end + length.unwrap_or(0)) as u64;
    let (bodies, body) = (cluster.bodies(), arrival.body.clone());
    let copies = blocking(move || stage_copies(&bodies, &body, replaced, &added)).await??;
    targets.iter_mut().zip(copies).for_each(|(target, copy)| target.body = Some(copy));
    Ok(())
}

async fn top(cluster: &Cluster, body: &BodyRef) -> io::Result<Option<Top>> {
    if let Some(bytes) = header_in_memory(&cluster.bodies(), body) {
        return Ok(Top::of(&bytes));
    }
    let (bodies, body) = (cluster.bodies(), body.clone());
    let read = move || head(&MessageSource::of(&bodies, &body), TRACE_FIELDS_BYTES_MAX);
    Ok(Top::of(&blocking(read).await??))
}

/// Without a sub-address, of which a sender can invent any number.
fn mask_of(target: &LocalTarget) -> Option<Address> {
    match &target.mask {
        Some(Masked::Known(mask)) => Address::parse(&mask.address).ok(),
        _ => None,
    }
}

/// The fields of each target's copy; `None` when the body is to be shared. While the copies would be too large, first
/// the account's own reasons give way to the `general` ones, and then its address is left out. Its yes or no stays.
/// So does a mask, at any size.
fn own_fields(targets: &[LocalTarget], general: Option<&Verdict>, body_bytes: u64) -> Option<Vec<String>> {
    let all = |has_address: bool, has_reasons: bool| {
        let fields = |target: &LocalTarget| {
            let address = match has_address {
                true => delivered_to(&target.recipient),
                false => mask_of(target).map(|mask| delivered_to(&mask)).unwrap_or_default(),
            };
            match target.verdict.as_ref().zip(general) {
                Some((own, _)) if has_reasons => address + &own.field(),
                Some((own, general)) => address + &Verdict { is_spam: own.is_spam, ..general.clone() }.field(),
                None => address,
            }
        };
        targets.iter().map(fields).collect::<Vec<String>>()
    };
    let attempt = |has_address: bool, has_reasons: bool| {
        let added = all(has_address, has_reasons);
        let extra = added.iter().collect::<BTreeSet<_>>().len().saturating_sub(1) as u64;
        (body_bytes.saturating_mul(extra) <= DELIVERED_TO_COPIES_BYTES_MAX).then_some(added)
    };
    attempt(true, true)
        .or_else(|| general.and_then(|_| attempt(true, false).or_else(|| attempt(false, false))))
        .or_else(|| targets.iter().any(|target| mask_of(target).is_some()).then(|| all(false, false)))
}

/// A copy of the body for each of `added`, in order, with those fields in place of `replaced`. Blocks.
fn stage_copies(
    bodies: &Arc<Bodies>,
    body: &BodyRef,
    replaced: Range<u64>,
    added: &[String],
) -> io::Result<Vec<BodyRef>> {
    let mut copies: BTreeMap<&String, Option<BodyRef>> = added.iter().map(|fields| (fields, None)).collect();
    for (fields, copy) in &mut copies {
        *copy = Some(with_fields(bodies, body, replaced.clone(), fields)?);
    }
    Ok(added.iter().filter_map(|fields| copies.get(fields)?.clone()).collect())
}

/// Gives each target its verdict, if the message was judged on reception.
async fn judge(filter: &SpamFilter, arrival: &Arrival, top: &Top, targets: &mut [LocalTarget]) {
    let Some((recorded, _)) = &top.verdict else { return };
    // Only the filter records decisive reasons. They hold if it was switched off while the message was queued.
    if !filter.is_on() && !recorded.is_certain() {
        return;
    }
    if top.is_addressed {
        return targets.iter_mut().for_each(|target| target.verdict = Some(recorded.clone()));
    }
    let content = content(filter, arrival).await;
    let assessment = Assessment { id: arrival.id, content, reasons: recorded.shared_reasons() };
    let asked: Vec<_> = targets.iter().map(|target| filter.judge.verdict(&assessment, Some(target.account))).collect();
    let verdicts = stream::iter(asked).buffered(CONCURRENT_VERDICTS_MAX).collect::<Vec<_>>().boxed().await;
    targets.iter_mut().zip(verdicts).for_each(|(target, verdict)| target.verdict = Some(verdict));
}

/// Reads the message, unless its session on this node has. `None` when it cannot be parsed.
async fn content(filter: &SpamFilter, arrival: &Arrival) -> Option<Arc<Content>> {
    if let Some(content) = filter.judge.shared_content(arrival.id) {
        return Some(content);
    }
    let (id, parser, bodies, body) = (arrival.id, filter.clone(), filter.node.cluster.bodies(), arrival.body.clone());
    let read = blocking(move || {
        let source = MessageSource::of(&bodies, &body);
        let parsed = parser.judge.parse(id, &mut &source)?;
        let header = head(&source, HEADER_SECTION_BYTES_MAX).unwrap_or_default();
        let sender = Sender::of_stored(&parsed.excerpt, &header);
        Some(Arc::new((parsed, sender)))
    });
    read.await.ok().flatten()
}

/// The record comes before the message, so a pending mask that has had mail never expires.
pub async fn with_masks<'a>(
    shards: &Shards,
    directory: Option<&Directory>,
    shard: GroupId,
    targets: &'a [LocalTarget],
) -> Result<Cow<'a, [LocalTarget]>, Reply> {
    let Some(directory) = directory else { return Ok(Cow::Borrowed(targets)) };
    let (mut targets, mut recorded, now) = (targets.to_vec(), Vec::new(), shards.clock.now());
    // Without a quorum of the directory the mail is still delivered, by what this node knows.
    mark(directory, &mut targets).boxed().await.map_err(unread)?;
    for target in &targets {
        if let Some(Masked::Known(mask)) = &target.mask
            && !recorded.contains(&mask.address)
        {
            recorded.push(mask.address.clone());
            shards.change_in(shard, record_message(target.account, mask, now)).boxed().await?;
        }
    }
    Ok(Cow::Owned(targets))
}

/// Sets [`LocalTarget::mask`]. Returns whether it is certain that no other recipient is a mask.
pub async fn mark(directory: &Directory, targets: &mut [LocalTarget]) -> Result<bool, ReadError> {
    let is_current = directory.catch_up().await;
    for target in targets.iter_mut() {
        target.mask = masks::find(directory, &target.recipient)?;
    }
    Ok(is_current || targets.iter().all(|target| target.mask != Some(Masked::Possible)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::masks::{Mask, State};
    use spam::reason::{Cause, Points, Reason};

    #[test]
    fn a_mask_is_named_in_a_message_of_any_size() {
        let to = |local: &str| Address::parse(&format!("{local}@x.org")).unwrap();
        let mut targets = ["ann", "bob", "a2b3c4d5e6f7+a"]
            .map(|local| LocalTarget::new(AccountId(1), String::new(), to(local), None));
        let address = to("a2b3c4d5e6f7");
        let mask = Mask { address: address.to_string(), creator: AccountId(1), state: State::Enabled, created_at: 1 };
        targets[2].mask = Some(Masked::Known(mask));
        let added = own_fields(&targets, None, DELIVERED_TO_COPIES_BYTES_MAX + 1).unwrap();
        assert_eq!(added, [String::new(), String::new(), delivered_to(&address)]);
    }

    #[test]
    fn copies_of_a_large_message_lose_their_reasons_and_keep_their_outcome() {
        let verdict = |tenths| Verdict::of(vec![Reason::new(Cause::Model, tenths)], Points(50));
        let targets = [10, 20, 60].map(|tenths| LocalTarget {
            verdict: Some(verdict(tenths)),
            ..LocalTarget::new(AccountId(1), String::new(), Address::parse("all@example.org").unwrap(), None)
        });
        let last = |bytes| own_fields(&targets, Some(&verdict(30)), bytes)?.pop();
        assert!(last(1000).unwrap().ends_with("yes, 6 of 5;\r\n\tmodel=6\r\n"));
        assert!(last(DELIVERED_TO_COPIES_BYTES_MAX).unwrap().ends_with("yes, 3 of 5;\r\n\tmodel=3\r\n"));
        assert_eq!(last(DELIVERED_TO_COPIES_BYTES_MAX + 1), None);
    }
}
