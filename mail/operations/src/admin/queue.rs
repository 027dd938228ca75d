//! The mail queue for operators: every shard's messages in one listing, and a word on one of them.

use super::Admin;
use super::addresses::references::is_routed;
use super::arguments::target_address;
use super::errors::{accepted, blocking, unreadable};
use super::paging::fitting;
use crate::limits::admin::ADMIN_PAGE_ITEMS_MAX;
use crate::listing::Pattern;
use crate::listing::queue::{ids_beginning, state, text};
use cluster::ReadView;
use futures::future::join_all;
use mail_api::admin::{AdminError, Page, QueueChange, QueueFilter, QueueItem, RecipientItem};
use mail_api::execute;
use mail_core::TRACE;
use mail_core::directory::routing::Hop;
use mail_core::directory::{Directory, Resolution};
use mail_core::hold_reason::{HoldReason, RelayFault};
use mail_core::retry::Expiry;
use mail_core::time::rfc3339;
use mail_core::trace::TraceEvent;
use mail_flow::digest::{Release, allow_redirect, begin_release};
use mail_flow::queue::holders::readdress;
use mail_mailbox::submissions::SubmissionResults;
use model::directory::view::{NoTarget, Target, split_subaddress};
use model::queue::row::{Progress, QueueRow};
use model::queue::{HELD, QueueCommand, view};
use model::{Command, GroupId, MessageId, OperationId, ReadError, Refusal, Reply, UnixMillis};
use std::collections::BTreeSet;

execute! { admin: Admin;
    QueueList { page, filter } => list(admin, &page, filter).await,
    QueueShow { id } => show(admin, &id).await,
    QueueChange { id, change: how } => change(admin, &id, how).await,
}

async fn list(admin: &Admin, page: &Page, filter: QueueFilter) -> Result<Vec<QueueItem>, AdminError> {
    let after = page.after.as_deref().map(id).transpose()?;
    let views = shards(admin).await?;
    let (values, now) = (admin.services.settings.current(), admin.services.clock.now());
    let directory = admin.services.directory.clone();
    let items = blocking(move || {
        let mut all = Vec::new();
        for (_, rows) in &views {
            all.extend(matching(rows, &directory, after, &filter, now)?);
        }
        // Ids begin with the time of acceptance.
        all.sort_by_key(|(message, _)| *message);
        all.truncate(ADMIN_PAGE_ITEMS_MAX);
        Ok(fitting(all.into_iter().map(|(message, row)| item(message, row, &values.expiry))))
    });
    items.await
}

/// A page of the messages of a shard that are meant, after `after`.
fn matching(
    rows: &ReadView,
    directory: &Directory,
    mut after: Option<MessageId>,
    filter: &QueueFilter,
    now: UnixMillis,
) -> Result<Vec<(MessageId, QueueRow)>, ReadError> {
    let search = filter.q.as_deref().map(str::trim).map(|q| (Pattern::new(q, &[]), ids_beginning(q)));
    let is_found = |message: &MessageId, row: &QueueRow| {
        search.as_ref().is_none_or(|(pattern, ids)| {
            pattern.matches(&text(row), 0) || ids.as_ref().is_some_and(|ids| ids.contains(message))
        })
    };
    let mut found = Vec::new();
    loop {
        let page = view::list(rows, after, ADMIN_PAGE_ITEMS_MAX)?;
        let is_last = page.len() < ADMIN_PAGE_ITEMS_MAX;
        after = page.last().map(|(message, _)| *message).or(after);
        for (message, mut row) in page.into_iter().filter(|(message, row)| is_found(message, row)) {
            readdress(&mut row, now, directory)?;
            found.extend(is_meant(&row, filter, now).then_some((message, row)));
        }
        if is_last || found.len() >= ADMIN_PAGE_ITEMS_MAX {
            return Ok(found);
        }
    }
}

fn is_meant(row: &QueueRow, filter: &QueueFilter, now: UnixMillis) -> bool {
    let pending = || row.recipients.iter().filter(|recipient| recipient.progress.is_pending());
    filter.from.as_ref().is_none_or(|wanted| is_at(&row.sender, wanted))
        && filter.to.as_ref().is_none_or(|wanted| pending().any(|recipient| is_at(&recipient.address, wanted)))
        && filter.held.is_none_or(|wanted| wanted == is_held(row))
        && filter.state.is_none_or(|wanted| wanted == state(row, now))
}

