//! EXPUNGE and UID EXPUNGE (RFC 9051 sections 6.4.3 and 6.4.9), and the removal of expired mail.

use super::email::{self, EmailId};
use super::owner::Owner;
use super::retained::Retainer;
use super::{Place, view};
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, ModSeq};
use crate::limits::EMAILS_PER_ENTRY_MAX;
use crate::outcome::Outcome;
use crate::reply::{MessageState, Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::uidset::UidSet;
use faults::Fault;

/// Removes messages that have `\Deleted`, all or only those of `uids`.
pub fn expunge(
    txn: &mut dyn Txn,
    place: Place,
    at: (AccountId, FolderId),
    uids: Option<&UidSet>,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    remove(txn, place, at, uids, None, outcome)
}

/// Removes those of `uids` that have not changed after `since`, with or without `\Deleted`.
pub fn unchanged(
    txn: &mut dyn Txn,
    place: Place,
    at: (AccountId, FolderId),
    uids: &UidSet,
    since: ModSeq,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if uids.len() > EMAILS_PER_ENTRY_MAX as u64 {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    remove(txn, place, at, Some(uids), Some(since), outcome)
}

/// Without `unchanged_since`, `\Deleted` decides.
fn remove(
    txn: &mut dyn Txn,
    place: Place,
    (account, folder): (AccountId, FolderId),
    uids: Option<&UidSet>,
    unchanged_since: Option<ModSeq>,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let goes = |was: MessageState| unchanged_since.map_or(was.flags.contains(Flags::DELETED), |at| was.modseq <= at);
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let Some(mut writer) = super::copy::open_live(txn, &mut owner, folder)? else {
        return Ok(Reply::Refused(Refusal::NoFolder));
    };
    let takes_all = faults::planted(Fault::ExpungeTakesAll);
    let uids = uids.filter(|_| !takes_all);
    let (mut gone, mut deleted) = (Vec::new(), Vec::new());
    // The folder's count says when there is nothing to look for.
    if unchanged_since.is_some() || writer.row().deleted > 0 {
        for was in view::selected(txn, account, folder, uids)? {
            if goes(was) || takes_all {
                let message = writer.remove(txn, &mut owner, was, outcome)?;
                deleted.extend(message.filter(|_| place.rules.retains()).map(|message| (message, was)));
                gone.push(was.uid);
            }
        }
    }
    let mut retainer = Retainer::new(place, account);
    for (message, was) in deleted {
        // Clients without MOVE copy and then expunge, which deletes nothing.
        if email::read(txn, account, EmailId::of(&message.hash))?.is_none() {
            retainer.expunged(txn, (folder, writer.row()), (message, was), outcome)?;
        }
    }
    let modseq = writer.highest_modseq(&owner);
    writer.finish(txn, &mut owner, outcome)?;
    owner.finish(txn)?;
    Ok(Reply::Expunged { uids: gone.into_iter().collect(), modseq })
}
