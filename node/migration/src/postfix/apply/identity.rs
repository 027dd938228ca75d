//! Which account here is which user of the old host. A renamed account goes by its former address in all comparisons
//! and in the ledger, and by its current one in commands and in the report.

use super::super::change::{Change, account_key};
use super::super::plan::{Plan, Step};
use super::Node;
use crate::aliases::renamed;
use mail_api::admin::{AccountItem, command};
use mail_core::directory::login_name;
use node_server::admin::ClientError;
use std::collections::{BTreeMap, HashMap, HashSet};

const FOREIGN: &str = "this account was here before, and may be another person's. If it is the same person, add \
                       --merge ADDRESS, or --merge-all for all such accounts. If not, free the address with \
                       `mailnode account rename` and `mailnode alias remove`, and run the import again";
const FOREIGN_ADMIN: &str = "this is an administrator's account that the import did not make. If it is the same \
                             person, add --merge ADDRESS. If not, free the address with `mailnode account rename` \
                             and `mailnode alias remove`, and run the import again";
const OTHER_ACCOUNT: &str = "another account has this address than in the last run. If it is the same person's, add \
                             --merge ADDRESS. If not, free the address with `mailnode account rename` and \
                             `mailnode alias remove`, and run the import again";
const OTHER_UID: &str = "the old host's user has another uid than in the last run. If it is the same person, add \
                         --merge ADDRESS. If not, rename that user on the old host, and run the import again";

/// Why an account here may be somebody else's than the old host's user of its address.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Doubt {
    Foreign,
    ForeignAdmin,
    OtherAccount,
    OtherUid,
}

impl Doubt {
    /// With the way out.
    pub fn text(self) -> &'static str {
        match self {
            Doubt::Foreign => FOREIGN,
            Doubt::ForeignAdmin => FOREIGN_ADMIN,
            Doubt::OtherAccount => OTHER_ACCOUNT,
            Doubt::OtherUid => OTHER_UID,
        }
    }
}

/// The imported accounts that were renamed here.
#[derive(Default)]
pub(super) struct Renames {
    by_former: BTreeMap<String, String>,
    by_current: BTreeMap<String, String>,
}

impl Renames {
    pub fn current(&self, address: &str) -> String {
        renamed(address, |name| self.by_former.get(name))
    }

    /// The change as it is made here.
    pub fn change(&self, change: &Change) -> Change {
        change.mapped(|address| self.current(address))
    }

    /// The same for a whole step.
    pub fn step(&self, step: &Step) -> Step {
        Step { place: step.place.clone(), change: self.change(&step.change), remark: step.remark.clone() }
    }

    /// The same for an item of the setting `route`.
    pub fn rule(&self, item: &str) -> String {
        self.change(&Change::Setting { name: "route", item: item.to_owned() }).value()
    }

    /// An address at a domain alias is that of the main domain, unless it is among the `own` ones.
    fn add_domain_aliases(&mut self, aliases: &[(&String, &String)], own: &HashSet<&String>) {
        for (former, current) in self.by_former.clone() {
            for (alias, main) in aliases {
                let at_alias = |address: &str| {
                    let (local, _) = address.rsplit_once('@').filter(|(_, domain)| *domain == main.as_str())?;
                    Some(format!("{local}@{alias}")).filter(|it| !own.contains(it))
                };
                let Some(former) = at_alias(&former) else { continue };
                let spelled = at_alias(&current);
                self.by_current.extend(spelled.clone().map(|it| (it, former.clone())));
                self.by_former.insert(former, spelled.unwrap_or_else(|| current.clone()));
            }
        }
    }

    pub fn undo<'a>(&self, addresses: impl IntoIterator<Item = &'a mut String>) {
        for address in addresses {
            *address = renamed(address.as_str(), |name| self.by_current.get(name));
        }
    }

    /// Whether another imported account was renamed to this address.
    pub fn is_taken(&self, address: &str) -> bool {
        self.by_current.contains_key(address)
    }

    /// `None` for an account that has taken the former address of another.
    fn former(&self, item: &AccountItem) -> Option<String> {
        let unchanged = Some(&item.address).filter(|address| !self.by_former.contains_key(*address));
        self.by_current.get(&item.address).or(unchanged).cloned()
    }
}