/// Whether an address is the wanted one, or in the wanted domain. The null sender is `<>`.
fn is_at(address: &str, wanted: &str) -> bool {
    let wanted = if wanted == "<>" { "" } else { wanted };
    let domain = address.rsplit_once('@').map_or("", |(_, domain)| domain);
    let compared = if wanted.is_empty() || wanted.contains('@') { address } else { domain };
    compared.eq_ignore_ascii_case(wanted)
}

fn is_held(row: &QueueRow) -> bool {
    row.next_attempt_at == HELD
}

async fn show(admin: &Admin, text: &str) -> Result<[QueueItem; 1], AdminError> {
    let message = id(text)?;
    let (_, row) = find(admin, message).await?;
    let mut item = item(message, readdressed(admin, row).await?, &admin.services.settings.current().expiry);
    add_relays(admin, &mut item);
    Ok([item])
}

/// The row as operators see it.
pub(super) async fn readdressed(admin: &Admin, mut row: QueueRow) -> Result<QueueRow, AdminError> {
    let (directory, now) = (admin.services.directory.clone(), admin.services.clock.now());
    blocking(move || readdress(&mut row, now, &directory).map(|()| row)).await
}

pub(super) fn add_relays(admin: &Admin, item: &mut QueueItem) {
    for recipient in &mut item.recipients {
        recipient.relay = relay_of(admin, &item.sender, &recipient.address);
    }
}

/// Where this node's configuration sends mail for an address elsewhere, if it names a host.
fn relay_of(admin: &Admin, sender: &str, address: &str) -> Option<String> {
    let directory = &admin.services.directory;
    let of_sender = directory.sender_rule(sender).ok()?;
    let Hop::Host(relay) = directory.routing().next_hop(of_sender.as_ref(), address) else { return None };
    let is_remote = matches!(directory.resolve(address), Ok(Resolution::Nowhere(NoTarget::NotLocal)));
    (is_remote || matches!(directory.downstream(address), Ok(Some(_)))).then(|| relay.to_string())
}

/// Changes what becomes of a message that nobody is trying.
pub(super) async fn change(admin: &Admin, text: &str, change: QueueChange) -> Result<(), AdminError> {
    let message = id(text)?;
    let (shard, row) = find(admin, message).await?;
    let refused = |reason: &str| Err(AdminError::refused(format!("{text}: {reason}")));
    let said = format!("{change:?}");
    let is_release = change == QueueChange::Release;
    let command = match change {
        QueueChange::Retry if is_held(&row) => {
            return Err(AdminError::refused("the message is on hold")
                .about(text)
                .remedy("see: mailnode queue release"));
        }
        QueueChange::Release if !is_held(&row) => return refused("the message is not on hold"),
        QueueChange::Retry => QueueCommand::Retry { message },
        QueueChange::Release => {
            let begun = begin_release(&admin.services.delivery, shard, message, &row).await;
            match begun.map_err(|reply| AdminError::unavailable(reply.to_string()))? {
                Release::By(command) => *command,
                Release::Replaced => QueueCommand::Discard { message },
                Release::Refused(former) => {
                    let reason = format!("none of its aliases leads to {} now; it stays on hold", former.join(", "));
                    return Err(AdminError::refused(reason)
                        .about(text)
                        .remedy("to choose who gets it, see: mailnode queue redirect"));
                }
            }
        }
        QueueChange::Remove => QueueCommand::Discard { message },
        QueueChange::Hold => QueueCommand::Schedule { message, at: HELD },
        QueueChange::Redirect { from, to } => {
            let command = redirection(admin, message, row.clone(), from, &to).await?;
            if let QueueCommand::Redirect { to, .. } = &command {
                let allowed = allow_redirect(&admin.services.delivery, (shard, message), &row, to).await;
                allowed.map_err(|reply| AdminError::unavailable(reply.to_string()))?;
            }
            command
        }
    };
    let cluster = &admin.services.cluster;
    let removal = match command {
        QueueCommand::Discard { .. } => SubmissionResults::of_removal(cluster, shard, message).await,
        _ => None,
    };
    match admin.try_to_propose(shard, Command::Queue(command)).await? {
        Reply::Refused(Refusal::Cannot) => refused("delivery is in progress; try again in a few minutes"),
        Reply::Refused(Refusal::NotFound) => refused("no such message or pending recipient"),
        reply => {
            accepted(reply)?;
            if let Some(removal) = removal {
                removal.store(cluster, admin.services.clock.now()).await;
            }
            tracing::debug!(target: TRACE, id = %message, said, "{}", TraceEvent::ChangedByOperator);
            // A restored cluster that sends its mail is no trial. The release stands either way.
            if is_release && let Err(error) = super::alert_pause::resume(admin).await {
                tracing::warn!(%error, "failed to resume the alerts");
            }
            Ok(())
        }
    }
}

