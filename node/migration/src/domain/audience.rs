//! Whom the names of a file stand for in this cluster.
//!
//! A share with `group:sales` or `anyone` names other people in another cluster: a second customer may have a group
//! `sales` too. Such a name is used only if everybody whom it includes here was included where the file was written.

use super::{ANYONE, DomainFile};
use mail_api::admin::{EffectChange, EffectItem, EffectKind, Effects, GROUP_PREFIX, GroupItem, command};
use model::directory::domain_of;
use node_server::admin::{Client, ClientError};
use std::collections::{BTreeMap, BTreeSet};

/// Why a name of the file is not used.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub(super) enum Unsafe {
    #[error("{0} is no account here; see: mailnode account import")]
    NoAccount(String),
    #[error("the group {group} has {member} here, who is not among its members in the file")]
    Member { group: String, member: String },
    #[error("a share or a list of {0} names this group here; see: mailnode group add --dry-run")]
    Inherited(String),
    #[error("not all that this group would give is known; see: mailnode group add --dry-run")]
    Unknown,
    #[error("the group {0} was not imported")]
    Group(String),
    #[error("here it would share with {0}, which is not among the file's neighbours")]
    Neighbour(String),
}

/// See the module.
#[derive(Default)]
pub(super) struct Audience {
    /// An address that is an alias here may lead to somebody else, so only these count.
    accounts: BTreeSet<String>,
    /// The groups that must not be joined or named.
    groups: BTreeMap<String, Unsafe>,
    /// A domain that `anyone` includes here, and did not there.
    stranger: Option<String>,
}

impl Audience {
    pub fn new(file: &DomainFile, accounts: BTreeSet<String>, groups: &[GroupItem], stranger: Option<String>) -> Self {
        let mut audience = Audience { accounts, stranger, ..Audience::default() };
        for GroupItem { name, members } in groups {
            let stated = file.groups.iter().filter(|group| group.name == *name).flat_map(|group| &group.members);
            let stated = BTreeSet::from_iter(stated);
            if let Some(member) = members.iter().find(|member| !stated.contains(member)) {
                audience.groups.insert(name.clone(), Unsafe::Member { group: name.clone(), member: member.clone() });
            }
        }
        audience
    }

    /// A denial for a group that lacks members would not hold.
    pub fn give_up_group(&mut self, name: &str) {
        self.groups.entry(name.to_owned()).or_insert_with(|| Unsafe::Group(name.to_owned()));
    }

    pub fn check_account(&self, address: &str) -> Result<(), Unsafe> {
        if self.accounts.contains(address) { Ok(()) } else { Err(Unsafe::NoAccount(address.to_owned())) }
    }

    pub fn check_group(&self, name: &str) -> Result<(), Unsafe> {
        self.groups.get(&name.to_lowercase()).cloned().map_or(Ok(()), Err)
    }

    pub fn check_grantee(&self, grantee: &str) -> Result<(), Unsafe> {
        match grantee.strip_prefix(GROUP_PREFIX) {
            Some(group) => self.check_group(group),
            None if grantee == ANYONE => self.stranger.clone().map(Unsafe::Neighbour).map_or(Ok(()), Err),
            None => self.check_account(grantee),
        }
    }
}

/// What a new group would give its members of a domain that the file does not name.
pub(super) fn inherited(file: &DomainFile, effects: &Effects) -> Option<Unsafe> {
    let source = |item: &EffectItem| match item.kind {
        EffectKind::Reads => item.object.split(' ').next().map(str::to_owned),
        EffectKind::Mail => Some(item.subject.clone()),
        _ => None,
    };
    let named = Vec::from_iter([&file.domain].into_iter().chain(&file.neighbours).chain(&file.alias_domains));

    let mut sources = effects.effects.iter().filter(|item| item.change == EffectChange::Begins).filter_map(source);
    let foreign = sources.find(|address| named.iter().all(|domain| *domain != domain_of(address)));
    foreign.map(Unsafe::Inherited).or((!effects.effects_complete).then_some(Unsafe::Unknown))
}

/// The domains other than `domain` that are of `tenant`, or like it of none.
pub(super) fn neighbours(client: &mut Client, domain: &str, tenant: Option<&str>) -> Result<Vec<String>, ClientError> {
    let mut found = Vec::new();
    for item in client.list(command::DomainList, |item| item.name.clone())? {
        if item.name != domain
            && item.alias_of.is_none()
            && client.call(command::DomainTenancy { domain: item.name.clone() })?.tenant.as_deref() == tenant
        {
            found.push(item.name);
        }
    }
    Ok(found)
}

/// The first of the [`neighbours`] in `tenant` that the file does not name.
pub(super) fn stranger(
    client: &mut Client,
    file: &DomainFile,
    tenant: Option<&str>,
) -> Result<Option<String>, ClientError> {
    Ok(neighbours(client, &file.domain, tenant)?.into_iter().find(|name| !file.neighbours.contains(name)))
}
