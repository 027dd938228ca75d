//! The rows that name addresses, in one list.
//!
//! When `ann@example.org` is renamed, removed or given to somebody else, every list, catch-all, forwarding and grant
//! that names it is affected. All who ask "what names this address?" read [`scan`], so a new kind of reference is added
//! here, and the compiler then finds those who must decide about it.

use crate::directory::rename::Referrer;
use crate::directory::{aliases, forward, send_as, view};
use crate::ids::AccountId;
use crate::limits::ALIASES_SCANNED_AT_ONCE;
use crate::txn::{Read, ReadError};

/// A row that names addresses.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Home {
    /// The targets of an alias or list.
    Alias(String),
    /// Those who may write to a restricted list.
    Senders(String),
    /// The catch-all address of a domain.
    CatchAll(String),
    /// The targets of an account's forwarding.
    Forward(AccountId),
    /// The addresses that an account may send as.
    Grants(AccountId),
}

impl Home {
    /// What it names now, as written.
    pub fn entries(&self, from: &dyn Read) -> Result<Vec<String>, ReadError> {
        Ok(match self {
            Home::Alias(alias) => view::alias(from, alias)?.map(|row| row.targets).unwrap_or_default(),
            Home::Senders(list) => Vec::from_iter(aliases::senders(from, list)?.unwrap_or_default().listed),
            Home::CatchAll(domain) => Vec::from_iter(view::domain(from, domain)?.and_then(|row| row.catch_all)),
            Home::Forward(account) => forward::of(from, *account)?.map(|row| row.targets).unwrap_or_default(),
            Home::Grants(account) => Vec::from_iter(send_as::grants(from, *account)?),
        })
    }

    /// The address or domain whose row it is; `None` for an account that is gone.
    pub fn name(&self, from: &dyn Read) -> Result<Option<String>, ReadError> {
        Ok(match self {
            Home::Alias(name) | Home::Senders(name) | Home::CatchAll(name) => Some(name.clone()),
            Home::Forward(account) | Home::Grants(account) => view::account(from, *account)?.map(|row| row.address),
        })
    }

    /// What a rename updates for it. Grants do not follow a rename.
    pub fn referrer(self) -> Option<Referrer> {
        match self {
            Home::Alias(alias) | Home::Senders(alias) => Some(Referrer::Alias(alias)),
            Home::CatchAll(domain) => Some(Referrer::CatchAll(domain)),
            Home::Forward(account) => Some(Referrer::Forward(account)),
            Home::Grants(_) => None,
        }
    }
}

/// Visits every home with its [`Home::entries`]: each alias followed by its senders, then catch-alls, forwardings and
/// grants. Too slow for apply.
pub fn scan(
    from: &dyn Read,
    visit: &mut dyn FnMut(Home, Vec<String>) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    let mut page = view::aliases_after(from, None, ALIASES_SCANNED_AT_ONCE)?;
    while let Some(last) = page.last().map(|(alias, _)| alias.clone()) {
        for (alias, row) in page {
            visit(Home::Alias(alias.clone()), row.targets)?;
            if let Some(senders) = aliases::senders(from, &alias)? {
                visit(Home::Senders(alias), Vec::from_iter(senders.listed))?;
            }
        }
        page = view::aliases_after(from, Some(&last), ALIASES_SCANNED_AT_ONCE)?;
    }

    for (domain, row) in view::domains(from)? {
        visit(Home::CatchAll(domain), Vec::from_iter(row.catch_all))?;
    }
    for (account, row) in forward::all(from)? {
        visit(Home::Forward(account), row.targets)?;
    }
    for (account, grants) in send_as::by_account(from)? {
        visit(Home::Grants(account), Vec::from_iter(grants))?;
    }
    Ok(())
}
