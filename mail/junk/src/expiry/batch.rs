//! Picks the next expired messages of a folder.

use super::removal;
use super::schedule::{Due, Moment};
use super::spared::Spared;
use crate::limits::FILES_PER_ENTRY;
use crate::limits::expiry::EXAMINED_PER_BATCH_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::row::seconds;
use model::{AccountId, Read, ReadError, Uid};
use std::ops::ControlFlow;

/// The default has nothing to do.
#[derive(Debug, Default, PartialEq)]
pub struct Batch {
    pub command: Option<MailboxCommand>,
    /// Where the next batch starts; `None` when no later message has expired.
    pub next: Option<Uid>,
}

impl Batch {
    /// UIDs rise with SAVEDATE, so the scan from `start` ends at the first newer message.
    pub fn read(
        from: &dyn Read,
        account: AccountId,
        due: &Due,
        start: Uid,
        moment: &Moment,
    ) -> Result<Batch, ReadError> {
        let (place, before, now) = ((account, due.folder.id), seconds(due.before), seconds(moment.now));
        let mut spared = Spared::read(from, account, &due.folder, moment.notice)?;
        let (mut expired, mut examined, mut next) = (Vec::new(), 0, None);
        removal::scan(from, place, start.max(due.first), |uid, row| {
            if (before..=now).contains(&row.saved_at) {
                return Ok(ControlFlow::Break(()));
            }
            if expired.len() == FILES_PER_ENTRY || examined == EXAMINED_PER_BATCH_MAX {
                next = Some(uid);
                return Ok(ControlFlow::Break(()));
            }
            examined += 1;
            // One that a wrong clock dated in the future must not shield those behind it.
            if row.saved_at <= now && !spared.contains(uid, &row)? {
                expired.push((uid, row.hash));
            }
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(Batch { command: removal::command(from, place, &expired)?, next })
    }
}
