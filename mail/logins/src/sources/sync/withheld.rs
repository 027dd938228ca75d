//! Addresses that a source has given to a user who could not get them. A run writes the rows that
//! [`model::directory::withheld`] reads.

use super::unavailable;
use crate::limits::sync::REFUSED_PLANS_MAX;
use crate::sources::Sources;
use mail_api::admin::{AdminError, Source};
use mail_core::directory::normalise_address;
use model::directory::settings::Swap;
use model::directory::withheld::{self, Holder, Withheld};
use model::directory::{DirectoryCommand, domain_of, holders, registry, view};
use model::limits::SETTINGS_PER_ENTRY_MAX;
use model::{AccountId, Read, ReadError, Reply};
use std::collections::BTreeMap;

/// Whether mail for an address must wait.
pub fn is_withheld(rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
    Ok(find(rows, address)?.is_some())
}

/// See [`Withheld::holds_for_members`].
pub fn is_withheld_as_target(rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
    Ok(find(rows, address)?.is_some_and(|found| found.holds_for_members()))
}

fn find(rows: &dyn Read, address: &str) -> Result<Option<Withheld>, ReadError> {
    normalise_address(address).map_or(Ok(None), |address| withheld::find(rows, &address))
}

/// Who has an address that is withheld in exactly this form.
fn holder(rows: &dyn Read, address: &str) -> Result<Option<Holder>, ReadError> {
    Ok(withheld::find(rows, address)?.filter(|found| found.address == address).map(|found| found.holder))
}

/// Whether an address is withheld, and this account has or had it.
pub(super) fn is_withheld_from(rows: &dyn Read, address: &str, account: AccountId) -> Result<bool, ReadError> {
    Ok(match holder(rows, address)? {
        None => false,
        Some(Holder::Account(own) | Holder::Alias(own)) if own == account => true,
        Some(_) => holders::ever(rows, address)?.contains(&account),
    })
}

/// Whether an address is withheld from a former holder. Only another holder or an operator ends that: a listing that
/// lacks the new user does not show that the waiting mail and the lists were not meant for that user.
fn is_lasting(rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
    Ok(match holder(rows, address)? {
        None => false,
        Some(Holder::Nobody) => view::is_removed(rows, address)? || !holders::ever(rows, address)?.is_empty(),
        Some(_) => true,
    })
}

/// The addresses that a source withholds from their former holders.
pub fn withheld_by(rows: &dyn Read, source: &str) -> Result<Vec<String>, ReadError> {
    let mut found = Vec::new();
    for (address, mark) in registry::AUTH_WITHHELD.all(rows)? {
        if mark.split(' ').next() == Some(source) && is_lasting(rows, &address)? {
            found.push(address);
        }
    }
    Ok(found)
}

/// The withheld aliases of an account. They must go before it is renamed or removed: what names them is not the
/// account's, and an alias for a former address would count as another holder.
pub fn withheld_aliases(rows: &dyn Read, account: AccountId) -> Result<Vec<String>, ReadError> {
    let mut found = Vec::new();
    for address in registry::AUTH_WITHHELD.all(rows)?.into_keys() {
        if holder(rows, &address)? == Some(Holder::Alias(account)) {
            found.push(address);
        }
    }
    Ok(found)
}

/// How an operator ends the withholding of an address. No way gives a mailbox to another user.
pub fn way_out(rows: &dyn Read, address: &str) -> Result<String, ReadError> {
    let commands = match Holder::of(rows, address)? {
        Holder::Nobody => format!("mailnode alias add {address} TARGET"),
        Holder::Account(_) => {
            let command = format!("mailnode alias add {address} {address}");
            return Ok(format!("to give it back to its account, with its waiting mail: {command}"));
        }
        Holder::Alias(_) | Holder::OtherAlias => {
            format!("mailnode alias remove {address}, then mailnode alias add {address} TARGET")
        }
    };
    Ok(format!("to give it away, with its waiting mail and the lists that name it: {commands}"))
}

fn covers(source: &Source, address: &str) -> bool {
    source.domains.iter().any(|domain| domain == domain_of(address))
}

/// Replaces the rows of a source, and those that an earlier source has left in its domains, except lasting ones.
pub(super) fn swaps(
    rows: &dyn Read,
    source: &Source,
    withheld: &BTreeMap<String, Holder>,
) -> Result<Vec<Swap>, ReadError> {
    let (mut stored, mut swaps) = (registry::AUTH_WITHHELD.all(rows)?, Vec::new());
    for (address, holder) in withheld {
        let (old, new) = (stored.remove(address), Some(holder.mark(&source.name)));
        if old != new {
            swaps.push(Swap::new(registry::AUTH_WITHHELD.of(address), old, new));
        }
    }
    for (address, mark) in stored {
        let is_own = covers(source, &address) || mark.split(' ').next() == Some(source.name.as_str());
        if is_own && !is_lasting(rows, &address)? {
            swaps.push(Swap::new(registry::AUTH_WITHHELD.of(&address), Some(mark), None));
        }
    }
    Ok(swaps)
}

/// Groups swaps into entries that each raise the revision of the sources. So a concurrent change of a source has
/// either seen the rows or is refused, and no row is written for a source that has just been changed.
pub(super) fn entries(rows: &dyn Read, swaps: &[Swap]) -> Result<Vec<DirectoryCommand>, ReadError> {
    let (mut revision, mut commands) = (view::setting(rows, &registry::AUTH_REVISION)?, Vec::new());
    for part in swaps.chunks(SETTINGS_PER_ENTRY_MAX - 1) {
        let next = revision.as_ref().and_then(|text| text.parse::<u64>().ok()).unwrap_or(0) + 1;
        let expected = revision.replace(next.to_string());
        let mut swaps = vec![Swap::new(registry::AUTH_REVISION, expected, revision.clone())];
        swaps.extend_from_slice(part);
        commands.push(DirectoryCommand::SwapSettings { swaps });
    }
    Ok(commands)
}

impl Sources {
    pub(super) async fn withhold(&self, source: &Source, withheld: BTreeMap<String, Holder>) -> Result<(), AdminError> {
        'attempts: for _ in 0..REFUSED_PLANS_MAX {
            let (directory, owner, withheld) = (self.directory.clone(), source.clone(), withheld.clone());
            let read = move || directory.with_rows(|rows| entries(rows, &swaps(rows, &owner, &withheld)?));
            for entry in cluster::runtime::blocking(read).await.map_err(unavailable)?.map_err(unavailable)? {
                self.check_configured(source)?;
                if self.propose(entry).await? != Reply::Done {
                    self.catch_up().await?;
                    continue 'attempts;
                }
            }
            return Ok(());
        }
        Err(unavailable("the login sources are being changed; try again"))
    }
}
