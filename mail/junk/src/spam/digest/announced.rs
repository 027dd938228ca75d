//! Tells expiry and eviction whether a message in Junk may go. Reads only rows, never a body.
//!
//! Take a [`Notice`] from [`Notice::for_account`], read [`Announced`] from the rows that the removal is
//! planned from, and ask [`Announced::may_go`] for each message. One that must stay says nothing about those behind it.

use super::ledger::{Ledger, is_noticed};
use super::switch;
use cluster::clock::Leap;
use mail_core::runner::JobContext;
use model::limits::RESUMABLE_FOR_MS;
use model::mailbox::row::SpecialUse;
use model::mailbox::view;
use model::{AccountId, Flags, Read, ReadError, Uid, UidSet, UnixMillis};

/// The settings and the time, as far as they decide. The default holds back only what digests have listed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Notice {
    /// Whether the site sends digests.
    pub is_on: bool,
    /// 0 while the clock is not trusted.
    pub now: UnixMillis,
    pub leap: Leap,
    /// Whether the account's links do not work: it is disabled, or its targets have just changed.
    pub is_disabled: bool,
}

/// What the digest holds back in one account's Junk folder.
pub(crate) struct Announced {
    /// The digest has not examined the messages from this UID on. `None` while it is off.
    unexamined: Option<Uid>,
    /// Doubtful, and not listed long enough ago.
    held: Vec<UidSet>,
}

impl Notice {
    /// Holds mail back even where no digest is sent yet: it must outlast an upgrade, or a new quota or retention.
    /// Good only for a search through all accounts; a removal needs [`Self::for_account`].
    pub fn for_all(context: &JobContext) -> Notice {
        let (is_on, now) = (context.settings.current().junk_digest, context.clock.trusted_now().unwrap_or(0));
        Notice { is_on, now, leap: context.clock.leap(), is_disabled: false }
    }

    /// An account that cannot be read counts as disabled, which keeps more.
    pub fn for_account(context: &JobContext, account: AccountId) -> Notice {
        Notice { is_disabled: context.directory.is_disabled(account).unwrap_or(true), ..Notice::for_all(context) }
    }
}

impl Announced {
    /// For the folder that has the role Junk in `from`.
    pub fn read(from: &dyn Read, account: AccountId, notice: Notice) -> Result<Announced, ReadError> {
        let Notice { is_on, now, leap, is_disabled } = notice;
        let Some(junk) = view::special(from, account, Some(SpecialUse::Junk))? else {
            return Ok(Announced { unexamined: None, held: Vec::new() });
        };
        let (mut ledger, _) = Ledger::read(from, account, &junk)?;
        let is_on = is_on && switch::is_wanted(from, account)?;
        if is_on && is_disabled {
            // The job may not have recorded this yet.
            ledger.start_over(&junk);
        }
        // The date that a digest has named holds even after digests are switched off.
        let is_promised =
            |at: UnixMillis, notice_ms: u64| is_disabled || at >= leap.horizon(now.saturating_sub(notice_ms));
        let listed = ledger.listed.into_iter().filter(|listed| is_promised(listed.at, listed.notice_ms));
        // While they are off, nobody records its delivery, so the latest possible one counts.
        let sending = ledger.sending.filter(|sending| {
            is_on || is_promised(sending.id.millis().saturating_add(RESUMABLE_FOR_MS), sending.notice_ms)
        });
        let held = listed.map(|listed| listed.uids).chain(sending.map(|sending| sending.uids));
        let held = held.chain([ledger.waiting, ledger.kept].into_iter().filter(|_| is_on)).collect();
        Ok(Announced { unexamined: is_on.then_some(ledger.unexamined), held })
    }

    /// True if the message is read or deleted, is not doubtful, or was listed long enough ago, or if the digest is
    /// off and has not listed it. `flags` are those of its state row.
    pub(crate) fn may_go(&self, uid: Uid, flags: Flags) -> bool {
        let is_held = self.unexamined.is_some_and(|first| uid >= first) || self.held.iter().any(|it| it.contains(uid));
        !is_held || is_noticed(flags)
    }
}
