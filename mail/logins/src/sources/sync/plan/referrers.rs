//! Makes lists, catch-all addresses and forwardings follow a renamed account, before its old address can be reused.

use super::Planner;
use crate::sources::sync::withheld::is_withheld_as_target;
use model::directory::inventory::homes;
use model::directory::rename::{self, Referrer};
use model::directory::sync::UserChange;
use model::directory::{self, DirectoryCommand, view};
use model::overlay::Overlay;
use model::{Outcome, Read, ReadError};
use std::collections::BTreeMap;

/// The rows that name each account or alias. One scan serves all renames.
pub(super) type Referrers = BTreeMap<String, Vec<Referrer>>;

impl Planner<'_> {
    /// Continues the renames of an interrupted run.
    pub(super) fn finish_renames(&mut self) -> Result<(), ReadError> {
        let addresses = Vec::from_iter(self.referrers()?.keys().cloned());
        addresses.iter().try_for_each(|address| self.finish_rename(address))
    }

    /// Does nothing unless `old` is a former address of one of the source's accounts.
    pub(super) fn finish_rename(&mut self, old: &str) -> Result<(), ReadError> {
        let Some(account) = rename::former_owner(&self.rows, old)? else { return Ok(()) };
        // Withheld only after the rename was finished, so what names it now waits for its new user.
        if is_withheld_as_target(&self.rows, old)? {
            return Ok(());
        }
        self.ours(account)?.map_or(Ok(()), |owner| self.follow_rename(&owner.link.id, old, &owner.row.address))
    }

    pub(super) fn follow_rename(&mut self, id: &str, old: &str, new: &str) -> Result<(), ReadError> {
        self.plan.addresses.insert(id.to_owned(), new.to_owned());
        let mut referrers = self.referrers()?.remove(old).unwrap_or_default();
        for referrer in &referrers {
            // An update without effect would be repeated by every run.
            let mut trial = Overlay::new(&self.rows);
            let update = DirectoryCommand::UpdateReferrer { referrer: referrer.clone(), old: old.to_owned() };
            directory::apply(&mut trial, 0, &update, &mut Outcome::default())?;
            if trial.has_changes()? {
                self.change_each(id, [UserChange::UpdateReferrer { referrer: referrer.clone(), old: old.to_owned() }])?;
            }
        }
        referrers.push(Referrer::Alias(old.to_owned()));
        self.referrers()?.entry(new.to_owned()).or_default().append(&mut referrers);
        Ok(())
    }

    fn referrers(&mut self) -> Result<&mut Referrers, ReadError> {
        let referrers = self.referrers.take().map_or_else(|| read(&self.rows), Ok)?;
        Ok(self.referrers.insert(referrers))
    }
}

fn read(rows: &dyn Read) -> Result<Referrers, ReadError> {
    let mut referrers = Referrers::new();
    homes::scan(rows, &mut |home, entries| {
        let Some(referrer) = home.referrer() else { return Ok(()) };
        for entry in entries {
            if let Some((name, _)) = view::named_by(rows, &entry)? {
                referrers.entry(name).or_default().push(referrer.clone());
            }
        }
        Ok(())
    })?;
    Ok(referrers)
}
