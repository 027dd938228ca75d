//! The accounts that only the loser's directory has had, or has removed.

use super::{Comparison, Lost, Owner, Sink, differing};
use crate::directory::import::NewAccount;
use crate::directory::row::{AccountRow, Credentials};
use crate::directory::undelete::{self, Retired};
use crate::directory::{access, account_ids, rename, view};
use crate::txn::first_in;
use crate::{AccountId, Imported, ReadError, Reply, UnixMillis, codec};
use std::collections::BTreeMap;

impl Comparison<'_> {
    pub(super) fn lost_accounts(&self, sink: &mut Sink<'_>) -> Result<(), ReadError> {
        let mut lost = Vec::new();
        let changes = self.lost_creations_and_removals()?;
        let changes_of = |id: AccountId| changes.get(&id).copied().unwrap_or(0);
        for (id, row) in view::accounts(self.loser)? {
            if let Some(is_taken) =
                self.lacks(id, changes_of(id) > 0, |other| Ok(other.created_at == row.created_at))?
            {
                let enabled = row.enabled && access::second_factor(self.loser, id)?.is_none();
                let AccountRow { address, name, shard, credentials, .. } = row;
                let account = NewAccount { address, name, shard, credentials, admin: false, aliases: Vec::new() };
                lost.push((is_taken, id, account, enabled));
            }
        }
        let mut removals = Vec::new();
        for Retired { account: id, address, shard, .. } in undelete::retired_before(self.loser, UnixMillis::MAX)? {
            let lacks =
                self.lacks(id, changes_of(id) > 1, |other| self.is_one_account(id, &address, &other.address))?;
            if lacks.is_some() || view::account(self.winner, id)?.is_some() {
                removals.push(Lost::Removal(Owner { shard, id, address: address.clone() }));
            }
            // Its retained mail needs an account to return to.
            if let Some(is_taken) = lacks {
                let (name, credentials) = (String::new(), Credentials::external(""));
                let account = NewAccount { address, name, shard, credentials, admin: false, aliases: Vec::new() };
                lost.push((is_taken, id, account, false));
            }
        }
        // Those that can keep their ids first, before the others draw new ones.
        lost.sort_by_key(|(is_taken, id, ..)| (*is_taken, *id));
        let accounts = lost.into_iter().map(|(_, id, account, enabled)| Lost::Account { id, account, enabled });
        accounts.chain(removals).try_for_each(sink)
    }

    /// For each account, how many of its creation and its removal the winner certainly lacks.
    fn lost_creations_and_removals(&self) -> Result<BTreeMap<AccountId, u32>, ReadError> {
        let mut counts = BTreeMap::new();
        let Some((oldest, _)) = first_in(self.winner, b"O".as_slice()..b"P".as_slice(), 1)?.pop() else {
            return Ok(counts);
        };
        differing(self.loser, self.winner, b"O", |key, reply| {
            let made = |result: &Imported| if let Imported::Made(id) = result { Some(*id) } else { None };
            let ids = match codec::decode(reply) {
                _ if key < oldest.as_slice() => Vec::new(),
                Ok(Reply::Account(id)) => vec![id],
                Ok(Reply::Imported(results)) => results.iter().filter_map(made).collect(),
                _ => Vec::new(),
            };
            ids.into_iter().for_each(|id| *counts.entry(id).or_default() += 1);
            Ok(())
        })?;
        Ok(counts)
    }

    /// If the winner has never had the loser's account `id`: whether it has given that id to another. Only `is_new`
    /// tells it from one that the winner has removed.
    fn lacks(
        &self,
        id: AccountId,
        is_new: bool,
        is_same: impl FnOnce(&AccountRow) -> Result<bool, ReadError>,
    ) -> Result<Option<bool>, ReadError> {
        let is_taken = account_ids::was_assigned(self.winner, id)?;
        let is_known = view::account(self.winner, id)?.as_ref().map_or(Ok(is_taken && !is_new), is_same)?;
        Ok((!is_known).then_some(is_taken))
    }

    /// Whether the addresses that each side has for `id` differ at most by a rename.
    fn is_one_account(&self, id: AccountId, losers: &str, winners: &str) -> Result<bool, ReadError> {
        Ok(losers == winners
            || rename::former_owner(self.winner, losers)? == Some(id)
            || rename::former_owner(self.loser, winners)? == Some(id))
    }
}
