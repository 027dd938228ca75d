//! Keeps people apart when an address passes between them: the next holder gets no grants of the last, and the last no
//! mail of the next.
//!
//! Lists, catch-all addresses and forwardings follow a renamed account, before its old address can be reused.

use super::{Planner, Step};
use crate::sources::User;
use crate::sources::former::Bar;
use crate::sources::sync::warnings::Topic;
use crate::sources::sync::withheld::{is_withheld_as_target, is_withheld_from, way_out, withheld_aliases, withheld_by};
use model::directory::inventory::homes;
use model::directory::rename::{self, Referrer};
use model::directory::send_as::{self, Grant};
use model::directory::sync::{Linked, UserChange};
use model::directory::withheld::Holder;
use model::directory::{self, DirectoryCommand, view};
use model::overlay::Overlay;
use model::{AccountId, Outcome, Read, ReadError};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

impl Planner<'_> {
    /// The send-as grants that end with a step: those of the aliases that it removes, whoever gets them later.
    pub(super) fn grants_ended_by(&self, step: &Step) -> Result<Vec<Grant>, ReadError> {
        let mut grants = Vec::new();
        for (id, change) in step {
            if let UserChange::RemoveAlias(alias) = change
                && let Some(linked) = self.context.linked(&self.rows, id)?
                && linked.owns_alias(&self.rows, alias)?
            {
                grants.extend(send_as::naming(&self.rows, alias)?);
            }
        }
        Ok(grants)
    }

    /// Follows all steps, so that it needs no list of the reasons for which a user may not get an address.
    pub(super) fn withhold_addresses(&mut self) -> Result<(), ReadError> {
        let (users, mut withheld) = (self.users, BTreeMap::new());
        for user in users.by_id.values() {
            // No mail waits for a leaver.
            if self.bar(user)? == Some(Bar::Account) {
                continue;
            }
            for address in user.aliases.iter().chain([&user.address]) {
                let holder = Holder::of(&self.rows, address)?;
                let is_misdirected = match holder {
                    Holder::Nobody => {
                        *address == user.address || users.wins(user, address) || view::is_removed(&self.rows, address)?
                    }
                    Holder::Account(account) | Holder::Alias(account) => self.has_lost(account, address)?,
                    Holder::OtherAlias => false,
                };
                if !is_misdirected || users.implausible.contains(address) {
                    continue;
                }
                withheld.insert(address.clone(), holder);
                if holder != Holder::Nobody {
                    self.warn(
                        Topic::SkippedUser,
                        format!("{address}: its mail is deferred until its new user can have it"),
                    );
                }
            }
        }
        for address in withheld_by(&self.rows, &self.context.source.name)? {
            if let Entry::Vacant(entry) = withheld.entry(address.clone()) {
                entry.insert(Holder::of(&self.rows, &address)?);
                let remedy = way_out(&self.rows, &address)?;
                let cause = "its mail is still deferred, because it was withheld for a new user";
                self.warn(Topic::SkippedUser, format!("{address}: {cause}; {remedy}"));
            }
        }
        self.plan.withheld = Some(withheld);
        Ok(())
    }

    /// Whether an address is withheld from this user, to whom only an operator may give it back.
    pub(super) fn is_former_holder(&self, user: &User, address: &str) -> Result<bool, ReadError> {
        self.linked(&user.id)?.map_or(Ok(false), |linked| is_withheld_from(&self.rows, address, linked.account))
    }

    /// Precedes a rename: see [`withheld_aliases`].
    pub(super) fn remove_withheld_aliases(&mut self, linked: &Linked) -> Result<(), ReadError> {
        let aliases = withheld_aliases(&self.rows, linked.account)?;
        self.change_each(&linked.link.id, aliases.into_iter().map(UserChange::RemoveAlias))
    }

    /// Whether an account has an address from the source, which no longer lists it for that user.
    fn has_lost(&self, account: AccountId, address: &str) -> Result<bool, ReadError> {
        let Some(holder) = self.ours(account)? else { return Ok(false) };
        let user = self.users.by_id.get(&holder.link.id);
        if user.is_some_and(|user| user.address == address || user.aliases.iter().any(|alias| alias == address))
            || self.users.ambiguous.contains(&holder.link.id)
            || holder.link.is_newer_than(self.context.run)
        {
            return Ok(false);
        }
        Ok(holder.row.address == address || holder.owns_alias(&self.rows, address)?)
    }
}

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
