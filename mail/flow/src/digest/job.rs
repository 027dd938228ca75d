//! The job `junk-digest`: a shard's leader brings the ledgers of its accounts up to date, and delivers their digests.

use super::letter::{self, Entry};
use super::link::{Claim, Key};
use super::receipt::{Receipts, stored_id};
use super::summary::{is_doubtful_junk, summarise_junk};
use crate::delivery::Delivery;
use crate::delivery::commit::{Content, Enqueuer, Shards, notify_owner, stage};
use crate::delivery::onward::digest_route::DigestRoute;
use faults::Fault;
use futures::FutureExt as _;
use mail_api::junk_link::FOLDER;
use mail_core::accounts::Account;
use mail_core::ids;
use mail_core::live::Live;
use mail_core::runner::Outcome;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::ledger::{Junk, Ledger, Sending};
use mail_mailbox::read_group;
use model::directory::forward;
use model::limits::RESUMABLE_FOR_MS;
use model::mailbox::deliver::is_filtered;
use model::mailbox::email::EmailId;
use model::mailbox::object::ObjectResult;
use model::mailbox::{lookup, view};
use model::{AccountId, GroupId, MessageId, Read, ReadError, UnixMillis};
use protocols_base::store::StoreError;
use protocols_smtp::{Body, Mail, Reply};
use std::sync::Arc;
use std::time::Duration;

/// The job's state for one shard.
#[derive(Clone)]
pub struct Digests {
    pub filter: SpamFilter,
    pub delivery: Delivery,
    /// The origin of the links.
    pub site: Live<Option<String>>,
    pub last_round: UnixMillis,
}

impl Digests {
    /// Does nothing until the next search is due. One account's failure does not stop the others.
    pub async fn round(&mut self, shard: GroupId) -> Outcome {
        let (removals, now) = (self.filter.digest_removals(), self.filter.node.clock.trusted_now());
        let (Some(removals), Some(now)) = (removals, now) else { return Ok(()) };
        if Duration::from_millis(now.abs_diff(self.last_round)) < removals.search_interval() {
            return Ok(());
        }
        if mail_core::backup_settings::may_be_trial(&self.filter.node.directory)? {
            return Ok(());
        }
        let accounts = accounts_for_digest(&self.filter, shard).await?;
        if !accounts.is_empty() && !self.filter.node.directory.catch_up().await {
            return Err("the directory cannot be read".into());
        }
        let mut outcome = Ok(());
        for account in accounts {
            let served = self.serve(shard, account).await;
            outcome = outcome.and(served);
            if !self.filter.node.cluster.leads(shard) {
                break;
            }
        }
        outcome.map(|()| self.last_round = now)
    }

