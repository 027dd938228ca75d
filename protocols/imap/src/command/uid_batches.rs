//! UIDBATCHES (RFC 10022): ranges of UIDs that cut the selected mailbox into batches of one size, the newest messages first.

use super::step::{Finish, Step};
use crate::core::Core;
use crate::limits::imap::UID_BATCH_MESSAGES_MIN;
use crate::snapshot::Snapshot;
use crate::store::Uid;

/// Batches of `size` messages; with `wanted` the first and the last one to tell, counted from 1.
pub(super) fn start(core: &mut Core, tag: &str, size: u32, wanted: Option<(u32, u32)>) -> Step {
    let (first, last) = wanted.unwrap_or((1, u32::MAX));
    if first > last {
        return Finish::bad("Invalid batch range: start is after end").with_code("[CLIENTBUG]").into();
    }
    if size < UID_BATCH_MESSAGES_MIN {
        return Finish::no("[TOOFEW]", "Batches must have 500 messages or more").into();
    }
    let Some(snapshot) = &core.selected else { return Finish::internal().into() };
    let chosen = batches(snapshot, size).zip(1..=last).filter(|(_, number)| *number >= first);
    let ranges: Vec<String> = chosen.map(|((high, low), _)| format!("{high}:{low}")).collect();
    let separator = if ranges.is_empty() { "" } else { " " };
    core.line(&format!("UIDBATCHES (TAG \"{tag}\"){separator}{}", ranges.join(",")));
    Finish::ok("UIDBATCHES completed").into()
}

/// The highest and the lowest UID of each batch. Each begins where the one before it ends, and the last one ends with 1.
fn batches(snapshot: &Snapshot, size: u32) -> impl Iterator<Item = (Uid, Uid)> {
    let messages = snapshot.messages();
    let mut high = messages.last().map_or(0, |newest| newest.uid);
    let chunks = messages.rchunks(size as usize);
    let count = chunks.len();
    chunks.zip(1..).map(move |(chunk, number)| {
        let low = if number == count { 1 } else { chunk.first().map_or(1, |oldest| oldest.uid) };
        (std::mem::replace(&mut high, low.saturating_sub(1)), low)
    })
}
