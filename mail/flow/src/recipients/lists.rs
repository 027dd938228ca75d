//! Decides whether a restricted list admits a sender.

use mail_core::directory::{Directory, normalise_address, stored_names};
use model::directory::aliases::{self, Senders};
use model::directory::view::{self, Expansion, NoTarget, Target, split_subaddress};
use model::directory::{domain_of, tenants};
use model::{AccountId, Read, ReadError};
use protocols_base::address::Address;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Who sends a message.
#[derive(Clone, Copy, Debug)]
pub struct Sender<'a> {
    /// The account that has logged in, or whose script sends.
    pub account: Option<AccountId>,
    /// The envelope sender. With an account, one that it may use.
    pub address: Option<&'a Address>,
    /// Whether the client is in a trusted network, or a user of this machine.
    pub is_trusted: bool,
}

impl Sender<'_> {
    /// The sender of a bounce, whom no restricted list admits.
    pub const NOBODY: Sender<'static> = Sender { account: None, address: None, is_trusted: false };

    /// Whether it may write to any domain.
    pub fn may_relay(&self) -> bool {
        self.account.is_some() || self.is_trusted
    }
}

/// The `expansion` of `address` without the restricted lists of other domains that refuse the sender. Those are added
/// to `left_out`.
///
/// # Errors
/// When the directory cannot be read.
pub fn without_closed_lists(
    directory: &Directory,
    address: &str,
    expansion: Arc<Expansion>,
    sender: Sender<'_>,
    left_out: &mut Vec<String>,
) -> Result<Result<Arc<Expansion>, NoTarget>, ReadError> {
    let mut closed = BTreeSet::new();
    for list in &expansion.foreign {
        if !directory.with_rows(|rows| admits(rows, list, sender))? {
            closed.insert(list.clone());
        }
    }
    left_out.extend(closed.iter().cloned());
    if closed.is_empty() {
        return Ok(Ok(expansion));
    }
    let Ok(normalised) = normalise_address(address) else { return Ok(Err(NoTarget::NotLocal)) };
    directory.with_rows(|rows| {
        let stored = stored_names::recipient(rows, address, &normalised)?;
        Ok(view::expand_without(rows, &stored, &*directory.routing(), &closed)?.map(Arc::new))
    })
}

pub(crate) fn admits(rows: &dyn Read, list: &str, sender: Sender<'_>) -> Result<bool, ReadError> {
    let Some(Senders { members, accounts, listed }) = aliases::senders_in_force(rows, list)? else { return Ok(true) };
    let names = names(rows, sender)?;
    let is_listed = |name: &String| listed.contains(name) || listed.contains(&format!("@{}", domain_of(name)));
    let is_colleague = match sender.account.filter(|_| accounts) {
        Some(account) => tenants::of_account(rows, account)? == tenants::of(rows, domain_of(list))?,
        None => false,
    };
    if is_colleague || names.iter().any(is_listed) {
        return Ok(true);
    }
    let is_sender = |target: &Target| match target {
        Target::Account { account, .. } => sender.account == Some(*account),
        Target::Outside(address) => normalise_address(address).is_ok_and(|address| names.contains(&address)),
        Target::Waiting { .. } => false,
    };
    // An alias among the senders stands for its members.
    let addresses = listed.iter().map(String::as_str).filter(|entry| !entry.starts_with('@'));
    for address in addresses.chain(members.then_some(list)) {
        if view::resolve(rows, address)?.is_ok_and(|targets| targets.iter().any(is_sender)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The normalised addresses that the sender goes by. Anyone can claim a local one, so that counts only after a login.
fn names(rows: &dyn Read, sender: Sender<'_>) -> Result<Vec<String>, ReadError> {
    let account = sender.account.map(|account| view::account(rows, account)).transpose()?.flatten();
    let mut names = Vec::from_iter(account.map(|row| row.address));
    if let Some(address) = sender.address
        && let Ok(address) = normalise_address(&address.unquoted())
        && (sender.account.is_some() || view::domain(rows, domain_of(&address))?.is_none())
    {
        names.extend([split_subaddress(&address).0, address]);
    }
    Ok(names)
}
