//! Settings also apply to mail that is queued already. So a route that discards or refuses, or a shorter
//! `queue-expiry`, can end messages that were accepted under the old ones, which nobody can undo. So can removing the
//! route of an address that is otherwise unknown here.

use crate::admin::Admin;
use crate::admin::queue::shards;
use crate::limits::admin::ADMIN_PAGE_ITEMS_MAX;
use mail_api::admin::{AdminError, ErrorCode};
use mail_core::directory::fold;
use mail_core::directory::routing::{Hop, Routing};
use mail_core::settings::Values;
use model::directory::view::{NoTarget, expand_routed};
use model::queue::row::{QueueRecipient, QueueRow};
use model::queue::view;
use model::{Read, ReadError, UnixMillis};

/// The settings before and after a change.
pub(super) struct Change {
    pub old: Values,
    pub new: Values,
}

/// Refuses a change that would end queued mail. Others are made without reading the queue.
pub(super) async fn check(admin: &Admin, change: Change) -> Result<(), AdminError> {
    if !change.may_end_mail() {
        return Ok(());
    }

    let (views, now) = (shards(admin).await?, admin.services.clock.now());
    let count = move |directory: &dyn Read| {
        views.iter().map(|(_, rows)| change.count_ended(rows, directory, now)).sum::<Result<usize, _>>()
    };
    match admin.read_directory(count).await? {
        0 => Ok(()),
        ended => Err(AdminError::refused(format!("queued messages that would be discarded or bounced: {ended}"))
            .code(ErrorCode::EndsQueuedMail)
            .remedy("see mailnode queue list, and confirm with --yes")),
    }
}

impl Change {
    fn may_end_mail(&self) -> bool {
        let (old, new) = (self.old.routing.rules(), self.new.routing.rules());
        self.new.retry.lifetime_ms < self.old.retry.lifetime_ms
            || new.iter().any(|rule| rule.hop().is_some_and(is_final) && !old.contains(rule))
            || old.iter().any(|rule| rule.hop().is_some() && !new.contains(rule))
    }

    fn count_ended(&self, rows: &dyn Read, directory: &dyn Read, now: UnixMillis) -> Result<usize, ReadError> {
        let (mut after, mut count) = (None, 0);
        loop {
            let page = view::list(rows, after, ADMIN_PAGE_ITEMS_MAX)?;
            let Some((last, _)) = page.last() else { return Ok(count) };
            after = Some(*last);
            for (_, row) in &page {
                count += usize::from(self.expires(row, now) || self.loses_recipient(row, directory)?);
            }
        }
    }

    /// Scheduled mail has a lifetime of its own.
    fn expires(&self, row: &QueueRow, now: UnixMillis) -> bool {
        let (age, lifetimes) =
            (now.saturating_sub(row.accepted_at), self.new.retry.lifetime_ms..self.old.retry.lifetime_ms);
        !row.was_held() && lifetimes.contains(&age)
    }

    fn loses_recipient(&self, row: &QueueRow, directory: &dyn Read) -> Result<bool, ReadError> {
        let ends = |routing: &Routing, to: &QueueRecipient| -> Result<bool, ReadError> {
            Ok(is_final(&routing.next_hop(None, &to.address))
                || matches!(expand_routed(directory, &fold(&to.address), routing)?, Err(NoTarget::Unknown)))
        };
        for to in row.recipients.iter().filter(|to| to.progress.is_pending() && to.progress.account().is_none()) {
            if ends(&self.new.routing, to)? && !ends(&self.old.routing, to)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

fn is_final(hop: &Hop) -> bool {
    matches!(hop, Hop::Discard | Hop::Reject)
}