/// Replaces a recipient, named as listed or as stored, by a mailbox here or an address elsewhere. An alias with outside
/// targets is refused, since those are expanded when mail is accepted.
async fn redirection(
    admin: &Admin,
    message: MessageId,
    row: QueueRow,
    from: String,
    to: &str,
) -> Result<QueueCommand, AdminError> {
    let listed = readdressed(admin, row.clone()).await?.recipients;
    let named =
        listed.iter().zip(row.recipients).find(|(listed, _)| listed.progress.is_pending() && listed.address == from);
    let from = named.map_or(from, |(_, stored)| stored.address);
    let to = target_address(admin, to)?;
    if admin.services.directory.downstream(&to).map_err(unreadable)?.is_some() {
        return Ok(QueueCommand::Redirect { message, from, to });
    }
    let (directory, address) = (admin.services.directory.clone(), to.clone());
    let is_account = directory.account(&split_subaddress(&to).0).map_err(unreadable)?.is_some();
    if !is_account && admin.read_directory(move |rows| is_routed(&directory, rows, &address)).await? {
        return Err(AdminError::refused(format!("{to} is an alias: specify one of its targets")));
    }
    match admin.services.directory.resolve(&to).map_err(unreadable)? {
        Resolution::Targets(targets) if targets.iter().any(|target| matches!(target, Target::Outside(_))) => {
            Err(AdminError::refused(format!("{to} is an alias: specify one of its targets")))
        }
        Resolution::Targets(targets) if targets.iter().any(Target::is_waiting) => {
            let error = AdminError::refused(format!("{to} leads to an address that waits for its new user"));
            Err(error.remedy("see: mailnode auth show"))
        }
        Resolution::Nowhere(NoTarget::Unknown | NoTarget::Loop) => {
            Err(AdminError::refused(format!("{to}: no such local user")))
        }
        Resolution::Targets(targets) if let [Target::Account { account, .. }] = *targets => {
            Ok(QueueCommand::RedirectTo { message, from, to, account })
        }
        Resolution::Targets(_) | Resolution::Nowhere(NoTarget::NotLocal) => {
            Ok(QueueCommand::Redirect { message, from, to })
        }
    }
}

/// What `status` shows of the queue.
#[derive(Default)]
pub struct QueueSummary {
    /// Messages.
    pub count: u64,
    /// Those in quarantine.
    pub quarantined: u64,
    /// Those that wait because of the relay's settings.
    pub waiting_for_relay: u64,
    /// Why the newest of them waits.
    pub relay_fault: Option<(MessageId, String)>,
    /// The oldest message that has failed repeatedly. Bounces and reports do not count: many can never be delivered.
    pub oldest_deferred: Option<MessageId>,
}

/// Summarises all queues that can be read now, up to `most` messages.
///
/// # Errors
/// When rows cannot be read.
pub async fn queue_summary(admin: &Admin, most: u64) -> Result<QueueSummary, AdminError> {
    let views: Vec<_> = open_all(admin).await.into_iter().filter_map(Result::ok).collect();
    blocking(move || {
        let mut summary = QueueSummary::default();
        for (_, rows) in &views {
            let mut after = None;
            while summary.count < most {
                let page = view::list(rows, after, ADMIN_PAGE_ITEMS_MAX.min((most - summary.count) as usize))?;
                let Some((last, _)) = page.last() else { break };
                after = Some(*last);
                page.iter().for_each(|(message, row)| summary.add(*message, row));
            }
        }
        Ok(summary)
    })
    .await
}

