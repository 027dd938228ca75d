//! Work at times that an account's objects name. The leader of a shard keeps each account's next time in memory, and
//! sleeps until one comes or the objects change. A new leader looks at every account that has such objects.

mod times;

use crate::limits::due::{DUE_ACCOUNTS_AT_ONCE, DUE_LOOK_AGAIN_WAIT};
use cluster::limits::BEAT;
use cluster::runtime::{Instant, blocking, next_beat, sleep, timeout_at};
use cluster::{Cluster, ReadView};
use mail_core::replication::following::follow;
use mail_core::replication::object_news::ObjectNews;
use mail_core::runner::{JobHandle, Outcome};
use model::mailbox::journal::{self, Kind};
use model::mailbox::lookup;
use model::{AccountId, ReadError, UnixMillis};
use protocols_base::store::StoreError;
use std::time::Duration;
use times::Times;

/// One kind of work in one shard.
pub trait Work: Send + Sync {
    /// An account is due when one of these objects changes.
    const KIND: Kind;
    /// The least pause between two looks at the shard.
    const SLEEP_MIN: Duration;
    /// The least pause between two looks at all its accounts. A busy shard may lose changes again and again.
    const RESCAN_WAIT: Duration;

    fn now(&self) -> UnixMillis;

    /// Does what is due, and returns when the account is due next. It must be harmless to repeat.
    fn look_at(
        &mut self,
        account: AccountId,
        now: UnixMillis,
    ) -> impl Future<Output = Result<Option<UnixMillis>, StoreError>> + Send;
}

/// Serves the job's shard. Never ends.
pub async fn serve<W: Work>(cluster: Cluster, job: JobHandle, work: W) -> ! {
    let news = ObjectNews::of(W::KIND);
    let hearing = follow(&cluster, job.group(), |notice| news.hear(notice));
    let working = async {
        let mut shard = Shard { cluster: &cluster, job: &job, work, times: Times::default() };
        let mut looked_at_all: Option<Instant> = None;
        loop {
            let _ = timeout_at(next_beat(shard.rest()), news.come()).await;

            let changed = news.take(looked_at_all.is_none_or(|at| at.elapsed() + BEAT >= W::RESCAN_WAIT));
            shard.times.look_at_once(changed.accounts.iter().copied());
            if changed.is_any {
                looked_at_all = Some(Instant::now());
                job.report(shard.find_accounts().await.inspect_err(|_| news.put_back(changed)));
            }

            shard.look().await;
            sleep(W::SLEEP_MIN).await;
        }
    };
    futures::future::join(hearing, working).await.0
}

struct Shard<'a, W> {
    cluster: &'a Cluster,
    job: &'a JobHandle,
    work: W,
    times: Times,
}

impl<W: Work> Shard<'_, W> {
    /// How long nothing is due.
    fn rest(&self) -> Duration {
        let now = self.work.now();
        let next = self.times.next().map(|at| Duration::from_millis(at.saturating_sub(now)));
        next.unwrap_or(DUE_LOOK_AGAIN_WAIT).min(DUE_LOOK_AGAIN_WAIT)
    }

    async fn find_accounts(&mut self) -> Outcome {
        let (view, kind) = (self.cluster.read(self.job.group()).await?, W::KIND);
        self.times.look_at_once(blocking(move || accounts(&view, kind)).await??);
        Ok(())
    }

    /// Looks at the accounts that are due.
    async fn look(&mut self) {
        let now = self.work.now();
        for account in self.times.due(now) {
            let looked = self.work.look_at(account, now).await;
            self.job.note(&looked);
            let next = looked.unwrap_or_else(|error| {
                let (shard, kind) = (self.job.group(), W::KIND.number());
                tracing::debug!(%shard, kind, ?account, ?error, "due work failed, will retry");
                Some(now + DUE_LOOK_AGAIN_WAIT.as_millis() as UnixMillis)
            });
            self.times.set(account, next);
        }
    }
}

/// Accounts of the shard that have objects of this kind. Blocks.
fn accounts(view: &ReadView, kind: Kind) -> Result<Vec<AccountId>, ReadError> {
    let (mut found, mut next) = (Vec::new(), Some(None));
    while let Some(last) = next {
        let accounts = lookup::accounts(view, last, DUE_ACCOUNTS_AT_ONCE)?;
        next = accounts.last().map(|(latest, _)| Some(*latest));
        for (account, _) in accounts {
            if journal::kind(view, account, kind)?.count > 0 {
                found.push(account);
            }
        }
    }
    Ok(found)
}
