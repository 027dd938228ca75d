//! Finds the rows of others that name an account, and makes the commands that take it out of them and put it back.
//! The proposer decides all of it; the commands are those of every other change.

use super::homes::{self, Home};
use super::{Holding, departure};
use crate::directory::forward::{self, Forward};
use crate::directory::links::{self, LinkKind};
use crate::directory::rename::refers_to;
use crate::directory::{DirectoryCommand, aliases, domain_aliases, groups, registry, view};
use crate::ids::AccountId;
use crate::txn::{Read, ReadError};
use serde::{Deserialize, Serialize};

/// A place where an account is named. `names` are the entries that mean it or one of its aliases, as they are written.
///
/// Ties are stored, so variants are only ever appended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Tie {
    Alias { alias: String, names: Vec<String> },
    Member { list: String, names: Vec<String> },
    Sender { list: String, names: Vec<String> },
    CatchAll { domain: String, name: String },
    Forward { owner: AccountId, names: Vec<String>, whole: Forward },
    Grant { holder: AccountId, names: Vec<String> },
    Group { group: String, is_from_source: bool },
}

/// Reads all aliases, domains, forwardings and grants. The account's aliases come last: while they exist, a repeated
/// removal still finds what names them.
pub fn of(from: &dyn Read, account: AccountId, address: &str) -> Result<Vec<Tie>, ReadError> {
    let mut own = Vec::new();
    let mut others = Vec::new();
    let mut addresses = vec![address.to_owned()];
    homes::scan(from, &mut |home, entries| {
        match home {
            Home::Alias(alias) if is_alias_of(from, &alias, &entries, address)? => {
                addresses.push(alias.clone());
                own.push(Tie::Alias { alias, names: entries });
            }
            home => others.push((home, entries)),
        }
        Ok(())
    })?;

    let mut ties = Vec::new();
    for (home, entries) in others {
        let mut names = naming(from, &entries, &addresses)?;
        ties.extend(match home {
            _ if names.is_empty() => None,
            Home::Forward(owner) | Home::Grants(owner) if owner == account => None,
            Home::Alias(list) => Some(Tie::Member { list, names }),
            Home::Senders(list) => Some(Tie::Sender { list, names }),
            Home::CatchAll(domain) => names.pop().map(|name| Tie::CatchAll { domain, name }),
            Home::Forward(owner) => forward::of(from, owner)?.map(|whole| Tie::Forward { owner, names, whole }),
            Home::Grants(holder) => Some(Tie::Grant { holder, names }),
        });
    }

    let managed = links::of(from, account, LinkKind::Password)?.map(|link| link.managed.groups).unwrap_or_default();
    for group in groups::groups_of(from, account)? {
        ties.push(Tie::Group { is_from_source: managed.contains(&group), group });
    }
    ties.append(&mut own);
    Ok(ties)
}

/// Whether an alias stands for `address` alone. A list outlives its last member, or a catch-all would take its address.
fn is_alias_of(from: &dyn Read, alias: &str, targets: &[String], address: &str) -> Result<bool, ReadError> {
    Ok(naming(from, targets, &[address.to_owned()])?.len() == targets.len()
        && aliases::senders(from, alias)?.is_none()
        && departure::detached(from, alias)?.is_empty())
}

/// The entries that mean one of the addresses.
pub fn naming(from: &dyn Read, entries: &[String], addresses: &[String]) -> Result<Vec<String>, ReadError> {
    let mut found = Vec::new();
    for entry in entries {
        for address in addresses {
            if refers_to(from, entry, address)? {
                found.push(entry.clone());
                break;
            }
        }
    }
    Ok(found)
}

fn without(entries: &[String], names: &[String]) -> Vec<String> {
    entries.iter().filter(|entry| !names.contains(entry)).cloned().collect()
}

