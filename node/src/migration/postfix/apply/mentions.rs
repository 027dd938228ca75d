//! Routes and send-as grants. Unlike aliases, they keep an address when its account is renamed or removed, and then
//! apply to whoever has it next.

use super::super::change::Change;
use super::Node;
use super::standing::Standing;
use model::directory::view::split_subaddress;

const BY_ALIAS: &str = "it is here with the account's former address, which is still its alias";
const STALE: &str = "it is here with the account's former address, and so applies to whoever has that one; remove it, \
                     and add this one";
const REMOVED: &str = "not made, since it names an account that was removed here";
const NO_USER: &str = "not made, since it names the former address of an account, and the old host no longer has that \
                       user";

impl Node {
    /// For a change that is not here with the current addresses. `has_former` if it is with those of the old host.
    pub(super) fn lacking(&self, change: &Change, has_former: bool) -> Standing {
        let named = change.named();
        let user = |address: &String| {
            if self.owners.contains_key(address) { address.clone() } else { split_subaddress(address).0 }
        };
        let users = Vec::from_iter(named.iter().map(user));
        let is_renamed = |user: &String| self.renames.current(user) != *user;
        if self.ledger.has(change) {
            // The targets have their former addresses.
            let is_alias = |user: &String| self.aliases.get(user).is_some_and(|it| it.targets == [user.as_str()]);
            return match (has_former, users.iter().all(|user| !is_renamed(user) || is_alias(user))) {
                (false, _) => Standing::New,
                (true, true) => Standing::Kept(BY_ALIAS),
                (true, false) => Standing::NotCarried(STALE),
            };
        }
        let obstacle = users.iter().find_map(|user| {
            let (is_there, is_here) = (self.owners.contains_key(user), self.accounts.contains(user));
            if is_there && !is_here && self.removed.contains(user) && !self.aliases.contains_key(user) {
                return Some(REMOVED);
            }
            (!is_there && is_here && is_renamed(user)).then_some(NO_USER)
        });
        obstacle.map_or(Standing::New, Standing::NotCarried)
    }
}
