//! EXPUNGE and UID EXPUNGE (RFC 9051 sections 6.4.3 and 6.4.9).

use super::email::{self, EmailId};
use super::owner::Owner;
use super::retained::Retainer;
use super::{Place, view};
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId};
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::uidset::UidSet;
use faults::Fault;

/// Removes messages that have `\Deleted`, all or only those of `uids`.
pub fn expunge(
    txn: &mut dyn Txn,
    place: Place,
    (account, folder): (AccountId, FolderId),
    uids: Option<&UidSet>,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let Some(mut writer) = super::copy::open_live(txn, &mut owner, folder)? else {
        return Ok(Reply::Refused(Refusal::NoFolder));
    };
    let takes_all = faults::planted(Fault::ExpungeTakesAll);
    let uids = uids.filter(|_| !takes_all);
    let (mut gone, mut deleted) = (Vec::new(), Vec::new());
    // The folder's count says when there is nothing to look for.
    if writer.row().deleted > 0 {
        for was in view::selected(txn, account, folder, uids)? {
            if was.flags.contains(Flags::DELETED) || takes_all {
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