impl Node {
    /// Matches the cluster's accounts with the plan's. The operator vouches for the `merged`.
    pub fn recognise(&mut self, plan: &mut Plan, merged: &[String]) {
        let (ids, listed) = (self.ledger.ids(), std::mem::take(&mut self.listed));
        let addresses: HashMap<u64, &String> = listed.iter().map(|item| (item.id, &item.address)).collect();
        let is_there = |address: &str| plan.keys.contains(&account_key(address));
        for (former, id) in &ids {
            match addresses.get(id).copied() {
                None => {
                    self.removed.insert(former.clone());
                }
                // Unless the old host has had the same rename.
                Some(current) if current != former && (is_there(former) || !is_there(current)) => {
                    self.renames.by_former.insert(former.clone(), current.clone());
                    self.renames.by_current.insert(current.clone(), former.clone());
                }
                Some(_) => {}
            }
        }
        self.follow_domain_aliases(plan, &listed);
        self.accounts.clear();
        self.owners.clone_from(&plan.owners);
        for item in &listed {
            let Some(address) = self.renames.former(item) else { continue };
            let is_merged = merged.iter().any(|it| login_name(it) == item.address || login_name(it) == address);
            if !is_merged && let Some(doubt) = self.doubt(&address, item, ids.get(&address).copied()) {
                self.refused.insert(address.clone(), doubt);
            }
            if !item.enabled {
                self.disabled.insert(address.clone());
            }
            self.accounts.insert(address);
        }
        self.renames.undo(self.aliases.values_mut().flat_map(|alias| alias.targets.iter_mut()));
        self.renames.undo(self.domains.iter_mut().filter_map(|domain| domain.catch_all.as_mut()));
        self.renames.undo(self.quotas.iter_mut().map(|quota| &mut quota.of));
        // The new address of a renamed account may be that of another user there.
        let is_no_user = |target: &&mut String| !self.owners.contains_key(target.as_str());
        for step in &mut plan.steps {
            match &mut step.change {
                Change::Alias { targets, .. } => self.renames.undo(targets.iter_mut().filter(is_no_user)),
                Change::Forward { forward, .. } => self.renames.undo(forward.targets.iter_mut().filter(is_no_user)),
                Change::CatchAll { target, .. } => self.renames.undo(Some(target).filter(is_no_user)),
                Change::Account(item) => {
                    if self.renames.by_former.contains_key(&item.address) {
                        step.remark = format!("{} on the old host", item.address);
                    } else if self.accounts.contains(&item.address) && !ids.contains_key(&item.address) {
                        step.remark = "it was here before; it keeps its password, and gets this user's mail".to_owned();
                    }
                }
                _ => {}
            }
        }
    }

    fn follow_domain_aliases(&mut self, plan: &Plan, listed: &[AccountItem]) {
        let mut aliases = Vec::from_iter(self.domains.iter().filter_map(|it| Some((&it.name, it.alias_of.as_ref()?))));
        let mut own: HashSet<&String> = listed.iter().map(|item| &item.address).collect();
        own.extend(self.aliases.keys().chain(plan.owners.keys()));
        for step in &plan.steps {
            match &step.change {
                Change::DomainAlias { domain, target } => aliases.push((domain, target)),
                Change::Alias { address, .. } => own.extend([address]),
                _ => {}
            }
        }
        self.renames.add_domain_aliases(&aliases, &own);
    }

    /// Why `item` may be somebody else's than the old host's `address`, which was `imported` with that id.
    fn doubt(&self, address: &str, item: &AccountItem, imported: Option<u64>) -> Option<Doubt> {
        let (matched, uid) = self.ledger.owner(address);
        let (id, uid_now) = (imported.or(matched), self.owners.get(address).copied().flatten());
        if id.is_some_and(|id| id != item.id) {
            Some(Doubt::OtherAccount)
        } else if uid.zip(uid_now).is_some_and(|(before, now)| before != now) {
            Some(Doubt::OtherUid)
        } else if id.is_some() {
            None
        } else if item.admin || item.role.is_some() {
            Some(Doubt::ForeignAdmin)
        } else {
            (!self.ledger.has_account(address)).then_some(Doubt::Foreign)
        }
    }

    /// Whether most of the plan's users have their address here although nothing is recorded: as after a restore, or on
    /// another node.
    pub fn lacks_record(&self) -> bool {
        let foreign = self.owners.keys().filter(|it| self.refused.get(*it) == Some(&Doubt::Foreign)).count();
        let renamed = self.owners.keys().filter(|it| self.aliases.contains_key(*it)).count();
        self.ledger.is_empty() && foreign > 0 && (foreign + renamed) * 2 > self.owners.len()
    }

    /// The operator vouches for all accounts that were here before, except those with an administrative role.
    pub fn merge_all(&mut self) {
        self.refused.retain(|_, doubt| *doubt != Doubt::Foreign);
    }

    /// Makes this run add and record nothing.
    pub fn add_nothing(&mut self) {
        self.adds_nothing = true;
    }

    pub(super) fn note_ids(&mut self) -> Result<(), ClientError> {
        let listed = self.client.list(command::AccountList, |item| item.address.clone())?;
        for item in &listed {
            if let Some(address) = self.renames.former(item).filter(|it| !self.refused.contains_key(it)) {
                self.ledger.set_id(&address, item.id);
                if let Some(uid) = self.owners.get(&address) {
                    self.ledger.set_owner(&address, item.id, *uid);
                }
            }
        }
        Ok(())
    }
}
