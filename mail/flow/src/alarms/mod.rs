//! Reminders by mail: the leader of a shard delivers the alarms with `ACTION:EMAIL` to the inbox of the calendar's
//! owner. An alarm's ATTENDEE is ignored, so no event can make the server write to anybody else.
//!
//! ```text
//! due: when an account is looked at → scan: its events near now → trigger: their alarms → letter → inbox
//! ```
//! Nothing is stored for it. A reminder's id follows from its event and time, so the shard takes it once (I7).

mod letter;
mod scan;
#[cfg(test)]
mod tests;
mod trigger;

use crate::dav;
use crate::delivery::commit::{Shards, notify_owner};
use crate::due::{self, Work};
use crate::limits::alarms::{ALARM_RESCAN_WAIT, ALARM_SLEEP_MIN, ALARMS_PER_HOUR_MAX};
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_core::runner::JobHandle;
use mail_mailbox::Mailboxes;
use model::directory::row::AccountRow;
use model::mailbox::journal::Kind;
use model::{AccountId, UnixMillis};
use protocols_base::store::StoreError;
use scan::Scan;
use std::collections::BTreeMap;
use std::time::Duration;

const HOUR_MS: u64 = 60 * 60 * 1000;

struct Alarms {
    mailboxes: Mailboxes,
    directory: Directory,
    /// Of the accounts that have had a reminder within the last hour.
    allowances: BTreeMap<AccountId, Allowance>,
}

/// The reminders that an account may still get in the hour since its first.
#[derive(Clone, Copy)]
struct Allowance {
    left: usize,
    until: UnixMillis,
}

/// Serves a shard. Never ends.
pub async fn serve((mailboxes, directory): (Mailboxes, Directory), job: JobHandle) -> ! {
    let cluster = mailboxes.proposer.cluster.clone();
    due::serve(cluster, job, Alarms { mailboxes, directory, allowances: BTreeMap::new() }).await
}

impl Work for Alarms {
    const KIND: Kind = Kind::EVENT;
    const SLEEP_MIN: Duration = ALARM_SLEEP_MIN;
    const RESCAN_WAIT: Duration = ALARM_RESCAN_WAIT;

    fn now(&self) -> UnixMillis {
        self.mailboxes.proposer.clock.now()
    }

    async fn look_at(&mut self, account: AccountId, now: UnixMillis) -> Result<Option<UnixMillis>, StoreError> {
        self.allowances.retain(|_, allowance| (now + 1..=now + HOUR_MS).contains(&allowance.until));
        let fresh = Allowance { left: ALARMS_PER_HOUR_MAX, until: now + HOUR_MS };
        let mut allowance = self.allowances.get(&account).copied().unwrap_or(fresh);
        if allowance.left == 0 {
            return Ok(Some(allowance.until));
        }

        let Some(row) = self.account(account).await? else { return Ok(None) };
        // A disabled account is scanned too, so that its next alarm is known when it is enabled again.
        let wanted = if row.enabled { allowance.left } else { 0 };
        let owner = Account::of(account, row);
        let Scan { reminders, next } = self.scan(&owner, now, wanted).await?;

        let proposer = &self.mailboxes.proposer;
        let shards = Shards { cluster: proposer.cluster.clone(), clock: proposer.clock.clone() };
        for (id, text) in reminders {
            notify_owner(&shards, (owner.shard, account), id, text).await.map_err(|_| StoreError::Unavailable)?;
            tracing::info!(%id, account = owner.address, "calendar reminder delivered");
            allowance.left -= 1;
            self.allowances.insert(account, allowance);
        }
        if allowance.left == 0 {
            tracing::info!(account = owner.address, "calendar reminders paused: the hourly limit is reached");
        }
        Ok(next)
    }
}

impl Alarms {
    /// `None` if it has been removed.
    async fn account(&self, account: AccountId) -> Result<Option<AccountRow>, StoreError> {
        let read = || dav::in_directory(&self.directory, move |directory| Ok(directory.account_by_id(account)?));
        if let Ok(Some(row)) = read().await {
            return Ok(Some(row));
        }
        if !self.directory.catch_up().await {
            return Err(StoreError::Unavailable);
        }
        read().await.map_err(|_| StoreError::Unavailable)
    }

    async fn scan(&self, owner: &Account, now: UnixMillis, wanted: usize) -> Result<Scan, StoreError> {
        let (directory, account) = (self.directory.clone(), owner.clone());
        let scanned = dav::look(&self.mailboxes, owner, move |store| {
            scan::scan(store, &dav::person(&directory, &account)?, now, wanted)
        });
        scanned.await.map_err(|_| StoreError::Unavailable)
    }
}
