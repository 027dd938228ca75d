//! Addresses that a source has given to a user who could not get them. A run writes the rows that
//! [`model::directory::withheld`] reads.

use super::unavailable;
use crate::directory::normalise_address;
use crate::sources::Sources;
use mail_api::admin::{AdminError, Source};
use model::directory::settings::Swap;
use model::directory::withheld::{self, Holder, Withheld};
use model::directory::{DirectoryCommand, domain_of, registry};
use model::limits::SETTINGS_PER_ENTRY_MAX;
use model::{Read, ReadError};
use std::collections::BTreeMap;

/// Whether mail for an address must wait.
pub fn is_withheld(rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
    Ok(find(rows, address)?.is_some())
}

/// See [`Withheld::holds_for_members`].
pub(super) fn is_withheld_as_target(rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
    Ok(find(rows, address)?.is_some_and(|found| found.holds_for_members()))
}

fn find(rows: &dyn Read, address: &str) -> Result<Option<Withheld>, ReadError> {
    normalise_address(address).map_or(Ok(None), |address| withheld::find(rows, &address))
}

fn covers(source: &Source, address: &str) -> bool {
    source.domains.iter().any(|domain| domain == domain_of(address))
}

/// Replaces the rows of a source, and those that an earlier source has left in its domains.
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
        if covers(source, &address) || mark.split(' ').next() == Some(source.name.as_str()) {
            swaps.push(Swap::new(registry::AUTH_WITHHELD.of(&address), Some(mark), None));
        }
    }
    Ok(swaps)
}

impl Sources {
    pub(super) async fn withhold(&self, source: &Source, withheld: BTreeMap<String, Holder>) -> Result<(), AdminError> {
        let (directory, owner) = (self.directory.clone(), source.clone());
        let read = cluster::runtime::blocking(move || directory.with_rows(|rows| swaps(rows, &owner, &withheld)));
        let all = read.await.map_err(unavailable)?.map_err(unavailable)?;
        for part in all.chunks(SETTINGS_PER_ENTRY_MAX) {
            self.check_configured(source)?;
            // Refused only in favour of a concurrent run.
            self.propose(DirectoryCommand::SwapSettings { swaps: part.to_vec() }).await?;
        }
        Ok(())
    }
}
