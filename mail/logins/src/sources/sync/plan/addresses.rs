//! Plans who gets an address. An account stays with its user: addresses move between accounts, and mail never does.

use super::attributes::{stamp, standing};
use super::{Context, Planner, Step};
use crate::sources::former::{self, Bar};
use crate::sources::sync::warnings::Topic;
use crate::sources::sync::withheld::{is_withheld, way_out};
use crate::sources::{User, adoption};
use model::directory::links::{self, LinkKind, Standing};
use model::directory::rename::{aside_suffix, original_address};
use model::directory::sync::{Linked, UserChange};
use model::directory::{domain_of, undelete, view};
use model::limits::LOCAL_PART_BYTES_MAX;
use model::{AccountId, GroupId, ReadError, key};
use std::collections::BTreeMap;

impl Planner<'_> {
    /// Renames each account after the one whose address it takes. A cycle is broken by moving one account aside.
    pub(super) fn rename_accounts(&mut self) -> Result<(), ReadError> {
        let mut pending = BTreeMap::new();
        for user in self.users.by_id.values() {
            match self.linked(&user.id)?.filter(|linked| linked.row.address != user.address) {
                Some(linked) if linked.link.is_newer_than(self.context.run) => self.plan.is_outdated = true,
                Some(linked) => pending.extend([(linked.row.address, user)]),
                None => {}
            }
        }
        while let Some((start, first)) = pending.pop_first() {
            let (mut chain, mut last) = (vec![first], first);
            while self.users.wins(last, &last.address)
                && let Some(next) = pending.remove(&last.address)
            {
                chain.push(next);
                last = next;
            }
            let mut handovers = chain.iter().zip(chain.iter().cycle().skip(1));
            if last.address == start
                && self.users.wins(last, &start)
                && handovers.all(|(taker, holder)| !holder.aliases.contains(&taker.address))
                && let Some(linked) = self.linked(&first.id)?
            {
                self.move_aside(&linked)?;
            }
            chain.into_iter().rev().try_for_each(|user| self.rename(user))?;
        }
        Ok(())
    }

    fn rename(&mut self, user: &User) -> Result<(), ReadError> {
        let Some(linked) = self.linked(&user.id)? else { return Ok(()) };
        let (old, new) = (&linked.row.address, &user.address);
        let rename = UserChange::Rename { old: old.clone(), new: new.clone() };
        self.remove_withheld_aliases(&linked)?;
        let is_renamed = if self.leads_to(new, &linked)? && !self.is_former_holder(user, new)? {
            self.attempt(vec![(user.id.clone(), rename)])?
        } else {
            self.claim(user, new, vec![rename])?
        };
        if is_renamed {
            self.follow_rename(&user.id, old, new)?;
            if original_address(linked.account, old) != *old {
                self.change_each(&user.id, [UserChange::RemoveAlias(old.clone())])?;
            }
        }
        Ok(())
    }

    /// Creates or adopts the account of a user who has none.
    pub(super) fn add_account(&mut self, user: &User) -> Result<(), ReadError> {
        let Context { source, kind, .. } = self.context;
        if links::account(&self.rows, *kind, &source.name, &user.id)?.is_some() {
            return Ok(());
        }
        self.plan.addresses.insert(user.id.clone(), user.address.clone());
        if self.bar(user)? == Some(Bar::Account) {
            self.warn_of_bar(user, Bar::Account);
            return Ok(());
        }
        let mut changes =
            Vec::from_iter(source.has_passwords().then(|| UserChange::SetPasswordStamp(stamp(source, user))));
        match view::account_id(&self.rows, &user.address)? {
            Some(account) if self.ours(account)?.is_none() && self.users.wins(user, &user.address) => {
                self.adopt(user, account, changes)
            }
            None if !source.has_passwords() && adoption::is_abandoned(&self.rows, &user.address)? => {
                let (address, remedy) = (&user.address, former::remedy(*kind, &user.id, &user.address));
                let cause = "the address was an account's, whose holder may have left";
                let warning = format!("{address}: {cause}; to admit the user, add an account: {remedy}");
                self.warn(Topic::SkippedUser, warning);
                Ok(())
            }
            _ => {
                changes.insert(0, UserChange::Create { address: user.address.clone(), shard: self.shard(user)? });
                changes.extend(user.disabled.then_some(UserChange::SetStanding(Standing::Disabled)));
                self.claim(user, &user.address, changes).map(drop)
            }
        }
    }

    fn adopt(&mut self, user: &User, account: AccountId, mut changes: Vec<UserChange>) -> Result<(), ReadError> {
        let Context { source, kind, .. } = self.context;
        if is_withheld(&self.rows, &user.address)? {
            let warning = format!("{}: the account exists and belongs to the address's former holder", user.address);
            self.warn(Topic::SkippedUser, warning);
            return Ok(());
        }
        let obstacle = adoption::obstacle(&self.rows, source, account)?;
        if let Some(obstacle) = obstacle.or((!source.adopt).then_some("the source is not set to adopt it")) {
            let (address, remedy) = (&user.address, former::remedy(*kind, &user.id, &user.address));
            let advice = if adoption::may_be_anothers(&self.rows, account, address)? {
                format!(
                    "it may be another person's, whose mail a link gives to this user: then remove it, or rename it \
                     and free the address with: mailnode alias remove {address}; only if"
                )
            } else {
                "if".to_owned()
            };
            let warning = format!("{address}: the account exists and {obstacle}; {advice} it is this user's: {remedy}");
            self.warn(Topic::SkippedUser, warning);
            return Ok(());
        }
        if let Some(bar) = self.bar(user)? {
            self.warn_of_bar(user, bar);
            return Ok(());
        }
        changes.insert(0, UserChange::Adopt { account, is_explicit: false });
        let earlier = links::of(&self.rows, account, *kind)?.map_or(Standing::Active, |link| link.standing);
        changes.extend((earlier != standing(user)).then(|| UserChange::SetStanding(standing(user))));
        self.attempt(changes.into_iter().map(|change| (user.id.clone(), change)).collect()).map(drop)
    }

    /// See [`Bar::of`].
    pub(super) fn bar(&self, user: &User) -> Result<Option<Bar>, ReadError> {
        Bar::of(&self.rows, self.context.kind, &self.context.source.name, &user.id)
    }

    fn warn_of_bar(&mut self, user: &User, bar: Bar) {
        let cause = bar.explain(self.context.kind, &user.id, &user.address);
        self.warn(Topic::SkippedUser, format!("{}: {cause}", user.address));
    }

    /// Retained mail can be restored only within its shard, so a removed address returns to where it was.
    fn shard(&self, user: &User) -> Result<GroupId, ReadError> {
        let hash = key::number_at(blake3::hash(user.id.as_bytes()).as_bytes(), 0).unwrap_or_default();
        let by_hash = self.context.shards[(hash % self.context.shards.len() as u64) as usize];
        Ok(undelete::retired(&self.rows, &user.address)?.last().map_or(by_hash, |retired| retired.shard))
    }

    /// Frees an address and makes the user's `changes` in the same step, or reports the conflict.
    pub(super) fn claim(&mut self, user: &User, address: &str, changes: Vec<UserChange>) -> Result<bool, ReadError> {
        if self.is_former_holder(user, address)? {
            let (cause, remedy) = ("it has been withheld for another user", way_out(&self.rows, address)?);
            self.warn(Topic::SkippedUser, format!("{address}: not given back, because {cause}; {remedy}"));
            return Ok(false);
        }
        let is_alias = address != user.address;
        let conflict = if self.users.implausible.contains(address) {
            "it is not one plain address"
        } else if model::directory::masks::named_by(&self.rows, address)?.is_some() {
            "it is a masked address"
        } else if !self.users.wins(user, address) {
            if is_alias {
                "another user has it too; to deliver to several, see: mailnode alias add"
            } else {
                "another user has it too"
            }
        } else if let Some(mut step) = self.release(address)? {
            step.extend(changes.into_iter().map(|change| (user.id.clone(), change)));
            return self.attempt(step);
        } else {
            match view::account_id(&self.rows, address)? {
                None => "it exists as an alias; if its mail is meant for this user, see: mailnode alias remove",
                Some(account) if self.ours(account)?.is_some() => "another user's account still has it",
                Some(_) => "it exists as another account; if that is the same person's, see: mailnode account rename",
            }
        };
        let claimant = match (is_alias, user.name.is_empty()) {
            (true, _) => user.address.clone(),
            (false, true) => format!("user {:?}", user.id),
            (false, false) => format!("user {:?} ({:?})", user.name, user.id),
        };
        let topic = if is_alias { Topic::Value } else { Topic::SkippedUser };
        self.warn(topic, format!("{address}: not given to {claimant}, because {conflict}"));
        Ok(false)
    }

    /// The changes that free an address; `None` if its holder keeps it.
    fn release(&mut self, address: &str) -> Result<Option<Step>, ReadError> {
        if let Some(account) = view::account_id(&self.rows, address)? {
            let vanished = self.ours(account)?.filter(|holder| holder.link.standing == Standing::Vanished);
            if !vanished.map_or(Ok(false), |holder| self.move_aside(&holder))? {
                return Ok(None);
            }
        }
        // After an interrupted rename, lists may still mean the former owner by this address.
        self.finish_rename(address)?;
        let Some(alias) = view::alias(&self.rows, address)? else { return Ok(Some(Vec::new())) };
        let [target] = &alias.targets[..] else { return Ok(None) };
        let Some(account) = view::account_id(&self.rows, target)? else { return Ok(None) };
        let Some(holder) = self.ours(account)? else { return Ok(None) };
        let is_kept = match self.users.by_id.get(&holder.link.id) {
            Some(user) => user.aliases.iter().any(|alias| alias == address),
            None => holder.link.standing != Standing::Vanished && holder.link.managed.aliases.contains(address),
        };
        let is_free = !is_kept && holder.owns_alias(&self.rows, address)?;
        Ok(is_free.then(|| vec![(holder.link.id, UserChange::RemoveAlias(address.to_owned()))]))
    }

    /// Renames `ann@` to `ann.former-17@`.
    fn move_aside(&mut self, holder: &Linked) -> Result<bool, ReadError> {
        let (old, suffix) = (&holder.row.address, aside_suffix(holder.account));
        let local = old.rsplit_once('@').map_or("", |(local, _)| local);
        let local = local[..local.floor_char_boundary(LOCAL_PART_BYTES_MAX - suffix.len())].trim_end_matches('.');
        let new = format!("{local}{suffix}@{}", domain_of(old));
        self.remove_withheld_aliases(holder)?;
        let is_moved =
            self.attempt(vec![(holder.link.id.clone(), UserChange::Rename { old: old.clone(), new: new.clone() })])?;
        if is_moved {
            self.follow_rename(&holder.link.id, old, &new)?;
        }
        Ok(is_moved)
    }

    /// The account, if this source manages its addresses. An OpenID provider manages none.
    pub(super) fn ours(&self, account: AccountId) -> Result<Option<Linked>, ReadError> {
        let source = &self.context.source;
        let linked = Linked::of(&self.rows, account, LinkKind::Password)?;
        Ok(linked.filter(|linked| source.has_passwords() && linked.link.source == source.name))
    }

    /// Whether an address is an alias for this account alone.
    pub(super) fn leads_to(&self, address: &str, linked: &Linked) -> Result<bool, ReadError> {
        Ok(view::alias(&self.rows, address)?.is_some_and(|alias| alias.targets == [linked.row.address.as_str()]))
    }
}
