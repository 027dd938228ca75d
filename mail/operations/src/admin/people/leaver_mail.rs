//! The mail that an account has submitted and that is still in the queue of any shard.

use crate::admin::Admin;
use crate::admin::errors::blocking;
use crate::admin::queue::{item, shards};
use mail_api::admin::{AdminError, QueueItem};
use mail_core::hold_reason::HoldReason;
use model::AccountId;
use model::queue::{HELD, submitter};

/// Each list has the oldest message first. A submission to local and outside recipients is two messages.
#[derive(Default)]
pub(in crate::admin) struct Submitted {
    /// Those that wait for the time that their sender chose.
    pub scheduled: Vec<QueueItem>,
    /// Those that became due while the account was disabled, and are on hold.
    pub held: Vec<QueueItem>,
    /// The others, which were sent and are not delivered yet.
    pub queued: Vec<QueueItem>,
}

pub(in crate::admin) async fn submitted(admin: &Admin, account: AccountId) -> Result<Submitted, AdminError> {
    let (views, values) = (shards(admin).await?, admin.services.settings.current());
    blocking(move || {
        let mut all = Vec::new();
        for (_, rows) in &views {
            all.extend(submitter::queued_by(rows, account)?);
        }
        all.sort_by_key(|(message, _)| *message);
        let mut found = Submitted::default();
        for (message, row) in all {
            let list = match HoldReason::of(&row) {
                Some(HoldReason::Leaver) => &mut found.held,
                _ if row.was_held() && row.next_attempt_at != HELD => &mut found.scheduled,
                _ => &mut found.queued,
            };
            list.push(item(message, row, &values.expiry));
        }
        Ok(found)
    })
    .await
}