    async fn serve(&self, shard: GroupId, account: AccountId) -> Outcome {
        let Some(row) = self.filter.node.directory.account_by_id(account)? else { return Ok(()) };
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
            id = ids::operation(self.filter.node.clock.now());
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

/// The accounts for which [`advance_digest`] may have work.
async fn accounts_for_digest(spam: &SpamFilter, shard: GroupId) -> Result<Vec<AccountId>, StoreError> {
    let Some(removals) = spam.digest_removals() else { return Ok(Vec::new()) };
    let (filter, now) = (spam.clone(), spam.node.clock.now());
    let search = read_group(&spam.node.cluster, shard, move |from| {
        let mut found = Vec::new();
        for (account, _) in lookup::accounts(from, None, usize::MAX)? {
            let Some((folder, _)) = &filter.watched_junk(from, account, &removals)? else { continue };
            let (ledger, _) = Ledger::read(from, account, folder)?;
            if ledger.has_work(&Junk { from, account, folder, now })
                || (ledger.has_listed() && (ledger.route != 0 || may_have_left(&filter, from, account)?))
            {
                found.push(account);
            }
        }
        Ok(found)
    });
    search.await
}

/// Whether the account is disabled, or its digests may go elsewhere than to its inbox.
fn may_have_left(spam: &SpamFilter, from: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
    let forward = spam.node.directory.with_rows(|rows| forward::of(rows, account))?;
    Ok(forward.is_some_and(|it| !it.keeps_copy)
        || spam.node.directory.is_disabled(account)?
        || is_filtered(from, account)?)
}

/// Brings the account's ledger up to date. Returns the digest that must be delivered; the next call records that.
/// `route` is the fingerprint of the targets that get its digests now.
async fn advance_digest(
    spam: &SpamFilter,
    shard: GroupId,
    account: AccountId,
    route: u64,
) -> Result<Option<Sending>, StoreError> {
    let (Some(removals), Some(now)) = (spam.digest_removals(), spam.node.clock.trusted_now()) else { return Ok(None) };
    let (filter, id) = (spam.clone(), ids::operation(now));
    let planned = read_group(&spam.node.cluster, shard, move |from| {
        let Some((folder, periods)) = &filter.watched_junk(from, account, &removals)? else {
            return Ok((None, None));
        };
        // The doubtful mail of a disabled account waits.
        let is_reachable = filter.node.directory.account_by_id(account)?.is_some_and(|row| row.enabled);
        let (junk, (before, changed)) = (Junk { from, account, folder, now }, Ledger::read(from, account, folder)?);
        let mut ledger = before.clone();
        ledger.settle(&junk, is_reachable)?;
        ledger.reroute(folder, route);
        if filter.node.directory.is_disabled(account)? {
            ledger.start_over(folder);
        }
        ledger.examine(&junk, &|row| is_doubtful_junk(&filter, account, row))?;
        if is_reachable {
            ledger.begin(&junk, *periods, id)?;
        }
        let command = (ledger != before).then(|| ledger.store(account, changed));
        Ok((command, ledger.sending))
    });
    let (command, sending) = planned.await?;
    let Some(command) = command else { return Ok(sending) };
    match spam.node.context().proposer().propose(shard, command).await {
        Ok(model::Reply::Objects { results, .. }) if results == [ObjectResult::Done] => Ok(sending),
        // Another leader was first, or the account is being removed.
        Ok(_) | Err(StoreError::Stale | StoreError::NonExistent | StoreError::NotPermitted) => Ok(None),
        Err(error) => Err(error),
    }
}

/// The message; `None` when nothing is left to list. `site` is the origin of the links.
async fn write_digest(
    spam: &SpamFilter,
    (shard, account): (GroupId, AccountId),
    sending: Sending,
    site: Option<String>,
    route: u64,
) -> Result<Option<String>, StoreError> {
    let Some(removals) = spam.digest_removals() else { return Ok(None) };
    let (filter, now) = (spam.clone(), spam.node.clock.now());
    let written = read_group(&spam.node.cluster, shard, move |from| {
        let Some(owner) = filter.node.directory.account_by_id(account)? else { return Ok(None) };
        let Some((junk, periods)) = filter.watched_junk(from, account, &removals)? else { return Ok(None) };
        // The UIDs mean nothing in another folder.
        if Ledger::read(from, account, &junk)?.0.sending.as_ref() != Some(&sending) {
            return Ok(None);
        }
        let until = u32::try_from(now.saturating_add(periods.link_ms) / 1000).unwrap_or(u32::MAX);
        let (signer, mut entries) = (site.zip(Key::of(&filter.node.directory)?), Vec::new());
        view::messages_of(from, account, junk.id, &sending.uids, &mut |_, row| {
            let email = EmailId::of(&row.hash);
            let token = |key: &Key| key.token(Claim { account, email, until, route }, owner.created_at);
            let link = signer.as_ref().map(|(site, key)| format!("{site}{FOLDER}{}", token(key)));
            entries.push(Entry {
                summary: summarise_junk(&filter.node.cluster, &row),
                received: row.internal_date,
                email,
                link,
            });
            Ok(())
        })?;
        let kept_until = now.saturating_add(sending.notice_ms);
        Ok((!entries.is_empty()).then(|| letter::write(&owner.address, &sending, &entries, kept_until)))
    });
    written.await
}
