//! Which holds this node has yet to announce to their owners. It only saves proposals: the shard drops repeats.

use crate::limits::spam::outgoing::NOTICE_WINDOW_MS;
use crate::spam::Holds;
use mail_core::accounts::Account;
use model::{AccountId, UnixMillis};

impl Holds {
    /// The account and the beginning of its hold, if that may not have been announced.
    pub fn unannounced_hold(&self, id: AccountId) -> Option<(Account, UnixMillis)> {
        let since = self.hold_row(id).ok()?.hold?.since;
        if self.node.clock.now().saturating_sub(since) > NOTICE_WINDOW_MS || self.counts.is_announced(id, since) {
            return None;
        }
        let row = self.node.directory.account_by_id(id).ok()??;
        Some((Account::of(id, row), since))
    }

    pub fn note_announced(&self, account: AccountId, since: UnixMillis) {
        self.counts.note_announced(account, since);
    }
}
