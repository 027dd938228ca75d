//! The snoozed messages of a shard that this node leads: carries out the plan of each account that is due.

use super::plan::{Plan, plan, without_mark};
use crate::due::{self, Work};
use crate::limits::THREAD_HEADER_BYTES_MAX;
use crate::limits::snooze::{SNOOZE_LOOK_AGAIN_WAIT, SNOOZE_SLEEP_MIN};
use crate::recipients::Policy;
use cluster::runtime::blocking;
use mail_core::accounts::{Account, Proposer};
use mail_core::body::beginning;
use mail_core::directory::{Directory, LocalDirectory};
use mail_core::runner::JobHandle;
use model::mailbox::MailboxCommand;
use model::mailbox::email_set::EmailResult;
use model::mailbox::journal::Kind;
use model::{AccountId, BodyHash, GroupId, Reply, UnixMillis};
use protocols_base::store::StoreError;
use protocols_jmap::AddressKind;
use std::time::Duration;

/// Serves a shard. Never ends.
pub async fn serve(proposer: Proposer, job: JobHandle) -> ! {
    let shard = job.group();
    due::serve(proposer.cluster.clone(), job, Shard { proposer, shard }).await
}

struct Shard {
    proposer: Proposer,
    shard: GroupId,
}

impl Work for Shard {
    const KIND: Kind = Kind::SNOOZE;
    const SLEEP_MIN: Duration = SNOOZE_SLEEP_MIN;
    const RESCAN_WAIT: Duration = SNOOZE_LOOK_AGAIN_WAIT;

    /// The time, without a stop that may have been a jump of the clock.
    fn now(&self) -> UnixMillis {
        let clock = &self.proposer.clock;
        let stopped_ms = clock.doubtful_stop().map_or(0, |stop| stop.end - stop.start);
        clock.now().saturating_sub(stopped_ms)
    }

    async fn look_at(&mut self, account: AccountId, now: UnixMillis) -> Result<Option<UnixMillis>, StoreError> {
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
}

impl Shard {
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
