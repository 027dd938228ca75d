//! Whether new mail joins a muted thread (RFC 9979): one with `$muted` and without `$followed`. Nothing here writes.

use super::sharing::Rights;
use super::thread::{ThreadKeys, members};
use super::{lookup, row};
use crate::codec;
use crate::flags::Flags;
use crate::ids::AccountId;
use crate::key;
use crate::limits::MUTED_THREAD_EMAILS_MAX;
use crate::txn::{Read, ReadError};

/// The keyword that mutes a thread.
pub const MUTED: &str = "$muted";
const FOLLOWED: &str = "$followed";
/// What a guest needs in the owner's inbox to set [`MUTED`] in any folder: muting takes mail out of that inbox.
pub const INBOX_RIGHTS: Rights = Rights::READ.with(Rights::DELETE_MESSAGES).with(Rights::EXPUNGE);

/// Whether a keyword is [`MUTED`].
pub fn mutes(keyword: &str) -> bool {
    keyword.eq_ignore_ascii_case(MUTED)
}

/// Whether the thread that a message with these keys would join is muted.
pub fn is_muted(from: &dyn Read, account: AccountId, keys: &ThreadKeys) -> Result<bool, ReadError> {
    let thread = keys.as_slice().iter().find_map(|related| from.get(&key::thread_key(account, *related)).transpose());
    let Some(thread) = thread.transpose()? else { return Ok(false) };
    let mut is_muted = false;
    for id in members(from, account, codec::decode(&thread)?, MUTED_THREAD_EMAILS_MAX)? {
        for at in lookup::email(from, account, id)?.into_iter().flat_map(|email| email.locations) {
            let flags = row::state(from, account, at.folder, at.uid)?.map_or(Flags::NONE, |state| state.flags);
            // JMAP does not show a deleted message, so its keyword could not be removed there.
            if !flags.intersects(Flags::KEYWORDS) || flags.contains(Flags::DELETED) {
                continue;
            }
            let table = row::folder(from, account, at.folder)?.map(|folder| folder.keywords).unwrap_or_default();
            let has = |wanted: &str| {
                table.iter().enumerate().any(|(bit, name)| name.eq_ignore_ascii_case(wanted) && flags.has_keyword(bit))
            };
            if has(FOLLOWED) {
                return Ok(false);
            }
            is_muted |= has(MUTED);
        }
    }
    Ok(is_muted)
}
