//! APPEND and MULTIAPPEND: all messages or none (RFC 3502 section 3).

use super::folder::client_flags;
use super::owner::Owner;
use super::row::{self, MessageRow};
use super::thread::ThreadKeys;
use super::writer::FolderWriter;
use super::{NewMessage, Place, Rules};
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId};
use crate::limits::{KEPT_UID_MAX, MODSEQ_ELSEWHERE_MAX};
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::uidset::UidSet;

/// Appends messages in order, under UIDs of another server if there are any; `keys` are theirs, as far as there are any.
pub fn append(
    txn: &mut dyn Txn,
    place: Place,
    (account, folder): (AccountId, FolderId),
    (messages, uids_there): (&[NewMessage], Option<&UidSet>),
    keys: &[ThreadKeys],
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let Some(mut writer) = super::copy::open_live(txn, &mut owner, folder)? else {
        return Ok(Reply::Refused(Refusal::NoFolder));
    };
    if !writer.has_uids(messages.len()) {
        return Ok(Reply::Refused(Refusal::UidsExhausted));
    }
    if let Some(uids) = uids_there {
        let first = uids.ranges().first().map_or(0, |(first, _)| *first);
        let last = uids.ranges().last().map_or(0, |(_, last)| *last);
        if uids.len() != messages.len() as u64 || first < writer.row().uidnext || last >= KEPT_UID_MAX {
            return Ok(Reply::Refused(Refusal::Stale));
        }
        if owner.modseq().is_none() {
            return Ok(Reply::Refused(Refusal::Outdated));
        }
        owner.exceed(MODSEQ_ELSEWHERE_MAX);
    }
    let mut there = uids_there.into_iter().flat_map(UidSet::iter);
    let keywords: Vec<String> = messages.iter().flat_map(|message| message.keywords.iter().cloned()).collect();
    writer.make_room(txn, place.rules, &keywords)?;
    let flags = match all_flags(place.rules, &mut writer, messages) {
        Ok(flags) => flags,
        Err(refusal) => return Ok(Reply::Refused(refusal)),
    };
    let mut uids = Vec::with_capacity(messages.len());
    for (ordinal, (message, flags)) in messages.iter().zip(flags).enumerate() {
        let row = MessageRow {
            hash: message.body.hash,
            size: message.body.size,
            internal_date: message.internal_date.unwrap_or(row::seconds(place.now)),
            internal_zone: message.internal_zone,
            saved_at: row::seconds(place.now),
            file_index: place.index,
            file_ordinal: ordinal as u32,
        };
        let keys = keys.get(ordinal).map_or(&[][..], ThreadKeys::as_slice);
        if let Some(uid) = there.next() {
            writer.pass_uids_before(uid);
        }
        uids.push(writer.add(txn, &mut owner, &row, flags, keys, outcome)?);
    }
    let uidvalidity = writer.row().uidvalidity;
    writer.finish(txn, &mut owner, outcome)?;
    owner.finish(txn)?;
    Ok(Reply::Appended { folder, uidvalidity, uids: uids.into_iter().collect::<UidSet>() })
}

fn all_flags(rules: Rules, writer: &mut FolderWriter, messages: &[NewMessage]) -> Result<Vec<Flags>, Refusal> {
    messages.iter().map(|m| Ok(client_flags(m.flags) | writer.keyword_bits_of_new(rules, &m.keywords)?)).collect()
}
