//! Which shard an account lives in: a cache over the directory, valid until the directory changes.

use crate::limits::SHARD_CACHE_ACCOUNTS_MAX;
use model::{AccountId, GroupId};
use parking_lot::Mutex;
use std::collections::HashMap;

/// Shards looked up since the directory last changed.
#[derive(Default)]
pub struct ShardCache {
    remembered: Mutex<Remembered>,
}

#[derive(Default)]
struct Remembered {
    version: u64,
    shards: HashMap<AccountId, GroupId>,
}

impl ShardCache {
    /// The shard of `account`, when it is cached for this version of the directory.
    pub fn get(&self, version: u64, account: AccountId) -> Option<GroupId> {
        let remembered = self.remembered.lock();
        if remembered.version == version { remembered.shards.get(&account).copied() } else { None }
    }

    /// Caches what was read when the directory had at least this version.
    pub fn put(&self, version: u64, account: AccountId, shard: GroupId) {
        let mut remembered = self.remembered.lock();
        if remembered.version < version || remembered.shards.len() >= SHARD_CACHE_ACCOUNTS_MAX {
            remembered.shards.clear();
            remembered.version = remembered.version.max(version);
        }
        if remembered.version == version {
            remembered.shards.insert(account, shard);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_of_the_directory_empties_the_memory() {
        let shard_cache = ShardCache::default();
        shard_cache.put(1, AccountId(1), GroupId(5));
        assert_eq!(shard_cache.get(1, AccountId(1)), Some(GroupId(5)));
        assert_eq!(shard_cache.get(2, AccountId(1)), None);
        shard_cache.put(2, AccountId(2), GroupId(6));
        shard_cache.put(1, AccountId(1), GroupId(5));
        assert_eq!((shard_cache.get(2, AccountId(1)), shard_cache.get(2, AccountId(2))), (None, Some(GroupId(6))));
    }

    #[test]
    fn the_memory_is_bounded() {
        let shard_cache = ShardCache::default();
        (0..3 * SHARD_CACHE_ACCOUNTS_MAX as u64).for_each(|account| shard_cache.put(1, AccountId(account), GroupId(1)));
        assert!(shard_cache.remembered.lock().shards.len() <= SHARD_CACHE_ACCOUNTS_MAX);
    }
}
