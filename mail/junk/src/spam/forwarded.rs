//! Finds the accounts that forward a message, because their allow and block lists count for those behind them.
//!
//! If ann forwards her mail to bob and has blocked its author, bob must not get it in his inbox.

use super::lists::{self, ListScope};
use super::sender::Sender;
use crate::spam::Judge;
use mail_core::accounts::{Account, account_of};
use mail_core::directory::{Resolution, normalise_domain};
use model::directory::forward;
use model::directory::view::Target;
use model::directory::visitor::{Hop, Next, Visitor};
use model::{AccountId, ReadError};
use spam::{Author, Cause};
use std::collections::{BTreeMap, BTreeSet};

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

impl Judge {
    /// The accounts that an address leads to without forwarding.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn members(&self, address: &str) -> Result<BTreeSet<AccountId>, ReadError> {
        let Resolution::Targets(targets) = self.node.directory.resolve(address)? else { return Ok(BTreeSet::new()) };
        Ok(targets.iter().filter_map(account_of).collect())
    }

    /// Whether the list of a recipient's domain allows the sender. A list that cannot be read does not (I16).
    pub fn is_allowed_in(&self, domain: &str, authors: &[Author], sender: &Sender) -> bool {
        let Ok(domain) = normalise_domain(domain) else { return false };
        let scopes = [ListScope::Domain(domain)];
        let listed = self.node.directory.with_rows(|rows| lists::reason_in(rows, scopes, authors, sender));
        self.or_no_reasons(listed.map(Vec::from_iter)).iter().any(|reason| reason.cause == Cause::Allowed)
    }

    /// Follows the forwarding from `address`.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn way(&self, address: &str, authors: &[Author], sender: &Sender) -> Result<Way, ReadError> {
        let members = self.members(address)?;
        let mut is_forwarded = false;
        for member in &members {
            is_forwarded |= self.node.directory.with_rows(|rows| forward::of(rows, *member))?.is_some();
        }
        // Most mail is not forwarded, and the members are remembered while a walk is not.
        if !is_forwarded {
            return Ok(Way { reached: members, ..Way::default() });
        }

        let mut follower = Follower { judge: self, authors, sender, way: Way::default(), decided: BTreeMap::new() };
        self.node.directory.trace(address, &mut follower)?;
        Ok(follower.way)
    }
}

/// Stops the walk at each account that blocks the author.
struct Follower<'a> {
    judge: &'a Judge,
    authors: &'a [Author],
    sender: &'a Sender,
    way: Way,
    decided: BTreeMap<AccountId, Next>,
}

impl Visitor for Follower<'_> {
    fn hop(&mut self, _: &str, _: usize, hop: Hop<'_>) -> Result<Next, ReadError> {
        let (Hop::Mailbox(account) | Hop::Forwarding { account, .. }) = hop else { return Ok(Next::Follow) };
        self.way.reached.insert(account);

        if matches!(hop, Hop::Forwarding { .. }) && !self.decided.contains_key(&account) {
            let next = self.decide(account)?;
            self.decided.insert(account, next);
        }
        Ok(self.decided.get(&account).copied().unwrap_or(Next::Follow))
    }
}

impl Follower<'_> {
    fn decide(&mut self, id: AccountId) -> Result<Next, ReadError> {
        let directory = &self.judge.node.directory;
        let Some(row) = directory.account_by_id(id)? else { return Ok(Next::Stop) };
        let account = Account::of(id, row);

        let listed = directory.with_rows(|rows| lists::reason(rows, Some(&account), self.authors, self.sender))?;
        if listed.as_ref().is_some_and(|reason| reason.cause == Cause::Blocked) {
            self.way.is_any_blocked = true;
            return Ok(Next::Stop);
        }

        let targets = directory.expand_account(&account.address)?.map(|all| all.targets.to_vec()).unwrap_or_default();
        let allows = listed.is_some_and(|reason| reason.cause == Cause::Allowed);
        self.way.forwarders.push(Forwarder { account, allows, targets });
        Ok(Next::Follow)
    }
}