impl QueueSummary {
    fn add(&mut self, message: MessageId, row: &QueueRow) {
        self.count += 1;
        self.quarantined += u64::from(HoldReason::of(row).and_then(HoldReason::quarantine_text).is_some());
        if row.attempts > 1 && !row.sender.is_empty() && !is_held(row) {
            self.oldest_deferred = Some(self.oldest_deferred.map_or(message, |oldest| oldest.min(message)));
        }
        if let Some(reason) = RelayFault::text_of(row) {
            self.waiting_for_relay += 1;
            self.relay_fault = self.relay_fault.take().max(Some((message, reason.to_owned())));
        }
    }
}

pub(super) async fn find(admin: &Admin, message: MessageId) -> Result<(GroupId, QueueRow), AdminError> {
    let views = shards(admin).await?;
    let found = blocking(move || {
        for (shard, rows) in &views {
            if let Some(row) = view::message(rows, message)? {
                return Ok(Some((*shard, row)));
            }
        }
        Ok(None)
    });
    found.await?.ok_or_else(|| AdminError::not_found(format!("{message}: no such message in the queue")))
}

type Opened = Result<(GroupId, ReadView), AdminError>;

/// The rows of every shard, also of those this node holds no replica of.
pub(super) async fn shards(admin: &Admin) -> Result<Vec<(GroupId, ReadView)>, AdminError> {
    open_all(admin).await.into_iter().collect()
}

async fn open_all(admin: &Admin) -> Vec<Opened> {
    let cluster = &admin.services.cluster;
    let here: BTreeSet<GroupId> = cluster.groups().collect();
    let open = async |shard: GroupId| {
        // What is here is good enough for a look, and answers without a quorum too.
        let rows = if here.contains(&shard) { cluster.read_stale(shard) } else { cluster.read(shard).await };
        rows.map(|rows| (shard, rows)).map_err(|error| AdminError::unavailable(format!("{shard}: {error}")))
    };
    join_all(cluster.shards().map(open)).await
}

pub(super) fn id(text: &str) -> Result<MessageId, AdminError> {
    OperationId::from_hex(text)
        .ok_or_else(|| AdminError::refused(format!("{text:?} is not a message ID: expected 32 hexadecimal digits")))
}

pub(super) fn item(message: MessageId, row: QueueRow, expiry: &Expiry) -> QueueItem {
    let recipient = |recipient: model::queue::row::QueueRecipient| RecipientItem {
        address: recipient.address,
        state: match recipient.progress {
            Progress::Pending | Progress::PendingFor(_) | Progress::PendingVia(..) | Progress::PendingThrough(_) => {
                "pending"
            }
            Progress::PendingHandover(_) | Progress::PendingWithheld(_) | Progress::PendingOnce { .. } => "pending",
            Progress::PendingAs { .. } | Progress::PendingArchive(_) => "pending",
            Progress::Delivered => "delivered",
            Progress::Failed => "failed",
        }
        .to_owned(),
        said: recipient.last_text,
        relay: None,
    };
    let held = is_held(&row);
    let quarantined = HoldReason::of(&row).and_then(HoldReason::quarantine_text).is_some();
    let is_withheld = matches!(HoldReason::of(&row), Some(HoldReason::WithheldSpam(_)));
    // Clients parse `expires`, so spam that is kept forever has the date of other held mail.
    let expires_at = match expiry.withheld_ms {
        Some(kept) if is_withheld => row.accepted_at.saturating_add(kept),
        _ => expiry.of(row.accepted_at, row.expires_at),
    };
    QueueItem {
        id: message.to_hex(),
        sender: row.sender,
        size: row.size,
        accepted: rfc3339(row.accepted_at),
        next_attempt: if held { String::new() } else { rfc3339(row.next_attempt_at) },
        expires: rfc3339(expires_at),
        never_expires: is_withheld && expiry.withheld_ms.is_none(),
        attempts: row.attempts,
        trying: row.lease.is_some(),
        held,
        quarantined,
        recipients: row.recipients.into_iter().map(recipient).collect(),
    }
}
