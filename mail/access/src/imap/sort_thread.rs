//! SORT and THREAD: gives the keys of messages to the machine's own collector, on blocking threads, turn by turn. The keys of a message are kept
//! in the `cache` column, so that a mailbox is read once, and those used lately in memory ([`mail_mailbox::reading::sort_cache`]).

use super::search::confirm_gone;
use crate::limits::{LOOKUP_MESSAGES, THREAD_HEADER_BYTES_MAX};
use cluster::runtime::Instant;
use mail_core::accounts::Account;
use mail_core::delegation::Call;
use mail_mailbox::reading::lookup::{Found, Lookup, ORDER_RECORD, Wanted};
use mail_mailbox::reading::sort_cache::Known;
use mail_mailbox::{Mailboxes, on_blocking_thread, unread};
use model::{FolderId, Uid, codec};
use protocols_base::mime::{OrderKeys, read_range};
use protocols_base::store::StoreError;
use protocols_imap::order::{OrderPlan, Ordered};
use serde::{Deserialize, Serialize};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// A SORT or THREAD as delegated work.
#[derive(Serialize, Deserialize)]
pub(super) struct Sort {
    pub owner: Account,
    pub folder: FolderId,
    pub plan: Arc<OrderPlan>,
    pub patience: Option<Duration>,
}

impl Call for Sort {
    const KIND: &'static str = "imap.sort";
    type Context = Mailboxes;
    type Answer = (Ordered, bool);

    /// The messages of a plan in order, which are in `folder`, whatever the plan calls it, and whether the rows were
    /// stale. Those that are gone are left out.
    ///
    /// Dropping the future ends the work.
    async fn run(self, mailboxes: Mailboxes) -> Result<(Ordered, bool), StoreError> {
        let Sort { owner, folder, plan, patience } = self;
        let cancelled = CancellationToken::new();
        let _ends_with_this_future = cancelled.clone().drop_guard();
        let lookup = mailboxes.lookup(&owner, folder, patience, cancelled).await?;
        let stale = lookup.stale;
        let (orders, wanted, account) = (mailboxes.orders.clone(), plan.clone(), owner.id);
        let known = on_blocking_thread(move || Ok(orders.take(account, folder, &wanted))).await?;
        let mut ordering = Ordering { lookup, next: known.uids.len(), plan, known, absent: Vec::new() };
        while !ordering.is_over() {
            let turn = mailboxes.turns.take(owner.id).await;
            ordering = on_blocking_thread(move || {
                ordering.advance(turn.end())?;
                Ok(ordering)
            })
            .await?;
        }
        let Ordering { mut known, plan, absent, .. } = ordering;
        confirm_gone(&mailboxes, &owner, folder, absent, stale).await?;
        let (turn, orders) = (mailboxes.turns.take(owner.id).await, mailboxes.orders.clone());
        let ordered = on_blocking_thread(move || {
            let _turn = turn;
            let ordered = known.ordered(&plan.uids);
            orders.keep(account, folder, plan.order.clone(), known);
            Ok(ordered)
        });
        Ok((ordered.await?, stale))
    }
}

/// Messages on their way into the collector.
struct Ordering {
    lookup: Lookup,
    plan: Arc<OrderPlan>,
    known: Known,
    /// The message to go on with.
    next: usize,
    /// Those that are in the rows but whose bodies are nowhere.
    absent: Vec<Uid>,
}

impl Ordering {
    fn is_over(&self) -> bool {
        self.next >= self.plan.uids.len()
    }

    /// Adds messages until `end`, some at least.
    fn advance(&mut self, end: Instant) -> Result<(), StoreError> {
        let plan = Arc::clone(&self.plan);
        for uids in plan.uids.get(self.next..).unwrap_or_default().chunks(LOOKUP_MESSAGES) {
            self.add(uids, end)?;
            if self.lookup.cancelled.is_cancelled() {
                return Err(StoreError::Unavailable);
            }
            if Instant::now() >= end {
                break;
            }
        }
        Ok(())
    }

    /// Adds the first of these messages: all whose keys are kept, and others as long as there is time.
    fn add(&mut self, uids: &[Uid], end: Instant) -> Result<(), StoreError> {
        let unread = |error| unread(&self.lookup.view, &error);
        let records = self.lookup.records(uids, ORDER_RECORD).map_err(unread)?;
        let known = records.into_iter().filter_map(|(uid, record)| Some((uid, decode(&record)?)));
        let mut known = known.collect::<Vec<(Uid, OrderKeys)>>().into_iter().peekable();
        let mut found = None;
        for uid in uids {
            if let Some((_, keys)) = known.next_if(|(known, _)| known == uid) {
                self.known.collector.add(*uid, keys);
            } else {
                let found = match &mut found {
                    Some(found) => found,
                    None => {
                        let wanted = Wanted { row: true, thread: false, digest: None };
                        let left = uids.get(uids.partition_point(|other| other < uid)..).unwrap_or_default();
                        found.insert(self.lookup.find(left, wanted).map_err(unread)?)
                    }
                };
                let message = found.binary_search_by_key(uid, |message| message.uid).ok().and_then(|at| found.get(at));
                match message {
                    Some(message) => match keys_of(&self.lookup, message) {
                        Ok(keys) => {
                            self.lookup.remember(*uid, ORDER_RECORD, codec::encode(&keys));
                            self.known.collector.add(*uid, keys);
                        }
                        Err(error) if error.kind() == io::ErrorKind::NotFound => self.absent.push(*uid),
                        Err(error) => {
                            tracing::warn!(uid, %error, "failed to read a message for sorting");
                            return Err(StoreError::Unavailable);
                        }
                    },
                    // Old rows do not tell what was expunged from what has not come yet.
                    None if self.lookup.stale => return Err(StoreError::Unavailable),
                    None => {}
                }
                if Instant::now() >= end {
                    self.next += 1;
                    return Ok(());
                }
            }
            self.next += 1;
        }
        Ok(())
    }
}

fn decode(record: &[u8]) -> Option<OrderKeys> {
    codec::decode(record).ok().filter(OrderKeys::is_current)
}

/// Reads the header of a message.
fn keys_of(lookup: &Lookup, message: &Found) -> io::Result<OrderKeys> {
    let (source, facts) = (lookup.source(message), message.facts(None));
    let header = read_range(&mut &source, 0..facts.size_bytes, THREAD_HEADER_BYTES_MAX)?;
    Ok(OrderKeys::new(&header, facts.internaldate, facts.size_bytes))
}
