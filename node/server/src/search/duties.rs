//! Decides what this node indexes: the shards whose indexer it is or stands in for, and the accounts that were searched
//! here. Pure.

use crate::limits::{INDEX_KEPT_AFTER_DUTY, INDEX_KEPT_AFTER_SEARCH, INDEX_TAKEOVER_AFTER};
use model::{AccountId, GroupId, NodeId};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::Instant;

/// See the module. Bounded by the number of accounts, and lost in a restart.
#[derive(Default)]
pub struct Duties {
    shards: BTreeSet<GroupId>,
    /// When each account was last searched here.
    searched: HashMap<AccountId, Instant>,
    /// Indexed accounts that are not needed, and since when.
    unneeded: HashMap<AccountId, Instant>,
}

impl Duties {
    /// Sets the shards of which all accounts are indexed. Returns the new ones.
    pub fn assign(&mut self, shards: BTreeSet<GroupId>) -> Vec<GroupId> {
        let new = shards.difference(&self.shards).copied().collect();
        self.shards = shards;
        new
    }

    /// Records a search on this node.
    pub fn record_search(&mut self, account: AccountId, now: Instant) {
        self.searched.insert(account, now);
    }

    /// Whether an account has to be indexed.
    pub fn needs(&self, account: AccountId, shard: GroupId) -> bool {
        self.shards.contains(&shard) || self.searched.contains_key(&account)
    }

    /// Forgets old searches. Returns those of the `indexed` accounts that have not been needed for long.
    pub fn expire(&mut self, indexed: &[(AccountId, GroupId)], now: Instant) -> Vec<AccountId> {
        self.searched.retain(|_, at| now.duration_since(*at) < INDEX_KEPT_AFTER_SEARCH);
        let before = std::mem::take(&mut self.unneeded);
        let mut expired = Vec::new();
        for &(account, shard) in indexed {
            if self.needs(account, shard) {
                continue;
            }
            let since = before.get(&account).copied().unwrap_or(now);
            if now.duration_since(since) < INDEX_KEPT_AFTER_DUTY {
                self.unneeded.insert(account, since);
            } else {
                expired.push(account);
            }
        }
        expired
    }
}

/// Since when each other member has been unreachable.
#[derive(Default)]
pub struct Absences {
    since: BTreeMap<NodeId, Instant>,
}

impl Absences {
    /// Records the nodes that are unreachable now.
    pub fn observe(&mut self, absent: impl Iterator<Item = NodeId>, now: Instant) {
        self.since = absent.map(|node| (node, self.since.get(&node).copied().unwrap_or(now))).collect();
    }

    /// The first of `indexers` that has not stayed away.
    pub fn acting(&self, indexers: &[NodeId], now: Instant) -> Option<NodeId> {
        let is_away = |node: &NodeId| {
            self.since.get(node).is_some_and(|since| now.duration_since(*since) >= INDEX_TAKEOVER_AFTER)
        };
        indexers.iter().copied().find(|node| !is_away(node))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANN: AccountId = AccountId(1);
    const SHARD: GroupId = GroupId(2);

    #[test]
    fn the_next_replica_stands_in_only_while_the_indexer_stays_away() {
        let (order, start) = ([NodeId(3), NodeId(1), NodeId(2)], Instant::now());
        let mut absences = Absences::default();
        let mut acting = |absent: &[u64], periods: u32| {
            let now = start + INDEX_TAKEOVER_AFTER * periods;
            absences.observe(absent.iter().copied().map(NodeId), now);
            absences.acting(&order, now).unwrap().0
        };
        let seen = [acting(&[3], 0), acting(&[3, 1], 1), acting(&[3, 1], 2), acting(&[1], 3), acting(&[3], 4)];
        assert_eq!(seen, [3, 1, 2, 3, 3]);
    }

    #[test]
    fn a_shard_is_dropped_a_while_after_the_duty_has_ended() {
        let (mut duties, start) = (Duties::default(), Instant::now());
        let after = |periods: u32| start + INDEX_KEPT_AFTER_DUTY * periods;
        assert!(duties.expire(&[(ANN, SHARD)], after(0)).is_empty());
        assert_eq!(duties.assign([SHARD].into()), [SHARD]);
        assert!(duties.assign([SHARD].into()).is_empty());
        assert!(duties.expire(&[(ANN, SHARD)], after(1)).is_empty());
        duties.assign(BTreeSet::new());
        assert!(duties.expire(&[(ANN, SHARD)], after(2)).is_empty());
        assert_eq!(duties.expire(&[(ANN, SHARD)], after(3)), [ANN]);
    }

    #[test]
    fn a_search_makes_one_account_needed_for_a_while() {
        let (mut duties, start) = (Duties::default(), Instant::now());
        duties.record_search(ANN, start);
        duties.expire(&[], start + INDEX_KEPT_AFTER_SEARCH / 2);
        assert!(duties.needs(ANN, SHARD) && !duties.needs(AccountId(2), SHARD));
        duties.expire(&[], start + INDEX_KEPT_AFTER_SEARCH);
        assert!(!duties.needs(ANN, SHARD));
    }
}
