//! Who has a say on a message's way: the domain that it was sent to, and the accounts that forward it.

use super::lists::ListScope;
use super::sender::Sender;
use super::{SpamFilter, lists};
use mail_core::accounts::Account;
use mail_core::directory::{Resolution, normalise_domain};
use model::directory::forward;
use model::directory::view::Target;
use model::{AccountId, ReadError};
use spam::{Author, Cause};
use std::collections::BTreeSet;

/// Where mail to an address gets if the accounts that block its author forward nothing.
#[derive(Default)]
pub struct Way {
    pub reached: BTreeSet<AccountId>,
    /// Those of them that pass the message on.
    pub forwarders: Vec<Forwarder>,
    pub is_any_blocked: bool,
}

/// An account that forwards, and does not block the author.
pub struct Forwarder {
    pub account: Account,
    /// Whether an allow list of the account has the sender.
    pub allows: bool,
    /// Where its mail ends.
    pub targets: Vec<Target>,
}

impl SpamFilter {
    /// The accounts that an address leads to without forwarding.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn members(&self, address: &str) -> Result<BTreeSet<AccountId>, ReadError> {
        let Resolution::Targets(targets) = self.directory.resolve(address)? else { return Ok(BTreeSet::new()) };
        let account = |target: &Target| match target {
            Target::Account { account, .. } => Some(*account),
            Target::Outside(_) | Target::Waiting { .. } => None,
        };
        Ok(targets.iter().filter_map(account).collect())
    }

    /// Whether the list of a recipient's domain allows the sender. A list that cannot be read does not (I16).
    pub fn is_allowed_in(&self, domain: &str, authors: &[Author], sender: &Sender) -> bool {
        let Ok(domain) = normalise_domain(domain) else { return false };
        let scopes = [ListScope::Domain(domain)];
        let listed = self.directory.with_rows(|rows| lists::reason_in(rows, scopes, authors, sender));
        self.or_no_reasons(listed.map(Vec::from_iter)).iter().any(|reason| reason.cause == Cause::Allowed)
    }

    /// Follows the forwarding from `address`.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn way(&self, address: &str, authors: &[Author], sender: &Sender) -> Result<Way, ReadError> {
        let (mut waiting, mut way) = (self.members(address)?, Way::default());
        while let Some(id) = waiting.pop_first() {
            if !way.reached.insert(id) {
                continue;
            }
            let Some(forward) = self.directory.with_rows(|rows| forward::of(rows, id))? else { continue };
            let Some(row) = self.directory.account_by_id(id)? else { continue };
            let account = Account { id, shard: row.shard, address: row.address };
            let listed = self.directory.with_rows(|rows| lists::reason(rows, Some(&account), authors, sender))?;
            if listed.as_ref().is_some_and(|reason| reason.cause == Cause::Blocked) {
                way.is_any_blocked = true;
                continue;
            }
            for next in &forward.targets {
                waiting.extend(self.members(next)?);
            }
            let expansion = self.directory.expand_account(&account.address)?;
            let targets = expansion.map(|all| all.targets.to_vec()).unwrap_or_default();
            way.forwarders.push(Forwarder { account, allows: listed.is_some(), targets });
        }
        Ok(way)
    }
}
