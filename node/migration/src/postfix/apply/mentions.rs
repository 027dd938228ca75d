//! Routes and send-as grants. Unlike aliases, they keep an address when its account is renamed or removed, and then
//! apply to whoever has it next.

use super::super::change::Change;
use super::Node;
use super::standing::Standing;
use model::directory::view::split_subaddress;

const BY_ALIAS: &str = "it is here with the account's former address, which is still its alias";
const REMOVED: &str = "not made, since it names an account that was removed here";
const NO_USER: &str = "not made, since it names the former address of an account, and the old host no longer has that \
                       user";

/// The report's text for [`Standing::Stale`].
pub(super) fn stale(change: &Change, written: &str) -> String {
    format!(
        "{change}: it is here with the account's former address, as {written}, and so applies to whoever has that \
         address; remove it, and add this one"
    )
}

impl Node {
    /// For a change that is not here with the current addresses. `written` is the rule or sender that is here instead.
    pub(super) fn lacking(&self, change: &Change, written: Option<String>) -> Standing {
        let named = change.named();
        let user = |address: &String| {
            if self.owners.contains_key(address) { address.clone() } else { split_subaddress(address).0 }
        };
        let users = Vec::from_iter(named.iter().map(user));
        let is_renamed = |user: &String| self.renames.current(user) != *user;
        if self.ledger.has(change) {
            let Some(written) = written else { return Standing::New };
            let still_leads_there = |(address, user): (&String, &String)| {
                let here = self.ledger.written(&change.key(), address);
                let name = if address == user { here.clone() } else { split_subaddress(&here).0 };
                // The targets have the old host's addresses.
                here == self.renames.current(address)
                    || self.aliases.get(&name).is_some_and(|it| it.targets == [user.as_str()])
            };
            let is_valid = named.iter().zip(&users).all(still_leads_there);
            return if is_valid { Standing::Kept(BY_ALIAS) } else { Standing::Stale(written) };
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
