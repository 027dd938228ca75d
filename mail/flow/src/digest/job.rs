//! A shard's leader delivers the Junk digests of its accounts.

use super::receipt::{Receipts, stored_id};
use super::step::{accounts_for_digest, advance_digest, write_digest};
use crate::delivery::Delivery;
use crate::delivery::commit::{Content, Enqueuer, Shards, notify_owner, stage};
use crate::delivery::onward::digest_route::DigestRoute;
use faults::Fault;
use futures::FutureExt as _;
use mail_core::accounts::Account;
use mail_core::ids;
use mail_core::live::Live;
use mail_core::runner::Outcome;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::ledger::Sending;
use mail_mailbox::mailbox::throttle::Pace;
use model::limits::RESUMABLE_FOR_MS;
use model::{AccountId, GroupId, MessageId, UnixMillis};
use protocols::smtp::{Body, Mail, Reply};
use std::sync::Arc;
use std::time::Duration;

/// The job's state for one shard.
#[derive(Clone)]
pub struct Digests {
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
        let accounts = accounts_for_digest(&self.filter, shard).await?;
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
        let receipts = Receipts { filter: &self.filter, forwarding: self.delivery.forwarding() };
        let route = receipts.forwarding.digest_route(&owner).boxed().await;
        let route = route.map_err(|reply| format!("a Junk digest was not delivered: {reply}"))?;
        let fingerprint = route.as_ref().map_or(DigestRoute::NOWHERE, DigestRoute::fingerprint);
        let targets = route.as_ref().map(|route| route.accounts()).unwrap_or_default();
        receipts.confirm_digests(&owner, &targets).boxed().await?;
        let sending = advance_digest(&self.filter, shard, account, fingerprint).await?;
        let (Some(sending), Some(route)) = (sending, route) else { return Ok(()) };
        let Sending { mut id, .. } = sending;
        if faults::planted(Fault::DigestIdRandom) {
            id = ids::operation(self.filter.clock.now());
        }
        let written = write_digest(&self.filter, (shard, account), sending, self.site.get(), fingerprint);
        let Some(text) = written.await? else { return Ok(()) };
        let delivered = send_digest(&self.delivery.queue, &owner, route, id, text).boxed().await;
        delivered.map_err(|reply| format!("a Junk digest was not delivered: {reply}"))?;
        receipts.confirm_digests(&owner, &targets).boxed().await?;
        advance_digest(&self.filter, shard, account, fingerprint).await?;
        Ok(())
    }
}

/// Stores or queues the digest `id`. Again is no error: neither happens twice (I7, I8).
async fn send_digest(
    queue: &Enqueuer,
    owner: &Account,
    DigestRoute(recipients): DigestRoute,
    id: MessageId,
    text: String,
) -> Result<(), Reply> {
    if recipients.is_empty() {
        return store_digest(&queue.shards, owner, id, text).await;
    }
    let mail = Mail { body: if text.is_ascii() { Body::SevenBit } else { Body::EightBit }, ..Mail::default() };
    let content = Content::Written(Arc::new(text.into_bytes()));
    if queue.shards.is_queued(id).await? {
        return Ok(());
    }
    let message = stage(&queue.shards, id, mail, recipients, content).await?;
    // From then on, another digest lists its mail.
    let mut retry = queue.retry.get();
    retry.lifetime_ms = id.millis().saturating_add(RESUMABLE_FOR_MS).saturating_sub(message.accepted_at);
    let brief = Enqueuer { retry: retry.into(), ..queue.clone() };
    brief.queue_once(id, &[&message], brief.rows(&message, None)).await.map_err(|unconfirmed| unconfirmed.reply)?;
    tracing::info!(%id, account = owner.id.0, "Junk digest forwarded");
    Ok(())
}

async fn store_digest(shards: &Shards, owner: &Account, id: MessageId, text: String) -> Result<(), Reply> {
    let account = owner.id;
    let stored = stored_id(id, account);
    if !shards.is_recorded(owner.shard, stored, account).await? {
        notify_owner(shards, (owner.shard, account), stored, text).await?;
        tracing::info!(%id, account = account.0, "Junk digest delivered");
    }
    Ok(())
}
