//! Brings a Junk digest to whoever reads the account's mail.
//!
//! One that is forwarded has the null sender, so it causes no bounce. It counts as delivered only when a target has
//! taken it: otherwise its mail stays in Junk and is listed again. One in an inbox that perhaps nobody reads counts
//! only when somebody does.

use super::Delivery;
use super::filtering::unread;
use super::onward::Scripts;
use super::script_copies::Content;
use super::sending::caused_by;
use crate::accounts::Account;
use crate::recipients::Resolved;
use cluster::runtime::blocking;
use model::limits::RESUMABLE_FOR_MS;
use model::mailbox::deliver::has_delivered;
use model::mailbox::name::INBOX;
use model::mailbox::{FilingRecipient, MailboxCommand, row, view};
use model::queue::row::QueueRow;
use model::{AccountId, Flags, GroupId, MessageId, Read, ReadError, UidSet};
use protocols::smtp::{Body, Mail, Reply};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Who gets the digests of an account. Without recipients, its inbox does.
pub(crate) struct Route(Vec<Resolved>);

impl Route {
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
}

impl Delivery {
    /// Found without the digest's text, which senders have written in part. `None` if a list refuses digests, or no
    /// target would read them.
    pub(crate) async fn digest_route(&self, owner: &Account) -> Result<Option<Route>, Reply> {
        let (id, mail) = (MessageId::new(self.clock.now(), [0; 10]), Mail::default());
        match self.onward(owner, (id, &mail), &blank(), Scripts::Unconditional).await {
            Ok(None) => Ok(Some(Route(Vec::new()))),
            Ok(Some(onward)) => {
                let mut recipients = onward.recipients;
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
        if recorded == 0 {
            return false;
        }
        let Ok(Some(row)) = filter.directory.account_by_id(account) else { return true };
        let owner = Account { id: account, shard, address: row.address };
        !matches!(self.digest_route(&owner).await, Ok(Some(route)) if route.fingerprint() == recorded)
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

    /// If a script with conditions redirects ordinary mail, the digest is stored under an id that does not count, and a
    /// later call records `id` once the inbox has been read.
    async fn store_digest(&self, owner: &Account, id: MessageId, text: String) -> Result<(), Reply> {
        let (account, uncounted) = (owner.id, caused_by(id, owner.id, "unread digest"));
        let rows = self.rows(owner.shard).await?;
        let read = blocking(move || -> Result<Option<bool>, ReadError> {
            let is_stored = has_delivered(&rows, uncounted, account)?;
            is_stored.then(|| is_inbox_read(&rows, account, row::seconds(id.millis()))).transpose()
        });
        match read.await.map_err(|error| unread(&error))?.map_err(|error| unread(&error))? {
            Some(true) => return self.count_digest(owner.shard, account, id).await,
            Some(false) => return Ok(()),
            None => {}
        }
        let is_redirected = self.onward(owner, (id, &Mail::default()), &blank(), Scripts::Any).await?.is_some();
        self.notify_owner((owner.shard, account), if is_redirected { uncounted } else { id }, text).await?;
        tracing::info!(%id, account = account.0, "Junk digest delivered");
        Ok(())
    }

    async fn count_digest(&self, shard: GroupId, account: AccountId, id: MessageId) -> Result<(), Reply> {
        let recipients = vec![FilingRecipient { account, copies: Vec::new() }];
        self.change_in(shard, MailboxCommand::File { message: id, bodies: Vec::new(), recipients }).await.map(drop)
    }

    /// For a queued message that a recipient has taken: if it is a digest or a list of held spam, records that.
    /// After a failure its mail is listed again.
    pub(crate) async fn confirm_digest(&self, message: MessageId, row: &QueueRow) {
        if let Some(filter) = self.spam()
            && let Err(error) = crate::spam::digest::held_ledger::confirm(filter, message).await
        {
            tracing::warn!(id = %message, %error, "failed to record whether a list of held spam has arrived");
        }
        let original = row.recipients.first().and_then(|first| first.original.as_deref()?.split_once(';'));
        let (Some(filter), Some((_, address))) = (self.spam(), original) else { return };
        let Ok(Some((account, owner))) = filter.directory.account(address) else { return };
        let Ok(Some(id)) = filter.digest_under_way(owner.shard, account).await else { return };
        // The rows of one message differ in the last byte of their ids.
        let ([digest @ .., _], [queued @ .., _]) = (id.0, message.0);
        if digest != queued {
            return;
        }
        if let Err(reply) = self.count_digest(owner.shard, account, id).await {
            tracing::warn!(%id, %reply, "failed to record the delivery of a Junk digest");
        }
    }
}

/// A message that says nothing.
pub(super) fn blank() -> Content {
    Content::Written(Arc::new(b"Subject: Junk\r\n\r\n".to_vec()))
}

/// Whether one of the messages that the inbox got from `since` on, in UTC seconds, was read, or all have left it.
fn is_inbox_read(rows: &dyn Read, account: AccountId, since: i64) -> Result<bool, ReadError> {
    let Some(inbox) = view::folder_by_name(rows, account, INBOX)? else { return Ok(false) };
    let mut has_unread = false;
    for state in view::states_of(rows, account, inbox.id, &UidSet::range(1, inbox.row.uidnext))?.into_iter().rev() {
        if row::message(rows, account, inbox.id, state.uid)?.is_some_and(|message| message.saved_at < since) {
            break;
        }
        if state.flags.intersects(Flags::SEEN | Flags::DELETED) {
            return Ok(true);
        }
        has_unread = true;
    }
    Ok(!has_unread)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mailbox::sample::Sample;
    use model::mailbox::{Rules, StoreMode};

    #[test]
    fn an_inbox_is_read_once_a_new_message_is_seen_or_all_have_left() {
        let mut sample = Sample::by(Rules::Format5);
        let account = sample.account;
        sample.append(INBOX, &["digest", "later"]);
        assert!(!is_inbox_read(sample.rows(), account, 0).unwrap());
        assert!(is_inbox_read(sample.rows(), account, i64::MAX).unwrap());
        let folder = view::folder_id(sample.rows(), account, INBOX).unwrap().unwrap();
        let (uids, mode, flags, keywords) = (UidSet::range(1, 1), StoreMode::Add, Flags::SEEN, Vec::new());
        sample.apply(MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since: None });
        assert!(is_inbox_read(sample.rows(), account, 0).unwrap());
    }
}