/// What is left of a forwarding. Without a target, the mail stays in the mailbox.
fn rest(whole: &Forward, names: &[String]) -> Option<Forward> {
    Some(Forward { targets: without(&whole.targets, names), ..whole.clone() }).filter(|rest| !rest.targets.is_empty())
}

/// What a removal does about a tie.
#[derive(Clone, Debug, PartialEq)]
pub enum Leaving {
    By(Box<DirectoryCommand>),
    /// The tie has the account's id.
    ByItself,
    /// Without it somebody else would get the mail, or the active format lacks the command.
    Stays,
}

impl Tie {
    pub fn holding(&self) -> Holding {
        match self {
            Tie::Alias { .. } => Holding::Alias,
            Tie::Member { .. } => Holding::ListMember,
            Tie::Sender { .. } => Holding::ListSender,
            Tie::CatchAll { .. } => Holding::CatchAll,
            Tie::Forward { .. } => Holding::ForwardTarget,
            Tie::Grant { .. } => Holding::SendAsByOthers,
            Tie::Group { .. } => Holding::Group,
        }
    }

    /// Empty for a group.
    pub fn names(&self) -> &[String] {
        match self {
            Tie::Alias { names, .. } | Tie::Member { names, .. } | Tie::Sender { names, .. } => names,
            Tie::Forward { names, .. } | Tie::Grant { names, .. } => names,
            Tie::CatchAll { name, .. } => std::slice::from_ref(name),
            Tie::Group { .. } => &[],
        }
    }

    /// Tells it from the account's other ties of its kind: an address, a domain, a group or the id of an account.
    pub fn place(&self) -> String {
        match self {
            Tie::Alias { alias: place, .. } | Tie::Member { list: place, .. } | Tie::Sender { list: place, .. } => {
                place.clone()
            }
            Tie::CatchAll { domain: place, .. } | Tie::Group { group: place, .. } => place.clone(),
            Tie::Forward { owner: account, .. } | Tie::Grant { holder: account, .. } => account.0.to_string(),
        }
    }

    /// The address or domain whose row it is; `None` for a group, and for an account that is gone.
    pub fn home(&self, from: &dyn Read) -> Result<Option<String>, ReadError> {
        Ok(match self {
            Tie::Alias { .. } | Tie::Member { .. } | Tie::Sender { .. } | Tie::CatchAll { .. } => Some(self.place()),
            Tie::Forward { owner: account, .. } | Tie::Grant { holder: account, .. } => {
                view::account(from, *account)?.map(|row| row.address)
            }
            Tie::Group { .. } => None,
        })
    }

    /// How the account leaves it, as the rows are now.
    pub fn leaving(&self, from: &dyn Read) -> Result<Leaving, ReadError> {
        use DirectoryCommand::*;
        let command = match self.clone() {
            Tie::Alias { alias, .. } => Some(RemoveAlias { address: alias }),
            // A list needs a target, and its own address is the one that no account can take.
            Tie::Member { list, names } => view::alias(from, &list)?.map(|row| {
                let add = Vec::from_iter(without(&row.targets, &names).is_empty().then(|| list.clone()));
                ChangeMembers { address: list, add, remove: names }
            }),
            // A list without a sender stays closed.
            Tie::Sender { list, names } => aliases::senders(from, &list)?.map(|mut senders| {
                senders.listed.retain(|entry| !names.contains(entry));
                RestrictAlias { address: list, senders: Some(senders) }
            }),
            Tie::CatchAll { domain, name } => {
                let inherited = domain_aliases::target(from, &domain)?.map(|main| catch_all(from, &main));
                // Without a catch-all of its own, a domain alias has that of its main domain.
                let target = inherited.transpose()?.flatten().map(|_| nobody(&domain));
                let is_unused = target.is_none() || view::named_by(from, &nobody(&domain))?.is_none();
                (is_unused && catch_all(from, &domain)? == Some(name)).then_some(SetCatchAll { domain, target })
            }
            Tie::Forward { owner, names, .. } => {
                forward::of(from, owner)?.map(|whole| SetForward { account: owner, forward: rest(&whole, &names) })
            }
            Tie::Grant { holder, names } => Some(SendAs { account: holder, add: Vec::new(), remove: names }),
            Tie::Group { .. } => return Ok(Leaving::ByItself),
        };
        let format = view::active_format(from)?;
        let is_known = |command: &DirectoryCommand| command.feature().is_none_or(|feature| feature.is_in(format));
        Ok(command.filter(is_known).map(Box::new).map_or(Leaving::Stays, Leaving::By))
    }

