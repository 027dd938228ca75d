//! Tells expiry and eviction whether a message in Junk may go. Reads only rows, never a body.
//!
//! Take a [`Notice`] from [`SpamFilter::digest_notice`], read [`Announced`] from the rows that the removal is planned
//! from, and ask [`Announced::may_go`] for each message. One that must stay says nothing about those behind it.

use super::ledger::{Ledger, Listed, is_noticed};
use super::switch;
use crate::spam::SpamFilter;
use cluster::clock::Leap;
use model::mailbox::row::SpecialUse;
use model::mailbox::view;
use model::{AccountId, Flags, Read, ReadError, Uid, UidSet, UnixMillis};

/// The site's settings and the time, as far as they decide. The default holds nothing back.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Notice {
    /// The site sends no digests.
    #[default]
    Off,
    /// The time, which is 0 while the clock is not trusted.
    At(UnixMillis, Leap),
}

/// What the digest holds back in one account's Junk folder.
pub(crate) struct Announced {
    /// The digest has not examined the messages from this UID on. `None` while it is off.
    unexamined: Option<Uid>,
    /// Doubtful, and not listed long enough ago.
    held: Vec<UidSet>,
}

impl SpamFilter {
    /// Holds mail back even where no digest is sent yet: it must outlast an upgrade, or a new quota or retention.
    pub(crate) fn digest_notice(&self) -> Notice {
        if !self.settings.current().junk_digest {
            return Notice::Off;
        }
        Notice::At(self.clock.trusted_now().unwrap_or(0), self.clock.leap())
    }
}

impl Announced {
    /// For the folder that has the role Junk in `from`.
    pub(crate) fn read(from: &dyn Read, account: AccountId, notice: Notice) -> Result<Announced, ReadError> {
        let nothing = Announced { unexamined: None, held: Vec::new() };
        let Notice::At(now, leap) = notice else { return Ok(nothing) };
        if !switch::is_wanted(from, account)? {
            return Ok(nothing);
        }
        let Some(junk) = view::special(from, account, Some(SpecialUse::Junk))? else { return Ok(nothing) };
        let (ledger, _) = Ledger::read(from, account, &junk)?;
        let is_recent = |listed: &Listed| listed.at >= leap.horizon(now.saturating_sub(listed.notice_ms));
        let recent = ledger.listed.into_iter().filter(is_recent).map(|listed| listed.uids);
        let held = recent.chain([ledger.waiting]).chain(ledger.sending.map(|sending| sending.uids)).collect();
        Ok(Announced { unexamined: Some(ledger.unexamined), held })
    }

    /// True if the message is read or deleted, is not doubtful, or was listed long enough ago, or if the digest is
    /// off. `flags` are those of its state row.
    pub(crate) fn may_go(&self, uid: Uid, flags: Flags) -> bool {
        let is_held = self.unexamined.is_some_and(|first| uid >= first) || self.held.iter().any(|it| it.contains(uid));
        !is_held || is_noticed(flags)
    }
}
