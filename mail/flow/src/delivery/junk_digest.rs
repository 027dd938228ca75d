//! Brings a Junk digest to whoever reads the account's mail.
//!
//! Its mail may go only once its [`Receipt`] is confirmed. One that is forwarded has the null sender, so nobody learns
//! of a bounce, and a remote host's acceptance confirms nothing.

use super::Delivery;
use super::enqueue::sibling;
use super::filtering::unread;
use super::onward::Scripts;
use super::script_copies::Content;
use super::sending::caused_by;
use crate::recipients::Resolved;
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_core::runner::Outcome;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::{Receipt, held_ledger, unconfirmed_id};
use model::directory::view::Target;
use model::limits::RESUMABLE_FOR_MS;
use model::mailbox::deliver::has_delivered;
use model::mailbox::{FilingRecipient, MailboxCommand};
use model::queue::row::QueueRow;
use model::{AccountId, GroupId, MessageId};
use protocols::imap::store::StoreError;
use protocols::smtp::{Body, Mail, Reply};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Who gets the digests of an account. Without recipients, its inbox does.
pub(crate) struct Route(Vec<Resolved>);

impl Route {
    /// The fingerprint while no target takes digests. That of targets is odd.
    pub const NOWHERE: u64 = 2;

    /// Changes with the targets; 0 for the inbox.
    pub fn fingerprint(&self) -> u64 {
        if self.0.is_empty() {
            return 0;
        }
        let targets = BTreeSet::from_iter(self.0.iter().flat_map(|to| &to.targets).map(|to| to.address()));
        let mut bytes = [0; 8];
        blake3::Hasher::new().update(&model::codec::encode(&targets)).finalize_xof().fill(&mut bytes);
        u64::from_be_bytes(bytes) | 1
    }

    /// The local targets.
    pub fn accounts(&self) -> Vec<AccountId> {
        Vec::from_iter(self.0.iter().flat_map(|to| &to.targets).filter_map(account_of))
    }
}

impl Delivery {
    /// Found without the digest's text, which senders have written in part. `None` if a list refuses digests, or no
    /// target would read them.
    pub(crate) async fn digest_route(&self, owner: &Account) -> Result<Option<Route>, Reply> {
        let (id, mail) = (MessageId::new(self.clock.now(), [0; 10]), Mail::default());
        match self.onward(owner, (id, &mail), &blank(), Scripts::Unconditional).await {
            Ok(None) => Ok(Some(Route(Vec::new()))),
            Ok(Some(onward)) => {
                let mut recipients = Vec::from_iter(onward.into_iter().map(|way| way.to));
                for to in &mut recipients {
                    to.targets = self.readers(Some(owner.id), std::mem::take(&mut to.targets)).await?;
                }
                recipients.retain(|to| !to.targets.is_empty());
                if recipients.is_empty() {
                    tracing::warn!(account = owner.address, "no target takes a Junk digest; its mail is kept");
                    return Ok(None);
                }
                Ok(Some(Route(recipients)))
            }
            Err(reply) if reply.is_permanent() => {
                tracing::warn!(account = owner.address, %reply, "a Junk digest cannot be forwarded; its mail is kept");
                Ok(None)
            }
            Err(reply) => Err(reply),
        }
    }

    /// Whether the targets have changed since the account's last digest, and the job has not recorded that yet. True
    /// if it cannot be known, which keeps more.
    pub(crate) async fn have_links_ended(&self, shard: GroupId, account: AccountId) -> bool {
        let Some(filter) = self.spam() else { return false };
        let Ok(recorded) = filter.recorded_route(shard, account).await else { return true };
        let Some(recorded) = recorded else { return false };
        let Ok(Some(row)) = filter.directory.account_by_id(account) else { return true };
        let owner = Account { id: account, shard, address: row.address };
        let Ok(route) = self.digest_route(&owner).await else { return true };
        route.map_or(Route::NOWHERE, |route| route.fingerprint()) != recorded
    }

    /// Stores or queues the digest `id`. Again is no error: neither happens twice (I7, I8).
    pub(crate) async fn send_digest(
        &self,
        owner: &Account,
        Route(recipients): Route,
        id: MessageId,
        text: String,
    ) -> Result<(), Reply> {
        if recipients.is_empty() {
            return self.store_digest(owner, id, text).await;
        }
        let mail = Mail { body: if text.is_ascii() { Body::SevenBit } else { Body::EightBit }, ..Mail::default() };
        let content = Content::Written(Arc::new(text.into_bytes()));
        if self.is_queued(id).await? {
            return Ok(());
        }
        let message = self.stage(id, mail, recipients, content).await?;
        // From then on, another digest lists its mail.
        let mut retry = self.retry.get();
        retry.lifetime_ms = id.millis().saturating_add(RESUMABLE_FOR_MS).saturating_sub(message.accepted_at);
        let brief = Delivery { retry: retry.into(), ..self.clone() };
        brief.queue_once(id, &[&message]).await.map_err(|unconfirmed| unconfirmed.reply)?;
        tracing::info!(%id, account = owner.id.0, "Junk digest forwarded");
        Ok(())
    }