    /// The command that gives the account `new` at `address` the place of the removed account `old`. `None` if that
    /// would undo what was decided since, or take the mail of somebody else. The command can be repeated.
    pub fn returning(
        &self,
        from: &dyn Read,
        (old, new): (AccountId, AccountId),
        address: &str,
    ) -> Result<Option<DirectoryCommand>, ReadError> {
        use DirectoryCommand::*;
        // An alias that has not returned may be somebody else's now.
        let mut names = Vec::new();
        for name in self.names() {
            names.extend(leads_to(from, name, address)?.then(|| name.clone()));
        }
        if names.is_empty() && !self.names().is_empty() {
            return Ok(None);
        }
        let detached = departure::detached(from, &self.place())?;
        let is_missed = names.iter().all(|name| detached.contains(name));
        Ok(match self.clone() {
            Tie::Alias { alias, .. } => {
                let is_free = view::named_by(from, &alias)?.is_none_or(|(name, _)| name == address);
                let is_back = view::alias(from, &alias)?.is_some_and(|row| row.targets == names);
                (is_free || is_back).then_some(SetAlias { address: alias, targets: names })
            }
            Tie::Member { list, .. } => {
                let remove = Vec::from_iter(departure::is_emptied(from, &list)?.then(|| list.clone()));
                is_missed.then_some(ChangeMembers { address: list, add: names, remove })
            }
            Tie::Sender { list, .. } => aliases::senders(from, &list)?.map(|mut senders| {
                senders.listed.extend(names);
                RestrictAlias { address: list, senders: Some(senders) }
            }),
            Tie::CatchAll { domain, name } => {
                let is_free = catch_all(from, &domain)?.is_none_or(|now| now == name || now == nobody(&domain));
                is_free.then_some(SetCatchAll { domain, target: Some(name) })
            }
            Tie::Forward { owner, names: all, whole } => {
                let (now, forward) = (forward::of(from, owner)?, rest(&whole, &without(&all, &names)));
                (now == rest(&whole, &all) || now == forward).then_some(SetForward { account: owner, forward })
            }
            Tie::Grant { holder, .. } => {
                is_missed.then_some(SendAs { account: holder, add: names, remove: Vec::new() })
            }
            // As a local membership, the source could never take it back.
            Tie::Group { is_from_source: true, .. } => None,
            Tie::Group { group, is_from_source: false } => view::setting(from, &registry::groups_of(old).of(&group))?
                .map(|value| SetSetting { name: registry::groups_of(new).of(&group), value: Some(value.into()) }),
        })
    }
}

/// A catch-all that is an unused address of its own domain leads nowhere.
fn nobody(domain: &str) -> String {
    format!("removed-account@{domain}")
}

fn catch_all(from: &dyn Read, domain: &str) -> Result<Option<String>, ReadError> {
    Ok(view::domain(from, domain)?.and_then(|row| row.catch_all))
}

/// Whether `name` means the account, or an alias for it alone.
fn leads_to(from: &dyn Read, name: &str, address: &str) -> Result<bool, ReadError> {
    let Some((named, _)) = view::named_by(from, name)? else { return Ok(false) };
    match view::alias(from, &named)? {
        Some(row) => Ok(naming(from, &row.targets, &[address.to_owned()])?.len() == row.targets.len()),
        None => Ok(named == address),
    }
}
