//! A COPY of many messages in several entries, so that none holds the shard for long. Until the last one a row remembers
//! what was copied, so that [`super::undo_parts`] can remove it again if the command fails or its session is lost. A large
//! MULTIAPPEND takes the same way.

use super::copy::{copy, open_live};
use super::owner::Owner;
use super::{Place, view};
use crate::codec;
use crate::ids::{AccountId, FolderId, OperationId, Uid, UnixMillis};
use crate::key;
use crate::limits::COPIES_UNDONE_PER_ENTRY;
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn, scan_prefix};
use crate::uidset::UidSet;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// One entry of a COPY in parts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CopyPart {
    /// From.
    pub source: FolderId,
    /// To; the same in every part.
    pub destination: FolderId,
    /// Which messages this part copies; UIDs that do not exist are skipped.
    pub uids: UidSet,
    /// Names the whole COPY: the operation id of its first part.
    pub copy: OperationId,
    /// Where in the COPY this part is.
    pub order: PartOrder,
}

/// The place of a part in its COPY.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PartOrder {
    /// The first of several.
    First,
    /// Neither the first nor the last.
    Middle,
    /// The last: with it the COPY is complete.
    Last,
}

/// What an unfinished COPY has made so far.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct UnfinishedCopy {
    /// Where the copies are.
    pub destination: FolderId,
    /// Their UIDs there.
    pub uids: UidSet,
    /// When the latest part was proposed.
    pub at: UnixMillis,
    /// Once an undo has begun: the destination's UIDNEXT, if the command alone has added to it.
    #[serde(skip)]
    pub undo: Option<Uid>,
}

impl UnfinishedCopy {
    /// The version of a row that has `undo` (format 21).
    const UNDOING: u8 = 2;

    pub(super) fn read(from: &dyn Read, row: &[u8]) -> Result<Option<Self>, ReadError> {
        from.get(row)?.map(|value| Self::decode(&value)).transpose()
    }

    fn decode(value: &[u8]) -> Result<Self, ReadError> {
        if value.first() != Some(&Self::UNDOING) {
            return codec::decode(value);
        }
        let (unfinished, uidnext): (Self, Uid) = codec::decode_as(Self::UNDOING, value)?;
        Ok(Self { undo: Some(uidnext), ..unfinished })
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        match self.undo {
            Some(uidnext) => codec::encode_as(Self::UNDOING, &(self, uidnext)),
            None => codec::encode(self),
        }
    }
}

/// Carries out one part. A part after an undo has begun is refused as stale.
pub fn copy_part(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    part: &CopyPart,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    as_part(txn, place, (account, part.destination), (part.copy, part.order), |txn| {
        copy(txn, place, account, (part.source, part.destination), &part.uids, false, outcome)
    })
}

/// Has `add` put messages into `destination` as one part of the command `whole`, and remembers them until its last part.
pub(super) fn as_part(
    txn: &mut dyn Txn,
    place: Place,
    (account, destination): (AccountId, FolderId),
    (whole, order): (OperationId, PartOrder),
    add: impl FnOnce(&mut dyn Txn) -> Result<Reply, ReadError>,
) -> Result<Reply, ReadError> {
    let row = key::unfinished_copy(account, whole);
    let before = match (UnfinishedCopy::read(txn, &row)?, order) {
        (None, PartOrder::First) => Some(UidSet::new()),
        (Some(UnfinishedCopy { undo: Some(_), .. }), _) => None,
        (Some(before), PartOrder::Middle | PartOrder::Last) if before.destination == destination => Some(before.uids),
        _ => None,
    };
    let Some(before) = before else { return Ok(Reply::Refused(Refusal::Stale)) };
    let reply = add(txn)?;
    let (Reply::Copied { to: added, .. } | Reply::Appended { uids: added, .. }) = &reply else { return Ok(reply) };
    if order == PartOrder::Last {
        txn.delete(&row);
    } else {
        let uids = UidSet::from_ranges(before.ranges().iter().chain(added.ranges()).copied());
        txn.put(&row, &UnfinishedCopy { destination, uids, at: place.now, undo: None }.encode());
    }
    Ok(reply)
}

/// The undo in logs before format 21. It removes a bounded number of the copies, whether they are spare or not.
pub fn undo_copy(
    txn: &mut dyn Txn,
    account: AccountId,
    copy: OperationId,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let row = key::unfinished_copy(account, copy);
    let Some(unfinished) = UnfinishedCopy::read(txn, &row)? else { return Ok(Reply::Reaped { more: false }) };
    // A folder that is being removed takes the copies with it.
    let owner = Owner::open(txn, account)?;
    let Some((mut owner, mut writer)) = (match owner {
        Some(mut owner) => open_live(txn, &mut owner, unfinished.destination)?.map(|writer| (owner, writer)),
        None => None,
    }) else {
        txn.delete(&row);
        return Ok(Reply::Reaped { more: false });
    };
    let now: UidSet = unfinished.uids.iter().take(COPIES_UNDONE_PER_ENTRY).collect();
    for was in view::states_of(txn, account, unfinished.destination, &now)? {
        writer.remove(txn, &mut owner, was, outcome)?;
    }
    writer.finish(txn, &mut owner, outcome)?;
    owner.finish(txn)?;
    let left: UidSet = unfinished.uids.iter().skip(COPIES_UNDONE_PER_ENTRY).collect();
    let more = !left.is_empty();
    if more {
        txn.put(&row, &UnfinishedCopy { uids: left, ..unfinished }.encode());
    } else {
        txn.delete(&row);
    }
    Ok(Reply::Reaped { more })
}

/// Every unfinished COPY of a shard, by account and id.
pub fn unfinished_copies(from: &dyn Read) -> Result<Vec<(AccountId, OperationId, UnfinishedCopy)>, ReadError> {
    let mut found = Vec::new();
    let mut failed = None;
    scan_prefix(from, &key::unfinished_copies(), &mut |key, value| match (
        key::copy_of(key),
        UnfinishedCopy::decode(value),
    ) {
        (Some((account, copy)), Ok(unfinished)) => {
            found.push((account, copy, unfinished));
            ControlFlow::Continue(())
        }
        (_, Err(error)) => {
            failed = Some(error);
            ControlFlow::Break(())
        }
        (None, _) => ControlFlow::Continue(()),
    })?;
    failed.map_or(Ok(found), Err)
}
