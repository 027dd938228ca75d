//! UIDs and UIDVALIDITY of another server, for mail that moves here: mail programs then keep what they have downloaded.
//!
//! Messages are appended under their old UIDs first, while the folder has a UIDVALIDITY of its own. One entry then takes over the old
//! UIDVALIDITY, provided that the folder has those messages alone. So no name, UIDVALIDITY and UID ever mean two messages (I6):
//!
//! - A UIDVALIDITY is taken over once in an account, and only when it is below all that this server has given there.
//! - UIDs that the other server gave since are passed over: new mail gets higher ones.
//! - MODSEQs begin above those of other servers, and expunges before are unknown, so that a client that knows older ones hears of every
//!   message and of every UID that is missing (RFC 7162 section 3.2.5.2).

use super::name::INBOX;
use super::owner::Owner;
use super::row;
use crate::codec;
use crate::ids::{AccountId, FolderId, Uid};
use crate::key;
use crate::limits::{FOLDERS_PER_ACCOUNT_MAX, KEPT_UIDS_RESERVED};
use crate::outcome::{Change, Outcome};
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::uidset::UidSet;
use serde::{Deserialize, Serialize};

/// Takes over the UIDVALIDITY of another server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Adoption {
    /// The folder.
    pub folder: FolderId,
    /// Messages appended under their old UIDs: all that it has.
    pub messages: u64,
    /// UIDNEXT after the last of them.
    pub uidnext: Uid,
    /// UIDVALIDITY there.
    pub uidvalidity: u32,
    /// UIDNEXT there.
    pub uidnext_there: Uid,
}

/// What an account has taken over.
#[derive(Serialize, Deserialize)]
struct TakenOver {
    /// The first UIDVALIDITY that this server gave; all others are higher.
    first: u32,
    taken: UidSet,
}

/// Carries out an [`Adoption`]. Refusals: `Stale` when the folder has other messages, or had; `Exists` when the UIDVALIDITY may have been
/// in use here.
pub fn adopt(
    txn: &mut dyn Txn,
    account: AccountId,
    adoption: &Adoption,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let Some(owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoAccount)) };
    let Adoption { folder, messages, uidnext, uidvalidity, uidnext_there } = *adoption;
    let Some(mut row) = row::folder(txn, account, folder)? else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    if (row.messages, row.vanished, row.uidnext) != (messages, 0, uidnext) || owner.modseq().is_none() {
        return Ok(Reply::Refused(Refusal::Stale));
    }
    let mut known = taken_over(txn, account)?;
    if uidvalidity == 0 || uidvalidity >= known.first || known.taken.contains(uidvalidity) {
        return Ok(Reply::Refused(Refusal::Exists));
    }
    let Some(next) = uidnext.max(uidnext_there).checked_add(KEPT_UIDS_RESERVED).filter(|_| has_room(&known)) else {
        return Ok(Reply::Refused(Refusal::Limit));
    };
    known.taken = UidSet::from_ranges(known.taken.ranges().iter().copied().chain([(uidvalidity, uidvalidity)]));
    txn.put(&key::taken_over(account), &codec::encode(&known));
    (row.uidvalidity, row.uidnext, row.vanished_floor) = (uidvalidity, next, row.highest_modseq);
    row::put_folder(txn, account, folder, &row);
    outcome.changes.push(Change::FolderList(account));
    Ok(Reply::Folder { folder, uidvalidity })
}

/// The account adopts nothing any more: after a recovery it is unknown which values it has used.
pub(super) fn forbid(txn: &mut dyn Txn, account: AccountId) {
    txn.put(&key::taken_over(account), &codec::encode(&TakenOver { first: 0, taken: UidSet::new() }));
}

fn has_room(known: &TakenOver) -> bool {
    known.taken.len() < FOLDERS_PER_ACCOUNT_MAX
}

/// INBOX is the first folder of an account and cannot be deleted, so that it has the first UIDVALIDITY until it takes over another.
fn taken_over(txn: &dyn Txn, account: AccountId) -> Result<TakenOver, ReadError> {
    if let Some(value) = txn.get(&key::taken_over(account))? {
        return codec::decode(&value);
    }
    let inbox = row::folder_id(txn, account, INBOX)?.map(|inbox| row::folder(txn, account, inbox)).transpose()?;
    let first = inbox.flatten().map_or(0, |inbox| inbox.uidvalidity);
    Ok(TakenOver { first, taken: UidSet::new() })
}
