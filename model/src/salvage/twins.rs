//! Messages that both histories stored for one delivery, with other bytes: each wrote its own verdict and Delivered-To.
//!
//! In any doubt a message is no twin, and returns.

use super::{Comparison, differing};
use crate::mailbox::email::{self, EmailId, Vanished};
use crate::mailbox::{lookup, row};
use crate::txn::scan_prefix;
use crate::{AccountId, FolderId, Read, ReadError, Uid, codec, key};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

/// What those fields can differ by. Beyond it, a script has changed more.
const OWN_FIELDS_BYTES_MAX: u64 = 1024;

/// A folder's id and a UID, as in a delivery record.
type Place = (u64, Uid);

/// Where the loser and the winner stored each delivery.
type Places = Vec<(Place, Place)>;

impl Comparison<'_> {
    /// The loser's Emails whose delivery has left another one that the winner still has.
    pub(super) fn twins(&self) -> Result<BTreeMap<AccountId, BTreeSet<EmailId>>, ReadError> {
        let mut twins = BTreeMap::<AccountId, BTreeSet<EmailId>>::new();
        for (account, places) in self.stored_by_both()? {
            if row::account(self.winner, account)?.is_none_or(|row| row.removed) {
                continue;
            }
            let own = Side::new(self.loser, self.winner, account)?;
            let other = Side::new(self.winner, self.loser, account)?;
            for (own_place, other_place) in places {
                if let (Some(own), Some(other)) = (own.email(own_place)?, other.email(other_place)?)
                    && self.is_twin(account, own, other)?
                {
                    twins.entry(account).or_default().insert(own);
                }
            }
        }
        Ok(twins)
    }

    /// Also the records that are equal: each side may have given its copy the same UID.
    fn stored_by_both(&self) -> Result<BTreeMap<AccountId, Places>, ReadError> {
        // The record of a discarded message, and one that a salvage has carried over, have no UID.
        let stored = |value: &[u8]| codec::decode::<Place>(value).ok().filter(|(_, uid)| *uid != 0);
        let mut places = BTreeMap::<AccountId, Places>::new();
        let mut result = Ok(());
        scan_prefix(self.loser, b"R", &mut |key, value| {
            result = self.winner.get(key).map(|other| {
                let both = stored(value).zip(other.as_deref().and_then(stored));
                if let Some((id, both)) = key::number_at(key, 17).zip(both) {
                    places.entry(AccountId(id)).or_default().push(both);
                }
            });
            if result.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        result.map(|()| places)
    }

    /// A record may point at the copy of a vacation response, or into an account that was made anew. So both must also
    /// have the same Message-ID and subject.
    fn is_twin(&self, account: AccountId, own: EmailId, other: EmailId) -> Result<bool, ReadError> {
        if own == other || lookup::email(self.winner, account, other)?.is_none_or(|it| it.locations.is_empty()) {
            return Ok(false);
        }
        let own = email::read(self.loser, account, own).ok().flatten();
        Ok(own.zip(email::read(self.winner, account, other)?).is_some_and(|(own, other)| {
            !own.keys.is_empty() && own.keys == other.keys && own.size.abs_diff(other.size) <= OWN_FIELDS_BYTES_MAX
        }))
    }
}

/// An account in one history.
struct Side<'a> {
    rows: &'a dyn Read,
    account: AccountId,
    /// What has left its place in this history alone.
    vanished: BTreeMap<Place, EmailId>,
}

impl<'a> Side<'a> {
    fn new(rows: &'a dyn Read, other: &dyn Read, account: AccountId) -> Result<Self, ReadError> {
        let (prefix, mut vanished) = (key::of_account(b'X', account), BTreeMap::new());
        differing(rows, other, &prefix, |key, value| {
            let place = key::number_at(key, prefix.len()).zip(key::trailing_uid(key));
            vanished.extend(place.zip(codec::decode::<Vanished>(value).ok().map(|it| it.email)));
            Ok(())
        })?;
        Ok(Side { rows, account, vanished })
    }

    /// What is or was at `place`. A row that cannot be read must not prevent the repair of its replica.
    fn email(&self, place: Place) -> Result<Option<EmailId>, ReadError> {
        Ok(match self.rows.get(&key::message(self.account, FolderId(place.0), place.1))? {
            Some(value) => codec::decode::<row::MessageRow>(&value).ok().map(|row| EmailId::of(&row.hash)),
            None => self.vanished.get(&place).copied(),
        })
    }
}
