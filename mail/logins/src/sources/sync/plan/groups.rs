//! Plans memberships. A group's name grants access to folders and lists all over the site, so a source joins only
//! groups that are unused or its own already, unless an operator has asked for a merge.

use super::Planner;
use crate::sources::User;
use crate::sources::sync::warnings::{Topic, examples};
use model::directory::links::{self, LinkKind, Standing};
use model::directory::sync::{Linked, UserChange};
use model::directory::{domain_of, groups, registry, tenants, view};
use model::limits::GROUPS_PER_LINK_MAX;
use model::{AccountId, ReadError};
use std::collections::{BTreeMap, BTreeSet};

/// Who uses a group before the run changes it.
#[derive(Default)]
struct Usage {
    /// The source has given it a member.
    is_ours: bool,
    /// A member that the source has not added.
    other_member: Option<String>,
    /// A member outside the source's domains.
    outside_member: Option<String>,
    /// A list outside the source's domains that names it.
    outside_list: Option<String>,
    /// The tenants of its members or, without members, of the lists that name it.
    tenants: BTreeSet<Option<String>>,
}

fn names(user: &User) -> BTreeSet<&String> {
    user.groups.iter().map(|group| &group.name).collect()
}

impl Planner<'_> {
    /// Precedes [`Self::leave_groups`], so that a group whose members are all replaced stays the source's throughout.
    pub(super) fn join_groups(&mut self) -> Result<(), ReadError> {
        let (users, context) = (self.users, self.context);
        let wanted = BTreeSet::from_iter(users.by_id.values().flat_map(names));
        if wanted.is_empty() || context.kind != LinkKind::Password {
            return Ok(());
        }
        let (mut usages, mut obstacles) = (self.usages(&wanted)?, BTreeMap::new());
        let merged = context.source.merge_groups.as_deref().unwrap_or_default();
        let (needs_prefix, spans_tenants) = (self.needs_prefix()?, self.own_tenants()?.len() > 1);
        for (name, usage) in usages.iter().filter(|(name, _)| !merged.contains(name)) {
            if let Some(ids) = users.namesakes.get(name) {
                let ids = examples(ids.iter().map(|id| format!("{id:?}")));
                let advice = "rename one, or see --merge-group";
                self.warn(Topic::Group, format!("group {name}: nobody joins it ({advice}): it is the name of {ids}"));
            } else if let Some(member) = usage.outside_member.as_ref().filter(|_| usage.is_ours) {
                let advice = format!(
                    "if that member does not belong there: mailnode group remove {name} {member}; else see \
                     --merge-group to confirm it, or --group-prefix"
                );
                self.warn(Topic::Group, format!("group {name}: merged with that of {member}; {advice}"));
            } else if let Some(obstacle) = self.obstacle(name, usage)? {
                obstacles.insert(name.clone(), obstacle);
            } else if needs_prefix && !usage.is_ours {
                obstacles.insert(name.clone(), "a tenant's source takes new names only with a prefix".to_owned());
            }
        }
        for user in users.by_id.values() {
            let Some(Linked { account, link, row }) = self.linked(&user.id)? else { continue };
            let tenant = tenants::of(&self.rows, domain_of(&row.address))?;
            let (current, mut joins) = (groups::groups_of(&self.rows, account)?, Vec::new());
            for name in names(user).into_iter().filter(|name| !current.contains(*name)) {
                if let Some(obstacle) = obstacles.get(name) {
                    let advice = "see --group-prefix or --merge-group";
                    self.warn(Topic::Group, format!("group {name}: not copied, because {obstacle}; {advice}"));
                } else if merged.contains(name) {
                    joins.push(UserChange::JoinGroup(name.clone()));
                } else if let Some(usage) = usages.get_mut(name).filter(|_| !users.namesakes.contains_key(name)) {
                    if spans_tenants && !usage.tenants.is_empty() && !usage.tenants.contains(&tenant) {
                        let cause = "another tenant uses it; see --merge-group";
                        self.warn(
                            Topic::Group,
                            format!("group {name}: {} does not join, because {cause}", row.address),
                        );
                    } else {
                        usage.tenants.insert(tenant.clone());
                        joins.push(UserChange::JoinGroup(name.clone()));
                    }
                }
            }
            if link.managed.groups.len() + joins.len() > GROUPS_PER_LINK_MAX {
                self.leave(user, &link.managed.groups)?;
            }
            self.change_each(&user.id, joins)?;
        }
        Ok(())
    }

    /// Needs a complete listing. Returns why the changes of groups need force.
    pub(super) fn leave_groups(&mut self) -> Result<Option<String>, ReadError> {
        let users = self.users;
        let (mut known, mut members, mut stripped) = (BTreeSet::new(), 0, 0);
        for user in users.by_id.values() {
            let Some(Linked { link, .. }) = self.linked(&user.id)? else { continue };
            self.leave(user, &link.managed.groups)?;
            // The rows from before the run, without the groups that it has just joined.
            let Some(Linked { link, .. }) = self.context.linked(self.base, &user.id)? else { continue };
            members += usize::from(!link.managed.groups.is_empty());
            stripped += usize::from(!link.managed.groups.is_empty() && user.groups.is_empty());
            known.extend(link.managed.groups);
        }
        let listed = BTreeSet::from_iter(users.by_id.values().flat_map(names));
        let vanished = Vec::from_iter(known.iter().filter(|name| !listed.contains(name)));
        Ok(self.check_vanished_groups(&vanished, known.len()).or_else(|| self.check_stripped_users(stripped, members)))
    }

    /// A source could never take these memberships back later. Whoever returns joins again.
    pub(super) fn dismiss_departed(&mut self) -> Result<(), ReadError> {
        let context = self.context;
        for (id, account) in links::accounts(&self.rows, context.kind, &context.source.name)? {
            let Some(Linked { row, link, .. }) = Linked::of(&self.rows, account, context.kind)? else { continue };
            let is_moving_in = self.users.by_id.contains_key(&id) && !self.ceded.contains(domain_of(&row.address));
            if link.standing == Standing::Vanished || !(context.covers(&row.address) || is_moving_in) {
                self.plan.addresses.insert(id.clone(), row.address);
                self.change_each(&id, link.managed.groups.into_iter().map(UserChange::LeaveGroup))?;
                self.plan.departed.insert(id);
            }
        }
        Ok(())
    }

    fn own_tenants(&self) -> Result<BTreeSet<Option<String>>, ReadError> {
        self.context.source.domains.iter().map(|domain| tenants::of(&self.rows, domain)).collect()
    }

    fn leave(&mut self, user: &User, managed: &BTreeSet<String>) -> Result<(), ReadError> {
        let kept = names(user);
        let left = managed.iter().filter(|name| !kept.contains(name));
        self.change_each(&user.id, left.cloned().map(UserChange::LeaveGroup))
    }

    /// Whether the source is a tenant's, and could take a name that the site's other domains need later.
    fn needs_prefix(&self) -> Result<bool, ReadError> {
        let (source, own) = (&self.context.source, self.own_tenants()?);
        if source.group_prefix.is_some() || own.contains(&None) {
            return Ok(false);
        }
        for (domain, _) in view::domains(&self.rows)? {
            if !own.contains(&tenants::of(&self.rows, &domain)?) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Why the source may not join a group, as a clause.
    fn obstacle(&self, name: &str, usage: &Usage) -> Result<Option<String>, ReadError> {
        if usage.is_ours {
            return Ok(None);
        }
        if let Some(member) = &usage.other_member {
            return Ok(Some(format!("it exists with the member {member}")));
        }
        if let Some(list) = &usage.outside_list {
            return Ok(Some(format!("the list {list} names it")));
        }
        let mut owners = registry::shared_with_group(name).all(&self.rows)?;
        owners.extend(registry::dav_shared_with_group(name).all(&self.rows)?);
        for owner in owners.keys().filter_map(|id| id.parse().ok().map(AccountId)) {
            if let Some(row) = view::account(&self.rows, owner)?.filter(|row| !self.context.covers(&row.address)) {
                return Ok(Some(format!("{} has shared a folder with it", row.address)));
            }
        }
        Ok(None)
    }

    fn usages(&self, wanted: &BTreeSet<&String>) -> Result<BTreeMap<String, Usage>, ReadError> {
        let mut usages = BTreeMap::from_iter(wanted.iter().map(|name| ((*name).clone(), Usage::default())));
        let mut by_account = BTreeMap::<AccountId, Vec<String>>::new();
        for (name, account) in groups::members(&self.rows)?.into_iter().filter(|(name, _)| wanted.contains(name)) {
            by_account.entry(account).or_default().push(name);
        }
        for (account, names) in by_account {
            let Some(row) = view::account(&self.rows, account)? else { continue };
            let link = links::of(&self.rows, account, LinkKind::Password)?;
            let link = link.filter(|link| link.source == self.context.source.name);
            let tenant = tenants::of(&self.rows, domain_of(&row.address))?;
            for name in names {
                let Some(usage) = usages.get_mut(&name) else { continue };
                usage.tenants.insert(tenant.clone());
                if link.as_ref().is_some_and(|link| link.managed.groups.contains(&name)) {
                    usage.is_ours = true;
                    continue;
                }
                usage.other_member.get_or_insert_with(|| row.address.clone());
                if !self.context.covers(&row.address) {
                    usage.outside_member.get_or_insert_with(|| row.address.clone());
                }
            }
        }
        let empty = usages.iter().filter(|(_, usage)| usage.tenants.is_empty());
        let empty = BTreeSet::from_iter(empty.map(|(name, _)| name.clone()));
        for (list, row) in view::aliases(&self.rows)? {
            for name in row.targets.iter().filter_map(|target| groups::of_target(target)) {
                let Some(usage) = usages.get_mut(&name) else { continue };
                if !self.context.covers(&list) {
                    usage.outside_list = Some(list.clone());
                }
                if empty.contains(&name) {
                    usage.tenants.insert(tenants::of(&self.rows, domain_of(&list))?);
                }
            }
        }
        Ok(usages)
    }
}
