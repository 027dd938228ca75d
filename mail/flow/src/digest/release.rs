//! Releases a held message. Withheld spam goes only to those to whom its aliases still lead.

use super::copy_claim::{record_choice, unchosen};
use super::own_copy::content;
use crate::delivery::Delivery;
use crate::delivery::commit::{unavailable, unread};
use crate::delivery::onward::Forwarding;
use crate::recipients::{Policy, Sender};
use cluster::runtime::blocking;
use futures::future::BoxFuture;
use mail_core::directory::fold;
use mail_core::hold_reason::HoldReason;
use mail_core::trace::TraceEvent;
use mail_core::{TRACE, ids};
use mail_mailbox::reading::source::MessageSource;
use model::directory::view::Target;
use model::queue::row::{Progress, QueueRecipient, QueueRow};
use model::queue::{NewQueued, QueueCommand, small_body};
use model::{BodyRef, Command, GroupId, MessageId, Reply as Applied};
use protocols_base::address::Address;
use protocols_smtp::{Recipient, Reply};
use std::collections::BTreeSet;
use std::io;

/// What is left to do for a release.
pub enum Release {
    /// To propose this.
    By(Box<QueueCommand>),
    /// To remove the message: a new one is queued for the recipients that remain.
    Replaced,
    /// Nothing: the message stays, since no alias is known to lead to these recipients.
    Refused(Vec<String>),
}

/// Withheld spam can also leave by a rescue from Junk, so `copy_claim.rs` decides which copy is sent. It may
/// have been held for longer than the queue's lifetime, which therefore starts again.
///
/// A row cannot lose a recipient, so another one replaces it. By the claims, a repetition doubles nothing.
///
/// # Errors
/// When the shard does not answer, or the body cannot be read.
pub fn begin_release<'a>(
    delivery: &'a Delivery,
    shard: GroupId,
    message: MessageId,
    row: &'a QueueRow,
) -> BoxFuture<'a, Result<Release, Reply>> {
    Box::pin(async move {
        let Delivery { shards, queue, .. } = delivery;
        if !is_withheld(row) {
            return Ok(Release::By(Box::new(QueueCommand::Retry { message })));
        }
        let former = unchosen(shards, message, former_members(delivery.forwarding(), row).await?).await?;
        let mut rest = row.clone();
        rest.recipients.retain(|to| to.progress.is_pending() && !former.contains(&to.address));
        // Without the names of its aliases, the original recipient may be any that the sender has chosen.
        if !former.is_empty() && (rest.recipients.is_empty() || named_aliases(row).is_empty()) {
            return Ok(Release::Refused(former));
        }
        let (rows, bodies, hash, size) = (shards.rows(shard).await?, shards.cluster.bodies(), row.hash, row.size);
        let read = blocking(move || -> io::Result<(blake3::Hash, BodyRef)> {
            let inline = small_body::of(&rows, message).map_err(io::Error::other)?.map(Into::into);
            let body = BodyRef { hash, size, inline };
            let written = content(&MessageSource::of(&bodies, &body))?;
            Ok((written, body))
        });
        let read = read.await.map_err(unread)?;
        let (written, body) = read.map_err(|_| Reply::try_later("This node cannot read the message now"))?;
        let (now, written) = (shards.clock.now(), *written.as_bytes());
        let expires_at = now.saturating_add(queue.retry.get().lifetime_ms);
        if former.is_empty() {
            return Ok(Release::By(Box::new(QueueCommand::Release { message, content: written, expires_at })));
        }
        (rest.next_attempt_at, rest.expires_at) = (now, expires_at);
        rest.send_once(written);
        rest.recipients.iter_mut().for_each(|to| to.last_text.clear());
        let id = ids::operation(now);
        let command = QueueCommand::Enqueue(vec![NewQueued { message: id, body, row: rest }]);
        if shards.propose_in(shard, id, Command::Queue(command)).await? != Applied::Done {
            return Err(unavailable());
        }
        let (reason, said) = ("no alias of the message leads there now", format!("skipped; the others get it as {id}"));
        for to in former {
            tracing::debug!(target: TRACE, id = %message, %to, reason, %said, "{}", TraceEvent::ChangedByOperator);
        }
        Ok(Release::Replaced)
    })
}

/// Lets a release send withheld spam to an address that an operator redirects it to.
///
/// # Errors
/// When the directory does not answer.
pub fn allow_redirect<'a>(
    delivery: &'a Delivery,
    queued: (GroupId, MessageId),
    row: &'a QueueRow,
    to: &'a str,
) -> BoxFuture<'a, Result<(), Reply>> {
    let shards = &delivery.shards;
    Box::pin(async move { if is_withheld(row) { record_choice(shards, queued, to).await } else { Ok(()) } })
}

fn is_withheld(row: &QueueRow) -> bool {
    matches!(HoldReason::of(row), Some(HoldReason::WithheldSpam(_)))
}

/// The remote recipients to whom none of the row's aliases leads now.
async fn former_members(forwarding: Forwarding<'_>, row: &QueueRow) -> Result<Vec<String>, Reply> {
    let policy = forwarding.filters.ok_or_else(unavailable)?.policy(forwarding.shards.clock.now());
    if !policy.directory.catch_up().await {
        return Err(unavailable());
    }
    let mut aliases: BTreeSet<String> = row.recipients.iter().map(alias_of).collect();
    aliases.extend(named_aliases(row).iter().cloned());
    let mut members = BTreeSet::new();
    for alias in aliases {
        let Ok(alias) = Address::parse(&alias) else { continue };
        let targets = leads_to(policy, alias).await?;
        members.extend(targets.iter().map(|target| fold(target.address())));
    }
    let remote = row.recipients.iter().filter(|to| to.progress.is_pending() && to.progress.account().is_none());
    Ok(remote.filter(|to| !members.contains(&fold(&to.address))).map(|to| to.address.clone()).collect())
}

/// Whoever the sender is.
async fn leads_to(policy: Policy<'_>, alias: Address) -> Result<Vec<Target>, Reply> {
    let (directory, hostname, now) = (policy.directory.clone(), policy.hostname.to_owned(), policy.now);
    let to = alias.clone();
    let found = blocking(move || Policy { directory: &directory, hostname: &hostname, now }.targets_of_own_mail(&to));
    let mut targets = match found.await.map_err(unread)? {
        Err(reply) if reply.is_permanent() => Vec::new(),
        found => found?,
    };
    // Only reception knows the return addresses of forwarded mail.
    let sender = Sender { account: None, address: None, is_trusted: false };
    match policy.check_recipient(sender, &Recipient::new(alias)).await {
        Ok(to) => targets.extend(to.targets),
        Err(reply) if reply.is_permanent() || !targets.is_empty() => {}
        Err(reply) => return Err(reply),
    }
    Ok(targets)
}

fn named_aliases(row: &QueueRow) -> &[String] {
    match row.recipients.first().map(|first| &first.progress) {
        Some(Progress::PendingWithheld(aliases)) => aliases,
        _ => &[],
    }
}

/// The address of RCPT that has led to a recipient.
fn alias_of(to: &QueueRecipient) -> String {
    let original = to.original.as_deref().and_then(|original| original.split_once(';')).map(|(_, address)| address);
    to.progress.via().or(original).unwrap_or(&to.address).to_owned()
}
