//! The snoozed messages of a shard that this node leads: waits for the next time or change, and carries out the plan of each account
//! that is due.

use super::plan::{Plan, plan, without_mark};
use super::times::Times;
use crate::limits::THREAD_HEADER_BYTES_MAX;
use crate::limits::snooze::{SNOOZE_ACCOUNTS_AT_ONCE, SNOOZE_LOOK_AGAIN_WAIT, SNOOZE_SLEEP_MIN};
use crate::recipients::Policy;
use cluster::ReadView;
use cluster::limits::BEAT;
use cluster::runtime::{Instant, blocking, next_beat, sleep, timeout_at};
use mail_core::accounts::{Account, Proposer};
use mail_core::body::beginning;
use mail_core::directory::{Directory, LocalDirectory};
use mail_core::replication::following::follow;
use mail_core::replication::object_news::ObjectNews;
use mail_core::runner::{JobHandle, Outcome};
use model::mailbox::email_set::EmailResult;
use model::mailbox::journal::{self, Kind};
use model::mailbox::{MailboxCommand, lookup};
use model::{AccountId, BodyHash, GroupId, ReadError, Reply, UnixMillis};
use protocols::imap::store::StoreError;
use protocols::jmap::AddressKind;
use std::convert::Infallible;
use std::time::Duration;

/// Serves a shard. Never ends.
pub async fn serve(proposer: Proposer, job: JobHandle) -> Infallible {
    let shard = job.group();
    let (cluster, news) = (proposer.cluster.clone(), ObjectNews::of(Kind::SNOOZE));
    let hearing = follow(&cluster, shard, |notice| news.hear(notice));
    let working = async {
        let mut all = Shard { proposer, shard, times: Times::default() };
        let mut looked_at_all: Option<Instant> = None;
        loop {
            let _ = timeout_at(next_beat(all.rest()), news.come()).await;
            // A busy shard may lose changes again and again, and each time all its accounts are looked at.
            let changed = news.take(looked_at_all.is_none_or(|at| at.elapsed() + BEAT >= SNOOZE_LOOK_AGAIN_WAIT));
            all.times.look_at_once(changed.accounts.iter().copied());
            if changed.is_any {
                looked_at_all = Some(Instant::now());
                job.report(all.find_accounts().await.inspect_err(|_| news.put_back(changed)));
            }
            all.look(&job).await;
            sleep(SNOOZE_SLEEP_MIN).await;
        }
    };
    futures::join!(hearing, working).0
}

struct Shard {
    proposer: Proposer,
    shard: GroupId,
    times: Times,
}

impl Shard {
    /// The time, without a stop that may have been a jump of the clock.
    fn now(&self) -> UnixMillis {
        let clock = &self.proposer.clock;
        let stopped_ms = clock.doubtful_stop().map_or(0, |stop| stop.end - stop.start);
        clock.now().saturating_sub(stopped_ms)
    }

    /// How long nothing is due.
    fn rest(&self) -> Duration {
        let now = self.now();
        let next = self.times.next().map(|at| Duration::from_millis(at.saturating_sub(now)));
        next.unwrap_or(SNOOZE_LOOK_AGAIN_WAIT).min(SNOOZE_LOOK_AGAIN_WAIT)
    }

    /// Looks for all accounts with snoozed messages.
    async fn find_accounts(&mut self) -> Outcome {
        let view = self.proposer.cluster.read(self.shard).await?;
        self.times.look_at_once(blocking(move || accounts(&view)).await??);
        Ok(())
    }

    /// Carries out the plans of the accounts that are due.
    async fn look(&mut self, job: &JobHandle) {
        let now = self.now();
        for account in self.times.due(now) {
            let looked = self.look_at(account, now).await;
            job.note(&looked);
            let next = match looked {
                Ok(next) => next,
                Err(error) => {
                    tracing::debug!(shard = %self.shard, ?account, ?error, "snoozed messages wait, will retry");
                    Some(now + SNOOZE_LOOK_AGAIN_WAIT.as_millis() as UnixMillis)
                }
            };
            self.times.set(account, next);
        }
    }

    async fn look_at(&self, account: AccountId, now: UnixMillis) -> Result<Option<UnixMillis>, StoreError> {
        let view = self.proposer.cluster.read(self.shard).await.map_err(|_| StoreError::Unavailable)?;
        let bodies = self.proposer.cluster.bodies();
        let heads = move |hash: &BodyHash| {
            let head = bodies.open_body(hash).and_then(|body| beginning(&body, THREAD_HEADER_BYTES_MAX));
            head.inspect_err(|error| tracing::warn!(%error, "failed to read a header for a reminder"))
                .unwrap_or_default()
        };
        let cluster = self.proposer.cluster.clone();
        let is_own = move |address: &str| {
            let directory = Directory::new(LocalDirectory(cluster.clone()));
            let kind = Policy { directory: &directory, hostname: "", now }.kind_of(account, address);
            // After a failure the reminder comes.
            !matches!(kind, Ok(None | Some(AddressKind::ForeignMask)))
        };
        let planned = blocking(move || plan(&view, &heads, &is_own, account, now)).await;
        let planned = planned.map_err(|_| StoreError::Internal)?;
        let Plan { address, commands, next } = planned.map_err(|_| StoreError::Internal)?;
        let owner = Account { id: account, shard: self.shard, address };
        for command in commands {
            match self.carry_out(&owner, command).await {
                // The account has changed meanwhile: the next look plans anew.
                Ok(()) | Err(StoreError::Stale) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(next)
    }

    async fn carry_out(&self, owner: &Account, command: MailboxCommand) -> Result<(), StoreError> {
        let propose = |command| self.proposer.carry_out(owner, self.proposer.operation(), command);
        let Reply::Emails { results, .. } = propose(command.clone()).await? else { return Ok(()) };
        tracing::debug!(account = owner.address, count = results.len(), "snoozed messages have returned");
        if results.contains(&EmailResult::Keywords) {
            propose(without_mark(command)).await?;
        }
        let is_done = |result: &EmailResult| matches!(result, EmailResult::Done | EmailResult::Keywords);
        if results.iter().all(is_done) { Ok(()) } else { Err(StoreError::Limit) }
    }
}

/// Accounts of the shard that have snoozed messages. Blocks.
fn accounts(view: &ReadView) -> Result<Vec<AccountId>, ReadError> {
    let (mut found, mut next) = (Vec::new(), Some(None));
    while let Some(last) = next {
        let accounts = lookup::accounts(view, last, SNOOZE_ACCOUNTS_AT_ONCE)?;
        next = accounts.last().map(|(latest, _)| Some(*latest));
        for (account, _) in accounts {
            if journal::kind(view, account, Kind::SNOOZE)?.count > 0 {
                found.push(account);
            }
        }
    }
    Ok(found)
}
