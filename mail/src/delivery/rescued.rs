//! Forwards a message that is rescued from the Junk of an account that keeps no mail.

use super::Delivery;
use super::filtering::unread;
use super::onward::Scripts;
use super::own_copy::Original;
use super::remote_claim::Way;
use super::script_copies::Content;
use super::sending::caused_by;
use super::top::Top;
use crate::accounts::Account;
use crate::directory::Directory;
use crate::limits::{SETTLED_AGE_MS_MAX, TRACE_FIELDS_BYTES_MAX};
use crate::mailbox::source::MessageSource;
use crate::recipients::Resolved;
use crate::spam::digest::PassesOn;
use cluster::runtime::blocking;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use model::directory::view::Target;
use model::mailbox::row::{MessageRow, seconds};
use model::{AccountId, BodyRef, MessageId, UnixMillis};
use protocols::address::Address;
use protocols::imap::store::StoreError;
use protocols::mime::{fields, read_range};
use protocols::sieve::Edited;
use protocols::smtp::received::by_script;
use protocols::smtp::{Body, Mail, Reply};
use serde::Serialize;
use spam::{Cause, Reason, Verdict};
use std::io;
use std::sync::Arc;

/// A copy has one id for this long: shards forget an id by its time, and Junk can be older than that.
const ID_PERIOD_MS: u64 = 24 * 3600 * 1000;

/// The id for now, and all that shards still remember, including that one.
fn recent_ids(now: UnixMillis, account: AccountId, what: impl Serialize) -> (MessageId, Vec<MessageId>) {
    let id_of = |periods_ago: u64| {
        let time = (now / ID_PERIOD_MS).saturating_sub(periods_ago) * ID_PERIOD_MS;
        caused_by(MessageId::new(time, [0; 10]), account, &what)
    };
    (id_of(0), (0..=SETTLED_AGE_MS_MAX / ID_PERIOD_MS).map(id_of).collect())
}

impl PassesOn for Delivery {
    fn route<'a>(&'a self, owner: &'a Account) -> BoxFuture<'a, Result<u64, StoreError>> {
        async move {
            let route = self.digest_route(owner).await.map_err(|_| StoreError::Unavailable)?;
            Ok(route.map_or(0, |route| route.fingerprint()))
        }
        .boxed()
    }

    fn pass_on<'a>(
        &'a self,
        owner: &'a Account,
        row: MessageRow,
        sends: bool,
    ) -> BoxFuture<'a, Result<bool, StoreError>> {
        async move {
            self.forward_rescued(owner, row, sends).await.map_err(|reply| {
                tracing::warn!(account = owner.address, %reply, "failed to forward a rescued message");
                if reply.is_permanent() { StoreError::NotPermitted } else { StoreError::Unavailable }
            })
        }
        .boxed()
    }
}

