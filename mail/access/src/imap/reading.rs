//! Runs a read of rows where the shard's replica is: on this node, or on another one in a single round trip.

use crate::limits::{READ_PATIENCE, READS_AT_ONCE};
use cluster::ReadView;
use futures::future::join_all;
use mail_core::accounts::Account;
use mail_core::delegation::{Call, Kinds, Target};
use mail_mailbox::reading::snapshots::Snapshots;
use mail_mailbox::{Mailboxes, on_blocking_thread, unread};
use model::{AccountId, GroupId, Read, ReadError};
use protocols_base::store::StoreError;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// A read of one account's rows. Unlike a [`mail_core::delegation::Query`] it may be answered from stale rows (I10).
pub(super) trait RowRead: Serialize + DeserializeOwned + Send + Sync + 'static {
    /// See [`Call::KIND`].
    const KIND: &'static str;
    type Answer: Serialize + DeserializeOwned + Send + 'static;

    /// Whether it reads only a row or two, which costs less than a hop to a blocking thread.
    fn is_small(&self) -> bool {
        false
    }

    fn read(self, rows: Rows<'_>) -> Result<Self::Answer, ReadError>;
}

/// What a [`RowRead`] reads.
#[derive(Clone, Copy)]
pub(super) struct Rows<'a> {
    pub from: &'a dyn Read,
    pub account: AccountId,
    pub snapshots: &'a Snapshots,
}

/// Which rows may answer a read, and how long it waits for a leader.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) enum Freshness {
    /// Rows with everything that was acknowledged before.
    Current(Duration),
    /// As [`Mailboxes::view_or_stale`].
    OrStale(Option<Duration>),
}

impl Freshness {
    pub const CURRENT: Freshness = Freshness::Current(READ_PATIENCE);
}

#[derive(Serialize, Deserialize)]
struct Reading<R> {
    shard: GroupId,
    account: AccountId,
    freshness: Freshness,
    read: R,
}

impl<R: RowRead> Reading<R> {
    async fn here(self, mailboxes: &Mailboxes) -> Result<(R::Answer, bool), StoreError> {
        let (view, stale) = match self.freshness {
            Freshness::Current(patience) => (mailboxes.view_within(self.shard, patience).await?, false),
            Freshness::OrStale(patience) => mailboxes.view_or_stale(self.shard, patience).await?,
        };
        Ok((in_view(mailboxes, view, self.account, self.read).await?, stale))
    }
}

impl<R: RowRead> Call for Reading<R> {
    const KIND: &'static str = R::KIND;
    type Context = Mailboxes;
    type Answer = (R::Answer, bool);

    async fn run(self, mailboxes: Mailboxes) -> Result<(R::Answer, bool), StoreError> {
        self.here(&mailboxes).await
    }
}

/// Serves `R` for other nodes.
pub(super) fn serve<R: RowRead>(kinds: &mut Kinds, mailboxes: &Mailboxes) {
    kinds.call::<Reading<R>>(mailboxes);
}

/// The answer, and whether it comes from stale rows.
pub(super) async fn read<R: RowRead>(
    mailboxes: &Mailboxes,
    target: Target,
    freshness: Freshness,
    read: R,
) -> Result<(R::Answer, bool), StoreError> {
    let reading = Reading { shard: target.shard, account: target.account, freshness, read };
    if matches!(freshness, Freshness::OrStale(None)) || mailboxes.delegator().runs_here(target.shard) {
        return reading.here(mailboxes).await;
    }
    mailboxes.delegator().call(target, reading, mailboxes).await
}

/// As [`read`], never from stale rows.
pub(super) async fn current<R: RowRead>(
    mailboxes: &Mailboxes,
    owner: &Account,
    wanted: R,
) -> Result<R::Answer, StoreError> {
    Ok(read(mailboxes, Target::from(owner), Freshness::CURRENT, wanted).await?.0)
}

/// Reads from rows that the caller has opened.
pub(super) async fn in_view<R: RowRead>(
    mailboxes: &Mailboxes,
    view: ReadView,
    account: AccountId,
    read: R,
) -> Result<R::Answer, StoreError> {
    let (is_quick, snapshots) = (read.is_small() && !view.is_elsewhere(), mailboxes.snapshots.clone());
    let look =
        move || read.read(Rows { from: &view, account, snapshots: &snapshots }).map_err(|error| unread(&view, &error));
    if is_quick { look() } else { on_blocking_thread(look).await }
}

/// As [`read`] for several, whose round trips overlap. The results are in the same order.
pub(super) async fn each<R: RowRead>(
    mailboxes: &Mailboxes,
    freshness: Freshness,
    reads: Vec<(Target, R)>,
) -> Vec<Result<(R::Answer, bool), StoreError>> {
    let (mut left, mut results) = (reads.into_iter(), Vec::new());
    while !left.as_slice().is_empty() {
        let mut running = Vec::new();
        for (target, wanted) in left.by_ref().take(READS_AT_ONCE) {
            running.push(read(mailboxes, target, freshness, wanted));
        }
        let done = join_all(running).await;
        results.extend(done);
    }
    results
}

/// Reads something for each item that is given, with one read per account: `combine` makes it from that account's
/// items. Returns the answers in the order of the items, and whether any comes from stale rows.
pub(super) async fn by_account<I: Send, T: Send, R: RowRead<Answer = Vec<T>>>(
    mailboxes: &Mailboxes,
    freshness: Freshness,
    items: Vec<Option<(Target, I)>>,
    combine: impl Fn(AccountId, Vec<I>) -> R + Send,
) -> Result<(Vec<Option<T>>, bool), StoreError> {
    let mut answers: Vec<Option<T>> = items.iter().map(|_| None).collect();
    let (mut positions, mut reads) = (Vec::new(), Vec::new());
    for ((shard, account), (at, items)) in grouped(items) {
        positions.push(at);
        reads.push((Target { shard, account }, combine(account, items)));
    }
    let (results, mut is_stale) = (each(mailboxes, freshness, reads).await, false);
    for (positions, result) in positions.into_iter().zip(results) {
        let (found, stale) = result?;
        is_stale |= stale;
        for (at, found) in positions.into_iter().zip(found) {
            *answers.get_mut(at).ok_or(StoreError::Internal)? = Some(found);
        }
    }
    Ok((answers, is_stale))
}

/// The items of each account, with their positions.
type Groups<I> = BTreeMap<(GroupId, AccountId), (Vec<usize>, Vec<I>)>;

fn grouped<I>(items: Vec<Option<(Target, I)>>) -> Groups<I> {
    let mut groups: Groups<I> = BTreeMap::new();
    for (at, item) in items.into_iter().enumerate() {
        if let Some((target, item)) = item {
            let (positions, items) = groups.entry((target.shard, target.account)).or_default();
            positions.push(at);
            items.push(item);
        }
    }
    groups
}
