//! Picks the oldest messages of Junk to make room in a full mailbox. It spares what expiry spares.

use super::removal;
use super::spared::Spared;
use crate::limits::FILES_PER_ENTRY;
use crate::limits::expiry::EXAMINED_FOR_ROOM_MAX;
use crate::limits::queue::JUNK_EVICTED_MAX;
use crate::spam::digest::announced::Notice;
use model::directory::quota::Usage;
use model::mailbox::row::SpecialUse;
use model::mailbox::view::FolderView;
use model::mailbox::{MailboxCommand, view};
use model::{AccountId, Read, ReadError};
use protocols_base::retention;
use std::ops::ControlFlow;

/// The command that removes one batch; `None` unless Junk can bring `used` down to where `has_room` holds.
pub fn command(
    from: &dyn Read,
    account: AccountId,
    notice: Notice,
    used: Usage,
    has_room: impl Fn(Usage) -> bool,
) -> Result<Option<MailboxCommand>, ReadError> {
    let Some(junk) = evictable_junk(from, account)? else { return Ok(None) };
    let mut spared = Spared::read(from, account, &junk, notice)?;
    let (mut left, mut oldest, mut examined) = (used, Vec::new(), 0);
    removal::scan(from, (account, junk.id), junk.row.settings.role_from, |uid, row| {
        if has_room(left) || oldest.len() == JUNK_EVICTED_MAX || examined == EXAMINED_FOR_ROOM_MAX {
            return Ok(ControlFlow::Break(()));
        }
        examined += 1;
        if !spared.contains(uid, &row)? {
            left = Usage { bytes: left.bytes.saturating_sub(row.size), messages: left.messages.saturating_sub(1) };
            oldest.push((uid, row.hash));
        }
        Ok(ControlFlow::Continue(()))
    })?;
    oldest.truncate(if has_room(left) { FILES_PER_ENTRY } else { 0 });
    removal::command(from, (account, junk.id), &oldest)
}

/// What [`command`] could remove if the Junk digest did not hold it back.
pub fn held(from: &dyn Read, account: AccountId, notice: Notice) -> Result<Usage, ReadError> {
    let (mut held, mut examined) = (Usage::default(), 0);
    let Some(junk) = evictable_junk(from, account)? else { return Ok(held) };
    let mut spared = Spared::read(from, account, &junk, notice)?;
    removal::scan(from, (account, junk.id), junk.row.settings.role_from, |uid, row| {
        if spared.is_only_held(uid, &row)? {
            held = Usage { bytes: held.bytes.saturating_add(row.size), messages: held.messages + 1 };
        }
        examined += 1;
        Ok(if examined == EXAMINED_FOR_ROOM_MAX { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    })?;
    Ok(held)
}

/// `None` also if its owner has switched its expiry off.
fn evictable_junk(from: &dyn Read, account: AccountId) -> Result<Option<FolderView>, ReadError> {
    let Some(junk) = view::special(from, account, Some(SpecialUse::Junk))? else { return Ok(None) };
    Ok((retention::choice(from, account, junk.id)? != Some(0)).then_some(junk))
}