impl Delivery {
    async fn forward_rescued(&self, owner: &Account, row: MessageRow, sends: bool) -> Result<bool, Reply> {
        let body = BodyRef { hash: row.hash, size: row.size, inline: None };
        let (Some(filters), now, hash) = (&self.filters, self.clock.now(), body.hash) else { return Ok(false) };
        let (id, ids) = recent_ids(now, owner.id, ("rescued", hash.0));
        let (bodies, stored) = (self.cluster.bodies(), body.clone());
        let read = blocking(move || as_wanted(&MessageSource::of(&bodies, &stored))).await;
        let (mail, verdict) = read.map_err(|error| unread(&error))?.map_err(|error| unread(&error))?;
        // Users can upload anything to Junk. Below this field it is neither signed nor sealed.
        let lineage = by_script(filters.policy(now).hostname, &id.to_hex(), seconds(now));
        let content = |body: BodyRef, edited: Option<Arc<Edited>>| Content::Redirected {
            body,
            lineage: lineage.clone(),
            edited,
            received: String::new(),
            verdict: verdict.clone(),
        };
        let whole = content(body, None);
        let Some(onward) = self.onward(owner, (id, &mail), &whole, Scripts::Any).await? else { return Ok(false) };
        if !sends {
            return Ok(true);
        }
        let bodies = self.cluster.bodies();
        let original = blocking(move || Original::read(&bodies, &row)).await;
        let original = original.map_err(|error| unread(&error))?.map_err(|error| unread(&error))?;
        let mut recipients =
            self.without_own_copies(filters.policy(now).directory, original, onward.recipients).await?;
        let (mail, content) = match onward.edited {
            Some((body, edited)) => (Mail { body: Body::EightBit, ..mail }, content(body, Some(edited))),
            None => (mail, whole),
        };
        let mut remote = Vec::new();
        for to in &mut recipients {
            for target in std::mem::take(&mut to.targets) {
                if target.is_local() {
                    to.targets.push(target);
                } else {
                    remote.push((target.address().to_owned(), Resolved::new(to.recipient.clone(), vec![target])));
                }
            }
        }
        recipients.retain(|to| !to.targets.is_empty());
        // An earlier request may have failed to move it.
        if !recipients.is_empty() && !self.is_any_queued(ids).await? {
            let message = self.stage(id, mail.clone(), recipients, content.clone()).await?;
            self.queue_once(id, &[&message]).await.map_err(|unconfirmed| unconfirmed.reply)?;
            tracing::info!(%id, account = owner.address, "rescued message forwarded");
        }
        let has_remote = !remote.is_empty();
        for (address, to) in remote {
            let wanted = Way::Rescue(crate::ids::operation(now));
            let Some(claim) = self.claim(original.content, &address, wanted).await? else { continue };
            if let Way::Rescue(id) = claim.way()
                && !self.is_queued(id).await?
            {
                let message = self.stage(id, mail.clone(), vec![to], content.clone()).await?;
                self.queue_once(id, &[&message]).await.map_err(|unconfirmed| unconfirmed.reply)?;
                tracing::info!(%id, account = owner.address, "rescued message forwarded");
            }
            self.note_sent(vec![claim]).await;
        }
        if has_remote && let Err(reply) = self.remove_held_copies(original).await {
            tracing::warn!(%id, %reply, "failed to remove the held copy of a rescued message");
        }
        Ok(true)
    }

    async fn is_any_queued(&self, ids: Vec<MessageId>) -> Result<bool, Reply> {
        for id in ids {
            if self.is_queued(id).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Leaves out the accounts that have the message, as those do that got it when it arrived.
    async fn without_own_copies(
        &self,
        directory: &Directory,
        original: Original,
        mut recipients: Vec<Resolved>,
    ) -> Result<Vec<Resolved>, Reply> {
        for to in &mut recipients {
            for target in std::mem::take(&mut to.targets) {
                if let Target::Account { account, .. } = target
                    && let Some(holder) = directory.account_by_id(account).map_err(|error| unread(&error))?
                {
                    let (rows, bodies) = (self.rows(holder.shard).await?, self.cluster.bodies());
                    let has_it = blocking(move || original.is_in(&rows, &bodies, account)).await;
                    if has_it.map_err(|error| unread(&error))?.map_err(|error| unread(&error))? {
                        continue;
                    }
                }
                to.targets.push(target);
            }
        }
        recipients.retain(|to| !to.targets.is_empty());
        Ok(recipients)
    }
}

/// The envelope of a stored message, and the verdict that keeps it out of the next Junk folder. Blocks.
fn as_wanted(source: &MessageSource<'_>) -> io::Result<(Mail, Option<Verdict>)> {
    let head = read_range(&mut &*source, 0..source.size(), TRACE_FIELDS_BYTES_MAX)?;
    let path = fields(&head).next().filter(|field| field.is("Return-Path"));
    let path = path.map(|field| String::from_utf8_lossy(field.value).into_owned()).unwrap_or_default();
    let sender = path.trim().strip_prefix('<').and_then(|path| Address::parse(path.strip_suffix('>')?).ok());
    let mut is_ascii = true;
    source.pieces(0..source.size(), &mut |piece| {
        is_ascii &= piece.is_ascii();
        Ok(())
    })?;
    let body = if is_ascii { Body::SevenBit } else { Body::EightBit };
    let smtputf8 = sender.as_ref().is_some_and(|sender| !sender.is_ascii());
    let own = Top::of(&head).and_then(|top| top.verdict);
    let verdict = own.map(|(own, _)| Verdict::of(vec![Reason::decisive(Cause::ForwardedWanted)], own.threshold));
    Ok((Mail { sender, body, smtputf8, ..Mail::default() }, verdict))
}
