//! Addresses that a login source has given to a user who could not get them. Resolution ends at such an address, so
//! that neither its former holder nor a catch-all gets its mail or has a claim to it.

use super::{domain_aliases, domain_of, masks, registry, view};
use crate::format::Feature;
use crate::ids::AccountId;
use crate::txn::{Read, ReadError};
use serde::Deserialize;

/// What has exactly one address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Holder {
    /// Neither an account nor an alias.
    Nobody,
    /// The account whose own address it is.
    Account(AccountId),
    /// An alias for this account alone.
    Alias(AccountId),
    /// Any other alias.
    OtherAlias,
}

/// The row in force for an address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Withheld {
    /// The form of the address that the row names.
    pub address: String,
    /// The sub-address that this form leaves out.
    pub folder: Option<String>,
    /// Who had it when it was withheld, unless nobody has it now.
    pub holder: Holder,
}

/// The part of a [`registry::AUTH_SOURCE`] row that matters here.
#[derive(Deserialize)]
struct Source {
    domains: Vec<String>,
}

impl Holder {
    /// Of a normalised address.
    pub fn of(from: &dyn Read, address: &str) -> Result<Holder, ReadError> {
        let Some(alias) = view::alias(from, address)? else {
            return Ok(view::account_id(from, address)?.map_or(Holder::Nobody, Holder::Account));
        };
        let [target] = &alias.targets[..] else { return Ok(Holder::OtherAlias) };
        Ok(view::account_id(from, target)?.map_or(Holder::OtherAlias, Holder::Alias))
    }

    /// The value of a row. It names the holder, so that it ends as soon as a login or an operator assigns the address.
    pub fn mark(self, source: &str) -> String {
        match self {
            Holder::Nobody => format!("{source} -"),
            Holder::Account(account) => format!("{source} {}", account.0),
            Holder::Alias(account) => format!("{source} {} alias", account.0),
            Holder::OtherAlias => format!("{source} alias"),
        }
    }
}

impl Withheld {
    /// Whether lists and forwardings mean the new user by it. By an account's own address they mean that account, and
    /// follow its rename.
    pub fn holds_for_members(&self) -> bool {
        !matches!(self.holder, Holder::Account(_))
    }
}

/// Whether any address may be withheld.
pub(super) fn exist(from: &dyn Read) -> Result<bool, ReadError> {
    Ok(!registry::AUTH_WITHHELD.first(from, 1)?.is_empty())
}

/// Whether an import, a rename or a link must be refused for an address. Apply decides it, because a run can withhold
/// the address after the proposer's check. `AddAccount` and `SetAlias` remain an operator's ways to give it away.
pub(super) fn bars(from: &dyn Read, address: &str) -> Result<bool, ReadError> {
    Ok(exist(from)? && view::supports(from, Feature::SickNodes)? && find(from, address)?.is_some())
}

/// Tries the forms of a normalised address in the order of [`view::named_by`].
pub fn find(from: &dyn Read, address: &str) -> Result<Option<Withheld>, ReadError> {
    if masks::named_by(from, address)?.is_some() {
        return Ok(None);
    }
    let ((plain, folder), own) = (view::split_subaddress(address), domain_of(address));
    let main = domain_aliases::target(from, own)?;
    for domain in [own].into_iter().chain(main.as_deref()) {
        for (form, folder) in [(address, None), (plain.as_str(), folder)] {
            let name = format!("{}{domain}", form.strip_suffix(own).unwrap_or(form));
            if let Some(holder) = holder_in_force(from, &name)? {
                return Ok(Some(Withheld { address: name, folder: folder.map(str::to_owned), holder }));
            }
            if Holder::of(from, &name)? != Holder::Nobody {
                return Ok(None);
            }
        }
    }
    Ok(None)
}

/// A row ends when its address gets another holder, or its source loses the domain. Removing the holder assigns nothing.
fn holder_in_force(from: &dyn Read, address: &str) -> Result<Option<Holder>, ReadError> {
    let Some(mark) = view::setting(from, &registry::AUTH_WITHHELD.of(address))? else { return Ok(None) };
    let name = mark.split(' ').next().unwrap_or_default();
    let json = view::setting(from, &registry::AUTH_SOURCE.of(name))?;
    let source = json.and_then(|json| serde_json::from_str::<Source>(&json).ok());
    if !source.is_some_and(|source| source.domains.iter().any(|domain| domain == domain_of(address))) {
        return Ok(None);
    }
    let now = Holder::of(from, address)?;
    let before_rename = if let Holder::Alias(account) = now { Holder::Account(account) } else { now };
    Ok([now, before_rename].into_iter().find(|holder| *holder == Holder::Nobody || holder.mark(name) == mark))
}
