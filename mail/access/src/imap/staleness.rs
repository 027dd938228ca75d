//! What a session knows of being out of date: whether the rows it reads may be, whether its client was told, and when it is
//! worth while to ask for a leader again (I10).

use crate::limits::{STALE_READ_AGAIN, STALE_READ_PATIENCE};
use cluster::runtime::Instant;
use std::time::Duration;

/// See the module.
#[derive(Default)]
pub struct Behind {
    /// The rows that were read last.
    rows: bool,
    /// What the session knows of the selected folder: flags are shown from that.
    snapshot: bool,
    told: bool,
    /// When a leader was last waited for in vain.
    since: Option<Instant>,
    /// The quorum is lost, and nothing was read behind a barrier since.
    without_quorum: bool,
}

impl Behind {
    /// How long the next read waits for a leader; `None`: not at all, because the last one waited in vain just now.
    pub fn patience(&self) -> Option<Duration> {
        match self.since {
            Some(since) if since.elapsed() < STALE_READ_AGAIN => None,
            Some(_) => Some(Duration::ZERO),
            None => Some(STALE_READ_PATIENCE),
        }
    }

    /// Rows were read, out of date or not.
    pub fn note_rows(&mut self, stale: bool) {
        self.rows = stale;
        self.note(stale);
    }

    /// Rows of other accounts were out of date or missing. The user's own shard is still asked as before.
    pub fn note_stale_sharers(&mut self) {
        self.rows = true;
    }

    /// News of the selected folder were asked for, in vain or not.
    pub fn note_snapshot(&mut self, stale: bool) {
        self.snapshot = stale;
        self.note(stale);
    }

    fn note(&mut self, stale: bool) {
        match stale {
            false => self.since = None,
            true if self.patience().is_some() => self.since = Some(Instant::now()),
            true => {}
        }
        self.told &= self.is();
        self.without_quorum &= self.is();
    }

    /// Whether the rows that were read last may be out of date.
    pub fn has_old_rows(&self) -> bool {
        self.rows
    }

    /// Whether what the client sees may be out of date.
    pub fn is(&self) -> bool {
        self.rows || self.snapshot
    }

    /// The client is to be told again: it opens a mailbox that may be out of date.
    pub fn tell_again(&mut self) {
        self.told = false;
    }

    /// Whether the client is to be told now: once, until that is over.
    pub fn take_notice(&mut self) -> bool {
        self.is() && !std::mem::replace(&mut self.told, true)
    }

    /// The group has no quorum.
    pub fn note_lost_quorum(&mut self) {
        self.without_quorum = self.is();
    }

    /// Whether the session waits for the quorum to come back.
    pub fn awaits_quorum(&self) -> bool {
        self.without_quorum
    }

    /// The quorum is back: the next read waits for the leader that is being elected.
    pub fn quorum_is_back(&mut self) {
        (self.without_quorum, self.since) = (false, None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_leader_is_waited_for_once_and_again_when_the_quorum_is_back() {
        let mut behind = Behind::default();
        assert_eq!(behind.patience(), Some(STALE_READ_PATIENCE));
        behind.note_rows(true);
        behind.note_lost_quorum();
        assert!(behind.patience().is_none() && behind.awaits_quorum());
        tokio::time::advance(STALE_READ_AGAIN).await;
        assert_eq!(behind.patience(), Some(Duration::ZERO));
        behind.quorum_is_back();
        assert!(behind.patience() == Some(STALE_READ_PATIENCE) && !behind.awaits_quorum());
    }

    #[test]
    fn unreadable_sharers_are_reported_and_leave_the_own_shard_usable() {
        let mut behind = Behind::default();
        behind.note_stale_sharers();
        assert!(behind.take_notice());
        assert_eq!(behind.patience(), Some(STALE_READ_PATIENCE));
    }

    #[test]
    fn the_client_is_told_once_until_it_is_over_or_a_mailbox_is_opened() {
        let mut behind = Behind::default();
        assert!(!behind.take_notice());
        behind.note_rows(true);
        behind.note_snapshot(true);
        assert!(behind.take_notice() && !behind.take_notice());
        behind.tell_again();
        assert!(behind.take_notice());
        behind.note_rows(false);
        behind.note_snapshot(false);
        behind.note_rows(true);
        assert!(behind.take_notice(), "it is another time");
    }
}
