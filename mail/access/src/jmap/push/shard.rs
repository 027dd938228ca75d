//! The push subscriptions of a shard that this node leads: a task for each, started and ended as they come and go.

use super::Pusher;
use super::subscriber::{Kept, Subscriber};
use crate::limits::push::{PUSH_ACCOUNTS_AT_ONCE, PUSH_LOOK_AGAIN_WAIT};
use cluster::ReadView;
use cluster::runtime::{Instant, blocking, timeout};
use mail_core::accounts::Account;
use mail_core::replication::following::follow;
use mail_core::replication::object_news::{Changed, ObjectNews};
use mail_core::runner::{JobHandle, Outcome};
use model::mailbox::journal::{self, Kind};
use model::mailbox::{lookup, row};
use model::{AccountId, Read, ReadError};
use protocols_jmap::push_subscription::subscriptions;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio_util::sync::DropGuard;

/// A subscription that is served.
struct Served {
    latest: watch::Sender<Kept>,
    _place: OwnedSemaphorePermit,
    _task: DropGuard,
}

type Subscriptions = BTreeMap<String, Kept>;

/// Serves the subscriptions of a shard. Never ends.
pub async fn serve(pusher: Arc<Pusher>, job: JobHandle) -> ! {
    let shard = job.group();
    let (cluster, news) = (pusher.mailboxes.proposer().cluster.clone(), ObjectNews::of(Kind::PUSH_SUBSCRIPTION));
    let hearing = follow(&cluster, shard, |notice| news.hear(notice));
    let working = async {
        let mut all = Shard { pusher, job: job.clone(), served: BTreeMap::new() };
        let mut looked_at_all: Option<Instant> = None;
        loop {
            // What was put off or failed is tried again after a while.
            let _ = timeout(PUSH_LOOK_AGAIN_WAIT, news.come()).await;
            // A busy shard may lose changes again and again, and each time all its accounts are looked at.
            let may_look_at_all = looked_at_all.is_none_or(|at| at.elapsed() >= PUSH_LOOK_AGAIN_WAIT);
            let changed = news.take(may_look_at_all);
            if changed.is_any {
                looked_at_all = Some(Instant::now());
            }
            if !changed.is_any && changed.accounts.is_empty() {
                continue;
            }
            job.report(all.look(changed.clone()).await.inspect_err(|_| news.put_back(changed)));
        }
    };
    futures::future::join(hearing, working).await.0
}

struct Shard {
    pusher: Arc<Pusher>,
    job: JobHandle,
    served: BTreeMap<AccountId, BTreeMap<String, Served>>,
}

impl Shard {
    /// Reads the subscriptions of accounts that changed and brings the tasks in line with them.
    async fn look(&mut self, changed: Changed) -> Outcome {
        let cluster = &self.pusher.mailboxes.proposer().cluster;
        let view = cluster.read(self.job.group()).await?;
        let is_any = changed.is_any;
        let found = blocking(move || read(&view, changed)).await??;
        if is_any {
            self.served.retain(|account, _| found.contains_key(account));
        }
        for (account, (address, subscriptions)) in found {
            let owner = Account { id: account, shard: self.job.group(), address };
            self.update(&owner, subscriptions, is_any);
        }
        Ok(())
    }

    /// `has_missed`: clients may have missed changes that an earlier leader did not send.
    fn update(&mut self, owner: &Account, subscriptions: Subscriptions, has_missed: bool) {
        let served = self.served.entry(owner.id).or_default();
        served.retain(|id, _| subscriptions.contains_key(id));
        for (id, kept) in subscriptions {
            if let Some(served) = served.get(&id) {
                served.latest.send_if_modified(|latest| {
                    let is_new = *latest != kept;
                    *latest = kept;
                    is_new
                });
                continue;
            }
            let Ok(place) = self.pusher.places.clone().try_acquire_owned() else {
                tracing::warn!(account = owner.address, "push subscription ignored: this node has too many");
                continue;
            };
            let (latest, receiver) = watch::channel(kept);
            let subscriber = Subscriber::new(self.pusher.clone(), owner.clone(), id.clone(), receiver);
            let task = self.job.spawn(move |_| subscriber.clone().run(has_missed));
            served.insert(id, Served { latest, _place: place, _task: task });
        }
        if served.is_empty() {
            self.served.remove(&owner.id);
        }
    }
}

/// The subscriptions of changed accounts with the accounts' addresses. Blocks.
fn read(view: &ReadView, changed: Changed) -> Result<BTreeMap<AccountId, (String, Subscriptions)>, ReadError> {
    let mut found = BTreeMap::new();
    for account in changed.accounts {
        found.insert(account, of_account(view, account)?);
    }
    let mut next = changed.is_any.then_some(None);
    while let Some(last) = next {
        let accounts = lookup::accounts(view, last, PUSH_ACCOUNTS_AT_ONCE)?;
        next = accounts.last().map(|(latest, _)| Some(*latest));
        for (account, _) in accounts {
            if journal::kind(view, account, Kind::PUSH_SUBSCRIPTION)?.count > 0 {
                found.insert(account, of_account(view, account)?);
            }
        }
    }
    Ok(found)
}

fn of_account(from: &dyn Read, account: AccountId) -> Result<(String, Subscriptions), ReadError> {
    let Some(row) = row::account(from, account)?.filter(|row| !row.removed) else { return Ok(Default::default()) };
    let kept = subscriptions(from, account)?.into_iter();
    Ok((row.address, kept.map(|(id, row, subscription)| (id, Kept { subscription, changed: row.changed })).collect()))
}
