//! What must wait, because it would hand the mail of an old host's user to whoever has that address here.

use super::super::change::Change;
use super::super::plan::Step;
use super::Node;
use std::collections::{BTreeMap, BTreeSet};

impl Node {
    /// The keys of the steps that lead to a refused account, also through other aliases.
    pub(super) fn leading_to_refused(&self, steps: &[Step]) -> BTreeSet<String> {
        // As after `account rename`, while the former address is still an alias.
        let is_alias =
            |it: &String| self.aliases.contains_key(it) && !self.accounts.contains(it) && !self.removed.contains(it);
        let refused = self.owners.keys().filter(|it| self.refused.contains_key(*it) || is_alias(it));
        let mut addresses: BTreeSet<String> = refused.cloned().collect();
        let mut domains = BTreeMap::new();
        for step in steps {
            if let Change::DomainAlias { domain, target } = &step.change {
                domains.insert(domain.as_str(), target.as_str());
            }
        }
        let (mut keys, mut known) = (BTreeSet::new(), 0);
        while known < addresses.len() {
            known = addresses.len();
            for step in steps {
                if targets(&step.change).into_iter().any(|target| is_among(target, &addresses, &domains)) {
                    keys.insert(step.change.key());
                    if let Change::Alias { address, .. } = &step.change {
                        addresses.insert(address.clone());
                    }
                }
            }
        }
        // A catch-all would take the mail of an alias that waits.
        let waiting = steps.iter().filter_map(|step| match &step.change {
            Change::Alias { address, .. } if keys.contains(&step.change.key()) => Some(address.rsplit_once('@')?.1),
            _ => None,
        });
        let waiting = BTreeSet::from_iter(waiting.flat_map(|own| [own, domains.get(own).copied().unwrap_or(own)]));
        keys.extend(steps.iter().filter_map(|step| match &step.change {
            Change::CatchAll { domain, .. } if waiting.contains(domain.as_str()) => Some(step.change.key()),
            _ => None,
        }));
        keys
    }
}

fn targets(change: &Change) -> Vec<&str> {
    match change {
        Change::Alias { targets, .. } => targets.iter().map(String::as_str).collect(),
        Change::Forward { forward, .. } => forward.targets.iter().map(String::as_str).collect(),
        Change::CatchAll { target, .. } => vec![target.as_str()],
        Change::Setting { name: "route", item } if item.starts_with("archive:") => {
            item.split_once('=').map(|(_, target)| target).into_iter().collect()
        }
        _ => Vec::new(),
    }
}

/// Also with a `+detail`, or at an alias of the domain.
fn is_among(target: &str, addresses: &BTreeSet<String>, domains: &BTreeMap<&str, &str>) -> bool {
    let Some((local, domain)) = target.rsplit_once('@') else { return false };
    let user = local.split_once('+').map_or(local, |(user, _)| user);
    let is_at = |domain: &str| [local, user].iter().any(|name| addresses.contains(&format!("{name}@{domain}")));
    is_at(domain) || domains.get(domain).copied().is_some_and(is_at)
}
