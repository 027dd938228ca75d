//! Groups of accounts, which aliases and access control lists name. Each membership is a setting of the cluster of its
//! own, so that no two changes of a group overwrite each other. A group exists while it has members.

use super::registry;
use crate::ids::AccountId;
use crate::limits::GROUP_NAME_BYTES_MAX;
use crate::txn::{Read, ReadError};
use std::collections::BTreeSet;

/// Begins a target of an alias that is a group.
pub const TARGET_PREFIX: &str = "group:";

/// What a grant to `anyone` is stored as from format 21 on: the accounts of the owner's domain, or of its named tenant.
/// No other group can have this name. Its members depend on the owner, so [`groups_of`] never has it.
pub const NEIGHBOURS: &str = "@";

/// The group that a target of an alias names. Such a target has no `@`, so it is never an address.
pub fn of_target(target: &str) -> Option<String> {
    target.strip_prefix(TARGET_PREFIX).and_then(name)
}

/// The name of a group as it is kept: in lower case. `None` when it has other characters than letters, digits, `.`, `_` and `-`, or too
/// many.
pub fn name(text: &str) -> Option<String> {
    let is_valid = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    let fits = (1..=GROUP_NAME_BYTES_MAX).contains(&text.len());
    (fits && text.bytes().all(is_valid)).then(|| text.to_ascii_lowercase())
}

/// The groups of an account.
///
/// # Errors
/// When the directory cannot be read.
pub fn groups_of(directory: &dyn Read, account: AccountId) -> Result<BTreeSet<String>, ReadError> {
    Ok(registry::groups_of(account).all(directory)?.into_keys().collect())
}

/// All groups with their members, some of which may be accounts that were removed; by group, then by account.
///
/// # Errors
/// When the directory cannot be read.
pub fn members(directory: &dyn Read) -> Result<BTreeSet<(String, AccountId)>, ReadError> {
    let member = |name: String| {
        let (account, group) = name.split_once(' ')?;
        Some((group.to_owned(), AccountId(account.parse().ok()?)))
    };
    Ok(registry::GROUP_MEMBER.all(directory)?.into_keys().filter_map(member).collect())
}

/// Looks up the members of groups. Memberships are stored by account, so the first lookup reads them all.
#[derive(Default)]
pub struct Memberships(Option<BTreeSet<(String, AccountId)>>);

impl Memberships {
    /// The addresses of a group's members.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn addresses(&mut self, directory: &dyn Read, group: &str) -> Result<Vec<String>, ReadError> {
        let all = match &mut self.0 {
            Some(all) => all,
            unread => unread.insert(members(directory)?),
        };
        let mut addresses = Vec::new();
        for (_, account) in all.range((group.to_owned(), AccountId(0))..).take_while(|(name, _)| name == group) {
            addresses.extend(super::view::account(directory, *account)?.map(|row| row.address));
        }
        Ok(addresses)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::directory::row::key;
    use crate::memory::MemoryTxn;
    use crate::txn::Txn;

    #[test]
    fn accounts_are_members_of_their_own_groups_only() {
        let mut rows = MemoryTxn::new();
        for (account, group) in [(1, "sales"), (1, "board"), (11, "sales")] {
            rows.put(&key::setting(&registry::groups_of(AccountId(account)).of(group)), b"yes");
        }
        let groups = |account| groups_of(&rows, AccountId(account)).unwrap().into_iter().collect::<Vec<_>>();
        assert_eq!((groups(1), groups(11)), (vec!["board".to_owned(), "sales".to_owned()], vec!["sales".to_owned()]));
        assert!(groups(2).is_empty());
        let all = [("board", 1), ("sales", 1), ("sales", 11)].map(|(group, id)| (group.to_owned(), AccountId(id)));
        assert_eq!(members(&rows).unwrap(), BTreeSet::from(all));
    }

    #[test]
    fn names_are_words() {
        assert_eq!(name("Sales-EU.2_a"), Some("sales-eu.2_a".to_owned()));
        for bad in ["", "a b", "a/b", "ä", "a@b", &"a".repeat(GROUP_NAME_BYTES_MAX + 1)] {
            assert_eq!(name(bad), None, "{bad}");
        }
    }
}
