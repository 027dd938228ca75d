//! Whether digests are on: for the site by its setting, and for an account while anything can remove mail from its Junk
//! folder, unless its owner has declined.

use super::ledger::Ledger;
use crate::limits::spam::digest::{DELAY_MAX, LINK_GRACE, NOTICE_MAX, SEARCH_INTERVAL};
use crate::spam::SpamFilter;
use mail_core::accounts::Account;
use mail_mailbox::{Mailboxes, read_group};
use model::directory::quota::Quota;
use model::mailbox::journal::Kind;
use model::mailbox::object::object;
use model::mailbox::row::SpecialUse;
use model::mailbox::view::{self, FolderView};
use model::{AccountId, GroupId, Read, ReadError, codec};
use protocols_base::retention::{self, Defaults};
use protocols_base::store::StoreError;
use std::time::Duration;

/// Among the account's settings, which undelete and account restore bring back.
pub(super) const ID: &[u8] = b"junk-digest";

/// The site's settings, as far as they remove mail from Junk.
pub struct Removals {
    pub defaults: Defaults,
    /// `junk-retention`, even while the filter is off. Unless it is 0, a full mailbox removes mail from Junk.
    pub eviction_seconds: u64,
}

/// The times that follow from the retention of a Junk folder.
#[derive(Clone, Copy, Debug)]
pub struct Periods {
    /// How long a message waits before it causes a digest.
    pub delay_ms: u64,
    /// How long it stays after that digest.
    pub notice_ms: u64,
    /// How long its link works.
    pub link_ms: u64,
}

impl Periods {
    fn of(seconds: u64) -> Periods {
        let retention = Duration::from_secs(seconds);
        let millis = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
        Periods {
            delay_ms: millis(DELAY_MAX.min(retention / 4)),
            notice_ms: millis(NOTICE_MAX.min(retention / 2)),
            link_ms: millis(retention.saturating_add(LINK_GRACE)),
        }
    }
}

impl Removals {
    /// An owner's choice is a day at least, so it never needs a shorter one.
    pub fn search_interval(&self) -> Duration {
        let retentions = self.defaults.folders.iter().map(|item| item.1).chain([self.eviction_seconds]);
        let delays = retentions.filter(|seconds| *seconds > 0).map(|seconds| Periods::of(seconds).delay_ms);
        delays.map(Duration::from_millis).fold(SEARCH_INTERVAL, Duration::min)
    }

    /// The account's Junk folder, if it expires or a full mailbox can remove its mail.
    pub(super) fn threatened(
        &self,
        from: &dyn Read,
        account: AccountId,
        has_quota: impl FnOnce() -> Result<bool, ReadError>,
    ) -> Result<Option<(FolderView, Periods)>, ReadError> {
        let Some(junk) = view::special(from, account, Some(SpecialUse::Junk))? else { return Ok(None) };
        let days = retention::choice(from, account, junk.id)?;
        let mut seconds = self.defaults.seconds(&junk.row, days);
        if seconds.is_none() && days != Some(0) && self.eviction_seconds > 0 && has_quota()? {
            seconds = Some(self.eviction_seconds);
        }
        Ok(seconds.map(|seconds| (junk, Periods::of(seconds))))
    }
}

impl SpamFilter {
    /// `None` while the site has switched digests off.
    pub fn digest_removals(&self) -> Option<Removals> {
        let settings = self.node.settings.current();
        let eviction_seconds = settings.junk_retention.as_secs();
        settings.junk_digest.then(|| Removals { defaults: self.retention_defaults(), eviction_seconds })
    }

    /// Blocks.
    fn has_quota(&self, account: AccountId) -> Result<bool, ReadError> {
        let Some(row) = self.node.directory.account_by_id(account)? else { return Ok(false) };
        self.node.directory.with_rows(|rows| Ok(Quota::of(rows, account, &row.address)?.is_limited()))
    }

    /// The fingerprint of the targets that mail was listed to; `None` if no digest would list it again.
    pub async fn recorded_route(&self, shard: GroupId, account: AccountId) -> Result<Option<u64>, StoreError> {
        let Some(removals) = self.digest_removals() else { return Ok(None) };
        let filter = self.clone();
        let read = read_group(&self.node.cluster, shard, move |from| {
            let Some((junk, _)) = filter.watched_junk(from, account, &removals)? else { return Ok(None) };
            let (ledger, _) = Ledger::read(from, account, &junk)?;
            Ok(ledger.has_listed().then_some(ledger.route))
        });
        read.await
    }

    /// The Junk folder of an account that wants digests and can lose mail from it.
    pub fn watched_junk(
        &self,
        from: &dyn Read,
        account: AccountId,
        removals: &Removals,
    ) -> Result<Option<(FolderView, Periods)>, ReadError> {
        if is_wanted(from, account)? {
            removals.threatened(from, account, || self.has_quota(account))
        } else {
            Ok(None)
        }
    }

    /// The owner's choice; `None` while the account would get no digests anyway.
    pub async fn digest_choice(&self, owner: &Account) -> Result<Option<bool>, StoreError> {
        let Some(removals) = self.digest_removals() else { return Ok(None) };
        let (filter, account) = (self.clone(), owner.id);
        let read = read_group(&self.node.cluster, owner.shard, move |from| {
            // An account that has had no mail has no folders yet.
            let is_offered = removals.defaults.junk_seconds.is_some()
                || removals.threatened(from, account, || filter.has_quota(account))?.is_some();
            is_offered.then(|| is_wanted(from, account)).transpose()
        });
        read.await
    }
}

/// Stores the owner's choice.
pub async fn choose_digest(mailboxes: &Mailboxes, owner: &Account, is_wanted: bool) -> Result<(), StoreError> {
    mailboxes.put_object(owner, Kind::SETTINGS, ID, codec::encode(&is_wanted)).await
}

/// True unless the owner has declined.
pub(super) fn is_wanted(from: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
    object(from, account, Kind::SETTINGS, ID)?.map_or(Ok(true), |row| codec::decode(&row.value))
}
