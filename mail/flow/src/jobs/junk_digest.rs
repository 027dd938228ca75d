//! A shard's leader delivers the Junk digests of its accounts.

use crate::delivery::{Delivery, DigestRoute};
use faults::Fault;
use futures::FutureExt as _;
use mail_core::accounts::Account;
use mail_core::ids;
use mail_core::live::Live;
use mail_core::runner::Outcome;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::Sending;
use mail_mailbox::mailbox::throttle::Pace;
use model::{AccountId, GroupId, UnixMillis};
use std::time::Duration;

/// The job's state for one shard.
#[derive(Clone)]
pub(super) struct Digests {
    filter: SpamFilter,
    delivery: Delivery,
    site: Live<Option<String>>,
    last_round: UnixMillis,
}

impl Digests {
    pub fn new(filter: SpamFilter, delivery: Delivery, site: Live<Option<String>>) -> Digests {
        Digests { filter, delivery, site, last_round: 0 }
    }

    /// Does nothing until the next search is due. One account's failure does not stop the others.
    pub async fn round(&mut self, shard: GroupId) -> Outcome {
        let (removals, now) = (self.filter.digest_removals(), self.filter.clock.trusted_now());
        let (Some(removals), Some(now)) = (removals, now) else { return Ok(()) };
        if Duration::from_millis(now.abs_diff(self.last_round)) < removals.search_interval() {
            return Ok(());
        }
        if mail_core::backup_settings::may_be_trial(&self.filter.directory)? {
            return Ok(());
        }
        let accounts = self.filter.accounts_for_digest(shard).await?;
        if !accounts.is_empty() && !self.filter.directory.catch_up().await {
            return Err("the directory cannot be read".into());
        }
        let (mut pace, mut outcome) = (Pace::new(&self.filter.cluster, shard), Ok(()));
        for account in accounts {
            pace.next().await;
            let served = self.serve(shard, account).await;
            outcome = outcome.and(served);
            if !self.filter.cluster.leads(shard) {
                break;
            }
        }
        outcome.map(|()| self.last_round = now)
    }

    async fn serve(&self, shard: GroupId, account: AccountId) -> Outcome {
        let Some(row) = self.filter.directory.account_by_id(account)? else { return Ok(()) };
        let owner = Account { id: account, shard, address: row.address };
        let route = self.delivery.digest_route(&owner).boxed().await;
        let route = route.map_err(|reply| format!("a Junk digest was not delivered: {reply}"))?;
        let fingerprint = route.as_ref().map_or(DigestRoute::NOWHERE, DigestRoute::fingerprint);
        let targets = route.as_ref().map(|route| route.accounts()).unwrap_or_default();
        self.delivery.confirm_digests(&self.filter, &owner, &targets).boxed().await?;
        let sending = self.filter.advance_digest(shard, account, fingerprint).await?;
        let (Some(sending), Some(route)) = (sending, route) else { return Ok(()) };
        let Sending { mut id, .. } = sending;
        if faults::planted(Fault::DigestIdRandom) {
            id = ids::operation(self.filter.clock.now());
        }
        let written = self.filter.write_digest((shard, account), sending, self.site.get(), fingerprint);
        let Some(text) = written.await? else { return Ok(()) };
        let delivered = self.delivery.send_digest(&owner, route, id, text).boxed().await;
        delivered.map_err(|reply| format!("a Junk digest was not delivered: {reply}"))?;
        self.delivery.confirm_digests(&self.filter, &owner, &targets).boxed().await?;
        self.filter.advance_digest(shard, account, fingerprint).await?;
        Ok(())
    }
}