    async fn store_digest(&self, owner: &Account, id: MessageId, text: String) -> Result<(), Reply> {
        let (account, stored, rows) = (owner.id, stored_id(id, owner.id), self.rows(owner.shard).await?);
        let is_stored = blocking(move || has_delivered(&rows, stored, account)).await;
        if !is_stored.map_err(|error| unread(&error))?.map_err(|error| unread(&error))? {
            self.notify_owner((owner.shard, account), stored, text).await?;
            tracing::info!(%id, account = account.0, "Junk digest delivered");
        }
        Ok(())
    }

    /// Records how far the awaited digests have got with the owner or the local `targets`.
    pub(crate) async fn confirm_digests(&self, filter: &SpamFilter, owner: &Account, targets: &[AccountId]) -> Outcome {
        for (id, recorded) in filter.awaited_digests(owner.shard, owner.id).await? {
            let own = self.receipt(filter, &[owner.id], &[stored_id(id, owner.id)]).await?;
            // The row of the local targets follows that of the remote ones.
            let receipt = own.max(self.receipt(filter, targets, &[id, sibling(id, 1)]).await?);
            if receipt > recorded {
                let mark = if receipt == Receipt::Confirmed { id } else { unconfirmed_id(id) };
                let marked = self.mark_digest(owner.shard, owner.id, mark).await;
                marked.map_err(|reply| format!("the receipt of a Junk digest was not recorded: {reply}"))?;
            }
        }
        Ok(())
    }

    /// How far the list of held spam `id` has got with the local ones among `targets`.
    pub(crate) async fn receipt_of_list(
        &self,
        filter: &SpamFilter,
        targets: Vec<Target>,
        id: MessageId,
    ) -> Result<Receipt, StoreError> {
        let readers = self.readers(None, targets).await.map_err(|_| StoreError::Unavailable)?;
        let accounts = Vec::from_iter(readers.iter().filter_map(account_of));
        self.receipt(filter, &accounts, &[id]).await
    }

    /// Records a delivery under `id` that stores nothing.
    async fn mark_digest(&self, shard: GroupId, account: AccountId, id: MessageId) -> Result<(), Reply> {
        let recipients = vec![FilingRecipient { account, copies: Vec::new() }];
        self.change_in(shard, MailboxCommand::File { message: id, bodies: Vec::new(), recipients }).await.map(drop)
    }

    /// For a queued message that a remote host has taken: if it is a digest or a list of held spam, records that.
    /// After a failure its mail is listed again.
    pub(crate) async fn note_relayed_digest(&self, message: MessageId, row: &QueueRow) {
        let Some(filter) = self.spam() else { return };
        if let Err(error) = held_ledger::record(filter, message, Receipt::Unconfirmed).await {
            tracing::warn!(id = %message, %error, "failed to record whether a list of held spam has arrived");
        }
        let original = row.recipients.first().and_then(|first| first.original.as_deref()?.split_once(';'));
        let Some((_, address)) = original else { return };
        let Ok(Some((account, owner))) = filter.directory.account(address) else { return };
        let Ok(awaited) = filter.awaited_digests(owner.shard, account).await else { return };
        // The rows of one message differ in the last byte of their ids.
        let Some((id, Receipt::Missing)) = awaited.into_iter().find(|(id, _)| id.0[..15] == message.0[..15]) else {
            return;
        };
        if let Err(reply) = self.mark_digest(owner.shard, account, unconfirmed_id(id)).await {
            tracing::warn!(%id, %reply, "failed to record the delivery of a Junk digest");
        }
    }
}

/// A message that says nothing.
pub(super) fn blank() -> Content {
    Content::Written(Arc::new(b"Subject: Junk\r\n\r\n".to_vec()))
}

/// The id under which the owner's inbox gets the digest `id`. A delivery under `id` itself would count.
fn stored_id(id: MessageId, account: AccountId) -> MessageId {
    caused_by(id, account, "unread digest")
}

fn account_of(target: &Target) -> Option<AccountId> {
    match target {
        Target::Account { account, .. } => Some(*account),
        Target::Outside(_) | Target::Waiting { .. } => None,
    }
}
